#include "tests/unit/kondctl/protocol/claim_world.hpp"

#include "kube/values/time.hpp"

#include <utility>

namespace konductor::kondctl::test {

ClaimWorld::ClaimWorld(bool wait, bool in_pod) {
  primitive = {{"metadata", {{"name", "q"}, {"namespace", "team"}, {"uid", "u-q"}, {"resourceVersion", "7"}}},
               {"spec", {{"ttl", "5m"}}}};
  request.kind = &kind_;
  request.primitive = {"team", "q"};
  request.claim = {"team", "q-1"};
  request.holder = "tester";
  request.wait = wait;
  if (in_pod) request.pod = PodReference{"pod-1", "u-pod"};
  on_created = [](ClaimWorld& world) { world.grant(); };
}

bool ClaimWorld::holds() const {
  return claim.is_object() && claim.value("status", json::object()).value("phase", "") == "Granted";
}

ClaimOutcome ClaimWorld::run() {
  return converse_with(ClaimMachine(request, settings, start));
}

std::string ClaimWorld::words_for(const kube::Request& api_request) const {
  const bool listed = api_request.method == kube::Method::get && api_request.target.contains("/tickets?");
  if (listed) return "LIST tickets";
  const bool of_claim = api_request.target.contains("/tickets");
  return std::string(to_string(api_request.method)) + (of_claim ? " tickets" : " widgets");
}

// What happened after the resourceVersion that it starts from comes first.
void ClaimWorld::start_watch(const MachineStep::StartWatch& watching) {
  watch_ = watching.id;
  if (watch_forbidden) {
    const Error error{Errc::forbidden, "watch is forbidden", 0};
    return at(hop, [id = watch_, error](ClaimWorld& world) { world.tell(WatchEnded{id, error}); });
  }
  if (claim.is_null()) return at(hop, [id = watch_](ClaimWorld& world) { world.tell(ObjectDeleted{id}); });
  const std::string from = "resourceVersion=" + claim["metadata"]["resourceVersion"].get<std::string>() + "&";
  if (!watching.request.target.contains(from)) changed();
}

Result<kube::Response> ClaimWorld::execute(const kube::Request& api_request) {
  if (api_request.target.contains("/tickets")) return execute_on_claim(api_request);
  return primitive.is_null() ? answer(404, not_found("widgets \"q\"")) : answer(200, primitive);
}

Result<kube::Response> ClaimWorld::execute_on_claim(const kube::Request& api_request) {
  if (words_for(api_request) == "LIST tickets") {
    json items = others;
    if (!claim.is_null()) items.push_back(claim);
    return answer(200, {{"items", items}});
  }
  const json body = json::parse(api_request.body, nullptr, false);
  if (api_request.method == kube::Method::post) {
    if (!claim.is_null()) return answer(409, status_of(409, "AlreadyExists", "tickets \"q-1\" already exists"));
    claim = body;
    claim["metadata"]["uid"] = "u-" + std::to_string(revision_);
    claim["metadata"]["creationTimestamp"] = kube::to_rfc3339(epoch);
    claim = stamped(claim);
    if (on_created) at(hop, on_created);
    return answer(201, claim);
  }
  const std::string name = api_request.target.substr(api_request.target.rfind('/') + 1);
  if (api_request.method == kube::Method::get && holders.contains(name))
    return holders[name].is_null() ? answer(404, not_found("tickets")) : answer(200, holders[name]);
  if (claim.is_null()) return answer(404, not_found("tickets \"q-1\""));
  if (api_request.method == kube::Method::get) return answer(200, claim);
  if (api_request.method == kube::Method::patch) {
    if (body["metadata"]["uid"] != claim["metadata"]["uid"]) return answer(422, status_of(422, "Invalid", "other uid"));
    const json& version = claim["metadata"]["resourceVersion"];
    if (body["metadata"].value("resourceVersion", version) != version)
      return answer(409, status_of(409, "Conflict", "the object has been modified"));
    claim.merge_patch(body);
    claim = stamped(claim);
    changed();
    return answer(200, claim);
  }
  if (!fits(body["preconditions"], claim)) return answer(409, status_of(409, "Conflict", "the precondition failed"));
  delete_claim();
  return answer(200, {{"kind", "Status"}, {"status", "Success"}});
}

json ClaimWorld::stamped(json object) {
  object["metadata"]["resourceVersion"] = std::to_string(++revision_);
  return object;
}

void ClaimWorld::changed() {
  if (watch_ == 0 || watch_forbidden) return;
  at(hop, [id = watch_, object = std::make_shared<const json>(claim)](ClaimWorld& world) {
    world.tell(ObjectUpdated{id, object});
  });
}

void ClaimWorld::set_status(const json& status) {
  if (claim.is_null()) return;
  claim["status"].merge_patch(status);
  claim = stamped(claim);
  changed();
}

void ClaimWorld::grant(const std::string& ttl) {
  set_status({{"phase", "Granted"}, {"token", 7001}, {"units", 1}, {"ttl", ttl}});
}

void ClaimWorld::set_waiting(const std::string& reason, const std::string& message) {
  const json condition = {{"type", "Granted"}, {"status", "False"}, {"reason", reason}, {"message", message}};
  set_status({{"phase", "Pending"}, {"conditions", json::array({condition})}});
}

void ClaimWorld::delete_claim() {
  claim = nullptr;
  if (watch_ == 0 || watch_forbidden) return;
  at(hop, [id = watch_](ClaimWorld& world) { world.tell(ObjectDeleted{id}); });
}

}  // namespace konductor::kondctl::test
