// Whose a claim is, for all commands that find one again: a claim of another Pod or user has the name that ours would
// have.
#include "kondctl/protocol/create/claim_owner.hpp"

#include "kondctl/protocol/create/claim_creator.hpp"
#include "kondctl/protocol/create/claim_name.hpp"
#include "kondctl/protocol/create/claim_search.hpp"
#include "tests/unit/kondctl/protocol/claim_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

const std::string usual = "q-1";
const std::string reserved = "q-1.u-pod";

json claim_named(const std::string& name, const std::string& phase = {}) {
  json claim = {{"metadata", {{"name", name}, {"namespace", "team"}, {"uid", "u-" + name}, {"resourceVersion", "5"}}},
                {"spec", {{"widget", "q"}}}};
  if (!phase.empty()) claim["status"] = {{"phase", phase}};
  return claim;
}

json of_pod(json claim, const std::string& pod, const std::string& uid) {
  claim["spec"]["pod"] = {{"name", pod}, {"uid", uid}};
  return claim;
}

json of_user(json claim, const std::string& user) {
  claim["metadata"]["annotations"] = {{"sync.konductor.io/user", user}};
  return claim;
}

/// The claims of a server by name, and the name by which it knows us.
class Server {
 public:
  std::map<std::string, json> claims;
  std::string user = "ann";  // empty: it does not tell
  std::vector<std::string> asked;

  Server& with(const json& claim) {
    claims[claim["metadata"]["name"]] = claim;
    return *this;
  }

  Result<json> execute(const kube::Request& request) {
    const json body = json::parse(request.body, nullptr, false);
    const bool creates = request.method == kube::Method::post && request.target.ends_with("/tickets");
    const std::string name =
        creates ? body["metadata"]["name"].get<std::string>() : request.target.substr(request.target.rfind('/') + 1);
    asked.push_back(std::string(to_string(request.method)) + " " + name);
    if (name == "selfsubjectreviews") {
      if (user.empty()) return std::unexpected(Error{Errc::forbidden, "no", 0});
      return success({{"status", {{"userInfo", {{"username", user}}}}}});
    }
    const bool there = claims.contains(name);
    if (creates && there) return std::unexpected(Error{Errc::already_exists, "there is one", 0});
    if (!creates && !there) return std::unexpected(Error{Errc::not_found, "there is none", 0});
    if (creates) claims[name] = body;
    const json claim = claims[name];
    if (request.method == kube::Method::delete_) claims.erase(name);
    return success(claim);
  }

 private:
  static Result<json> success(json object) { return object; }
};

class ClaimOwner : public testing::Test {
 protected:
  ClaimOwner() {
    request_.kind = &kind_;
    request_.primitive = {"team", "q"};
    request_.claim = {"team", usual};
    request_.own_only = true;
  }

  void in_pod() {
    request_.pod = PodReference{"pod-1", "u-pod"};
    request_.reserved_name = reserved;
  }

  /// Returns how the claim was established, such as "created q-1".
  std::string establish(Server& server) {
    const auto judge = [](const json&, const ClaimSnapshot& view) {
      const bool over = core::is_terminal(view.claim.status.phase);
      return ExistingClaim{over ? ExistingClaim::Use::replace : ExistingClaim::Use::adopt, {}, {}};
    };
    ClaimCreator establishing;
    Operation op = ClaimCreator::first_operation(request_);
    for (int round = 0; round < 10; ++round) {
      const auto request = op == Operation::create
                               ? kube::create(kind_.claim_resource(), "team", compose_claim(request_, epoch))
                               : establishing.request_for(op, request_);
      const auto next = establishing.on_response(op, server.execute(request), request_, judge);
      if (const auto* claim = std::get_if<OwnClaim>(&next)) {
        EXPECT_EQ(claim->view.claim.metadata.name, request_.claim);
        return (claim->origin == OwnClaim::Origin::created ? "created " : "adopted ") + request_.claim.name;
      }
      if (const auto* refused = std::get_if<ClaimCreator::Refused>(&next)) {
        EXPECT_EQ(refused->code, ExitCode::usage);
        return refused->message;
      }
      if (std::holds_alternative<ClaimCreator::Failed>(next)) return "failed";
      op = std::get<NextOperation>(next).op;
    }
    return "no end";
  }

  /// Returns the name of the claim that `release` or `renew` finds, or why there is none.
  std::string find(Server& server) {
    ClaimSearch search(request_);
    while (const auto op = search.next())
      search.on_response(server.execute(compose_read_request(*op, search.request())));
    if (search.found()) return search.found()->view.claim.metadata.name.name;
    EXPECT_EQ(search.found().error().code, Errc::not_found);
    return search.found().error().detail;
  }

  core::KindDeclaration kind_ = widget_kind();
  ClaimRequest request_;
};

