#include "core/model/participant.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <functional>
#include <ostream>
#include <string>

namespace konductor::core {
namespace {

using nlohmann::json;
using testing::HasSubstr;

const NamedPod named{"worker-x", "pod-uid"};
const OwningJob job{"train", "job-uid", {}};

json pod() {
  return {{"metadata",
           {{"name", "worker-x"},
            {"namespace", "ns"},
            {"uid", "pod-uid"},
            {"ownerReferences",
             {{{"apiVersion", "batch/v1"},
               {"kind", "Job"},
               {"name", "train"},
               {"uid", "job-uid"},
               {"controller", true}}}}}}};
}

constexpr const char* index_key = "batch.kubernetes.io/job-completion-index";

struct Case {
  const char* name;
  std::function<void(json&)> bend;  // of the metadata
  const char* id;                   // of a Job that stands for itself; empty: only that says more
  const char* why_by_pod;
};
void PrintTo(const Case& one, std::ostream* out) {
  *out << one.name;
}

class ParticipantOfPod : public testing::TestWithParam<Case> {};

TEST_P(ParticipantOfPod, is_as_its_metadata_say) {
  auto object = pod();
  GetParam().bend(object["metadata"]);
  const auto found = participant_of(named, &object);
  const std::string id = GetParam().id;
  if (id.empty() || id.starts_with("job-uid")) {
    ASSERT_TRUE(std::holds_alternative<OwningJob>(found));
    const auto& owner = std::get<OwningJob>(found);
    EXPECT_EQ(owner.name, "train");
    EXPECT_EQ(owner.uid, "job-uid");
    EXPECT_EQ(owner.index.empty() ? "" : participant_of(named, owner, {owner.uid, {}}).id, id);
    return;
  }
  ASSERT_TRUE(std::holds_alternative<Participant>(found));
  EXPECT_EQ(std::get<Participant>(found).id, id);
  EXPECT_EQ(std::get<Participant>(found).why_by_pod, GetParam().why_by_pod);
}

const Case cases[] = {
    {"index_in_a_label", [](json& m) { m["labels"] = {{index_key, "3"}}; }, "job-uid/3", ""},
    {"index_in_an_annotation", [](json& m) { m["annotations"] = {{index_key, "0"}}; }, "job-uid/0", ""},
    {"label_before_annotation",
     [](json& m) {
       m["annotations"] = {{index_key, "4"}};
       m["labels"] = {{index_key, "5"}};
     },
     "job-uid/5", ""},
    {"no_index", [](json&) {}, "", ""},
    {"index_of_words", [](json& m) { m["labels"] = {{index_key, "three"}}; }, "", ""},
    {"empty_index", [](json& m) { m["labels"] = {{index_key, ""}}; }, "", ""},
    {"long_index", [](json& m) { m["labels"] = {{index_key, std::string(99, '1')}}; }, "", ""},
    {"job_of_a_subresource", [](json& m) { m["ownerReferences"][0]["name"] = "train/status"; }, "pod-uid",
     "pod worker-x belongs to a Job with an invalid name or UID"},
    {"job_of_a_long_uid",
     [](json& m) {
       m["ownerReferences"][0]["uid"] = std::string(65, 'u');
       m["labels"] = {{index_key, "3"}};
     },
     "pod-uid", "pod worker-x belongs to a Job with an invalid name or UID"},
    {"no_owner", [](json& m) { m.erase("ownerReferences"); }, "pod-uid", "pod worker-x belongs to no Job"},
    {"no_controller", [](json& m) { m["ownerReferences"][0]["controller"] = false; }, "pod-uid",
     "pod worker-x belongs to no Job"},
    {"replica_set",
     [](json& m) {
       m["ownerReferences"][0]["kind"] = "ReplicaSet";
       m["ownerReferences"][0]["apiVersion"] = "apps/v1";
     },
     "pod-uid", "pod worker-x belongs to ReplicaSet train, which is not a Job"},
    {"job_of_another_group", [](json& m) { m["ownerReferences"][0]["apiVersion"] = "batch.example.org/v1"; }, "pod-uid",
     "pod worker-x belongs to Job train, which is not a Job"},
    {"index_without_a_job",
     [](json& m) {
       m["labels"] = {{index_key, "3"}};
       m.erase("ownerReferences");
     },
     "pod-uid", "pod worker-x belongs to no Job"},
};
INSTANTIATE_TEST_SUITE_P(Participant, ParticipantOfPod, testing::ValuesIn(cases),
                         [](const auto& test) { return test.param.name; });

TEST(Participant, of_a_pod_that_is_gone_is_not_known) {
  const auto none = participant_of(named, nullptr);
  ASSERT_TRUE(std::holds_alternative<GonePod>(none));
  EXPECT_EQ(std::get<GonePod>(none).why, "pod worker-x was deleted before the operator could read it");
  auto object = pod();
  object["metadata"]["uid"] = "another";
  const auto other = participant_of(named, &object);
  ASSERT_TRUE(std::holds_alternative<GonePod>(other));
  EXPECT_EQ(std::get<GonePod>(other).why, "pod worker-x was deleted, and a new one has its name");
}

TEST(Participant, is_the_job_only_where_that_has_one_completion) {
  const auto why = [](const json& spec) {
    const json object = {{"metadata", {{"name", "train"}, {"uid", "job-uid"}}}, {"spec", spec}};
    const auto identity = identity_of(job, object);
    EXPECT_EQ(participant_of(named, job, identity).id, identity.why_by_pod ? "pod-uid" : "job-uid");
    return identity.why_by_pod;
  };
  EXPECT_EQ(why({{"completions", 1}, {"parallelism", 1}}), std::nullopt);
  EXPECT_EQ(why({{"completions", 1}, {"parallelism", 3}}), std::nullopt);
  EXPECT_EQ(why({{"parallelism", 1}}), std::nullopt);
  EXPECT_EQ(why(json::object()), std::nullopt);
  EXPECT_EQ(why({{"completions", 5}}), "Job train has 5 completions without indexes");
  EXPECT_EQ(why({{"completions", 0}}), "Job train has 0 completions without indexes");
  EXPECT_EQ(why({{"parallelism", 2}}), "Job train does not set spec.completions");
  EXPECT_EQ(why({{"completions", nullptr}, {"parallelism", 2}}), "Job train does not set spec.completions");
}

TEST(Participant, outlives_a_job_that_its_controller_makes_again) {
  const auto id_of = [](const json& owners, const std::string& name = "train") {
    const json object = {{"metadata", {{"name", name}, {"uid", "job-uid"}, {"ownerReferences", owners}}},
                         {"spec", {{"completions", 4}}}};
    return participant_of(named, {name, "job-uid", "3"}, identity_of({name, "job-uid", "3"}, object)).id;
  };
  json owner = {{"apiVersion", "jobset.x-k8s.io/v1alpha2"}, {"kind", "JobSet"}, {"name", "set"}, {"uid", "set-uid"}};
  EXPECT_EQ(id_of(json::array({owner})), "job-uid/3") << "no controller";
  owner["controller"] = true;
  EXPECT_EQ(id_of(json::array({owner})), "set-uid/train/3");
  EXPECT_EQ(id_of(json::array({owner}), std::string(64, 'n')), "job-uid/3") << "no room for it";
  EXPECT_EQ(id_of(json::array()), "job-uid/3");
  owner["kind"] = "CronJob";
  EXPECT_EQ(id_of(json::array({owner})), "job-uid/3") << "each of its Jobs is another";
}

TEST(Participant, is_shown_by_those_of_the_same_job) {
  const std::string long_name(63, 'n');
  const struct {
    const char* what;
    std::string job, pod, participant, id;
  } shown[] = {
      {"indexed", "train", "train-3-abcde", "job-uid/3", "job-uid"},
      {"indexed, by its controller", "train", "train-3-abcde", "set-uid/train/3", "set-uid/train"},
      {"the only one", "train", "train-abcde", "job-uid", "job-uid"},
      {"the only one, by its controller", "train", "train-abcde", "set-uid/train", "set-uid/train"},
      {"by its Pod", "train", "train-abcde", "pod-uid", ""},
      {"a Job called after a number", "3", "3-abcde", "set-uid/3", "set-uid/3"},
      {"another Job", "train", "other-3-abcde", "job-uid/3", ""},
      {"a Job whose name goes on", "train", "train-b-3-abcde", "job-uid/3", ""},
      {"a Job whose name goes on with the index", "train", "train-3-3-abcde", "job-uid/3", ""},
      {"a long name, indexed", long_name, std::string(54, 'n') + "-12-abcde", "job-uid/12", "job-uid"},
      {"a long name", long_name, std::string(58, 'n') + "abcde", "job-uid", "job-uid"},
      {"no Pod", "train", "", "job-uid/3", ""},
  };
  for (const auto& c : shown) EXPECT_EQ(identity_shown(c.job, {c.pod, "pod-uid"}, c.participant), c.id) << c.what;
}

TEST(Participant, of_a_job_that_is_gone_is_not_known) {
  const auto why = [](const char* uid) {
    const json object = {{"metadata", {{"name", "train"}, {"uid", uid}}}, {"spec", {{"completions", 1}}}};
    return find_job_deletion(job, &object).value_or("");
  };
  EXPECT_EQ(why("job-uid"), "");
  EXPECT_EQ(why("x"), "Job train was deleted, and a new one has its name");
  EXPECT_EQ(find_job_deletion(job, nullptr), "Job train was deleted before the operator could read it");
}

TEST(Participant, by_its_pod_is_explained_with_what_to_do) {
  KindDeclaration kind;
  kind.participant_field = "seat";
  EXPECT_THAT(
      by_pod_message(kind, "pod x belongs to no Job"),
      testing::AllOf(HasSubstr("pod x belongs to no Job: this claim counts by its Pod"), HasSubstr("with spec.seat")));
  CommandDeclaration command;
  command.flags.resize(2);
  command.flags[1].name = "chair";
  command.flags[1].path = "spec.seat";
  kind.commands = {command};
  EXPECT_THAT(by_pod_message(kind, "x"), HasSubstr("with --chair or spec.seat"));
}

TEST(Participant, that_is_lost_is_told_what_to_do) {
  KindDeclaration kind;
  kind.participant_field = "seat";
  kind.claim.singular = "guest";
  EXPECT_THAT(gone_message(kind, "pod x was gone"),
              testing::AllOf(HasSubstr("pod x was gone: this claim is not counted"),
                             HasSubstr("create another guest that names the participant with spec.seat")));
}

}  // namespace
}  // namespace konductor::core