TEST_F(ClaimOwner, of_a_pod_gets_the_name_that_earlier_releases_know) {
  in_pod();
  Server server;
  EXPECT_EQ(establish(server), "created q-1");
  EXPECT_THAT(server.asked, ElementsAre("GET q-1.u-pod", "POST q-1"));
  EXPECT_EQ(find(server), "q-1");
}

// The StatefulSet's earlier Pod had the same name; the dead owner's claim is not collected yet.
TEST_F(ClaimOwner, of_a_pod_gets_the_reserved_name_if_another_has_the_usual_one) {
  in_pod();
  json collected = of_pod(claim_named(usual, "Granted"), "dead", "u-dead");
  collected["metadata"]["deletionTimestamp"] = "2024-01-01T00:00:00Z";
  for (const json& other :
       {of_pod(claim_named(usual), "pod-2", "u-2"), of_pod(claim_named(usual, "Granted"), "pod-1", "u-before"),
        of_pod(claim_named(usual, "Expired"), "dead", "u-dead"), collected,
        of_user(claim_named(usual, "Granted"), "eve"), claim_named(usual, "Granted")}) {
    request_.claim.name = usual;
    Server server = Server{}.with(other);
    EXPECT_EQ(establish(server), "created q-1.u-pod") << other;
    EXPECT_EQ(server.claims[usual], other) << "it is left alone";
    request_.claim.name = usual;
    EXPECT_EQ(find(server), reserved);
    request_.claim.name = usual;
    EXPECT_EQ(establish(server), "adopted q-1.u-pod") << "a container that was restarted";
  }
}

TEST_F(ClaimOwner, of_a_pod_has_one_claim_after_the_usual_name_is_free_again) {
  in_pod();
  Server server = Server{}.with(of_pod(claim_named(reserved, "Granted"), "pod-1", "u-pod"));
  EXPECT_EQ(establish(server), "adopted q-1.u-pod");
  EXPECT_THAT(server.asked, ElementsAre("GET q-1.u-pod"));
}

TEST_F(ClaimOwner, of_a_pod_shares_a_claim_with_an_earlier_release_in_the_same_pod) {
  in_pod();
  Server server = Server{}.with(of_pod(claim_named(usual, "Granted"), "pod-1", "u-pod"));
  EXPECT_EQ(find(server), "q-1");
  EXPECT_EQ(establish(server), "adopted q-1");
}

TEST_F(ClaimOwner, of_a_pod_finds_the_claim_that_is_not_over) {
  in_pod();
  const json ended = of_pod(claim_named(reserved, "Expired"), "pod-1", "u-pod");
  Server server = Server{}.with(ended).with(of_pod(claim_named(usual, "Granted"), "pod-1", "u-pod"));
  EXPECT_EQ(find(server), "q-1");
  Server only_ended = Server{}.with(ended);
  EXPECT_EQ(find(only_ended), reserved);
  EXPECT_EQ(establish(only_ended), "created q-1");
}

TEST_F(ClaimOwner, of_a_pod_is_told_if_others_have_both_names) {
  in_pod();
  Server server =
      Server{}.with(of_pod(claim_named(usual), "pod-2", "u-2")).with(of_pod(claim_named(reserved), "pod-3", "u-3"));
  EXPECT_THAT(find(server), HasSubstr("belongs to Pod pod-2 (UID u-2)"));
  EXPECT_EQ(establish(server),
            "the claim team/q-1.u-pod belongs to Pod pod-3 (UID u-3), but its name is reserved for this Pod's claim: "
            "delete it");
  EXPECT_EQ(server.claims.size(), 2U);
}

TEST_F(ClaimOwner, outside_of_pods_is_the_user_as_the_server_knows_them) {
  Server server;
  EXPECT_EQ(establish(server), "created q-1");
  EXPECT_THAT(server.asked, ElementsAre("POST selfsubjectreviews", "POST q-1"));
  EXPECT_EQ(server.claims[usual]["metadata"]["annotations"]["sync.konductor.io/user"], "ann");
  EXPECT_EQ(establish(server), "adopted q-1");
  EXPECT_EQ(find(server), "q-1");
}

TEST_F(ClaimOwner, outside_of_pods_is_asked_for_once) {
  Server server = Server{}.with(of_user(claim_named(usual, "Granted"), "ann"));
  EXPECT_EQ(find(server), "q-1");
  EXPECT_THAT(server.asked, ElementsAre("GET q-1", "POST selfsubjectreviews"));
  server.asked.clear();
  request_.user = "ann";  // kept from the first search
  EXPECT_EQ(find(server), "q-1");
  EXPECT_THAT(server.asked, ElementsAre("GET q-1"));
}

TEST_F(ClaimOwner, outside_of_pods_leaves_the_claim_of_another_user_alone) {
  const json other = of_user(claim_named(usual, "Granted"), "eve");
  Server server = Server{}.with(other);
  EXPECT_EQ(establish(server), "the claim team/q-1 belongs to user eve: use another --holder to get your own claim");
  EXPECT_EQ(find(server), "the claim team/q-1 belongs to user eve; if you mean it, use --claim q-1");
  EXPECT_EQ(server.claims[usual], other);
  Server pods = Server{}.with(of_pod(claim_named(usual), "pod-2", "u-2"));
  EXPECT_THAT(establish(pods), HasSubstr("belongs to Pod pod-2"));
  Server ended = Server{}.with(of_user(claim_named(usual, "Expired"), "eve"));
  EXPECT_EQ(establish(ended), "created q-1") << "everybody may delete a claim that is over";
}

TEST_F(ClaimOwner, outside_of_pods_counts_for_all_if_a_name_is_missing) {
  Server earlier_release = Server{}.with(claim_named(usual, "Granted"));
  EXPECT_EQ(establish(earlier_release), "adopted q-1");
  EXPECT_EQ(find(earlier_release), "q-1");
  request_.user.clear();
  Server unknown = Server{}.with(of_user(claim_named(usual, "Granted"), "eve"));
  unknown.user.clear();
  EXPECT_EQ(establish(unknown), "adopted q-1");
  EXPECT_EQ(find(unknown), "q-1");
}

TEST_F(ClaimOwner, does_not_matter_if_the_command_names_the_claim_or_its_participant) {
  request_.own_only = false;
  request_.pod = PodReference{"pod-1", "u-pod"};
  Server server = Server{}.with(of_pod(claim_named(usual, "Granted"), "pod-2", "u-2"));
  EXPECT_EQ(find(server), "q-1");
  EXPECT_EQ(establish(server), "adopted q-1");
  EXPECT_THAT(server.asked, ElementsAre("GET q-1", "POST q-1", "GET q-1"));
}

TEST_F(ClaimOwner, search_says_if_there_is_no_claim) {
  Server server;
  EXPECT_EQ(find(server), "there is no claim team/q-1 on widget q");
  in_pod();
  EXPECT_EQ(find(server), "there is no claim team/q-1 on widget q");
}

// A GET answers with the object in place of a Status.
json answered_with(json claim) {
  claim["code"] = 200;
  return claim;
}

ClaimWorld taken_world() {
  ClaimWorld world(true, true);
  world.request.own_only = true;
  world.request.reserved_name = reserved;
  return world;
}

TEST(ClaimMachine, watches_and_reports_the_claim_that_has_the_reserved_name) {
  ClaimWorld world = taken_world();
  world.answers[2] = status_of(409, "AlreadyExists", "tickets \"q-1\" already exists");
  world.answers[3] = answered_with(of_pod(claim_named(usual, "Granted"), "pod-2", "u-2"));
  const ClaimOutcome outcome = world.run();
  ASSERT_TRUE(outcome.grant) << outcome.message;
  EXPECT_EQ(outcome.grant->claim, reserved);
  EXPECT_FALSE(outcome.grant->adopted);
  EXPECT_EQ(world.claim["metadata"]["name"], reserved);
  EXPECT_THAT(world.sent, ElementsAre("GET widgets", "GET tickets", "POST tickets", "GET tickets", "POST tickets"));
  ASSERT_EQ(world.watched.size(), 1U);
  EXPECT_THAT(world.watched[0], HasSubstr("metadata.name%3Dq-1.u-pod"));
}

TEST(ClaimMachine, does_not_share_a_claim_of_the_reserved_name_with_another_container) {
  ClaimWorld world = taken_world();
  world.request.container = "b";
  json claim = of_pod(claim_named(reserved, "Granted"), "pod-1", "u-pod");
  claim["metadata"]["annotations"] = {{"sync.konductor.io/container", "a"}};
  world.answers[1] = answered_with(claim);
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::usage);
  EXPECT_THAT(outcome.message, HasSubstr("the claim team/q-1.u-pod belongs to the container a of this Pod"));
}

TEST(ReservedName, ends_with_the_uid_of_the_pod_and_is_valid_for_names_of_every_length) {
  const std::string uid = "0b6f7a4e-0000-4000-8000-000000000002";
  for (const std::size_t length : {1U, 41U, 42U, 43U, 63U, 253U}) {
    const std::string name = claim_name({uid, {"team", std::string(length, 'a')}, ""});
    EXPECT_EQ(reserved_claim_name(name, uid), name + "." + uid);
  }
  EXPECT_EQ(reserved_claim_name(std::string(253, 'a'), uid), "") << "no server takes a name that is longer";
  EXPECT_EQ(reserved_claim_name("q-1", "Not_a_UID"), "");
}

}  // namespace
}  // namespace konductor::kondctl::test
