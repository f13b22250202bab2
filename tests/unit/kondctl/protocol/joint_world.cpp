#include "tests/unit/kondctl/protocol/joint_world.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <memory>
#include <utility>

namespace konductor::kondctl::test {
namespace {

std::string intent_on(const json& ticket) {
  return annotation_of(ticket, core::intent_annotation);
}

json status_without_grant(const char* phase, std::string_view reason) {
  const json condition = {{"type", "Granted"}, {"status", "False"}, {"reason", reason}};
  return {{"status", {{"phase", phase}, {"conditions", json::array({condition})}}}};
}

}  // namespace

JointWorld::JointWorld(const std::vector<Widget>& widgets) {
  char name = 'a';
  for (const Widget& widget : widgets) {
    State& state = states_[std::string(1, name++)];
    state.widget = widget;
    state.kind = widget_kind();
    state.kind.orders_work = widget.kind == Kind::keyed;
    state.kind.reports_unused_grants = widget.kind == Kind::reports_unused_grants;
    state.kind.closes = widget.kind == Kind::closes;
    if (widget.kind >= Kind::rate) state.kind.use_within = Duration{seconds{10}}.count();
  }
}

void JointWorld::run() {
  std::vector<RequiredClaim> needs;
  for (const auto& [name, state] : states_) {
    RequiredClaim& need = needs.emplace_back();
    need.request.kind = &state.kind;
    need.request.primitive = {"team", name};
    need.request.claim = {"team", name};
    need.request.holder = "tester";
    need.request.pod = pod;
    need.request.wait = waits;
    need.has_identity = state.widget.kind == Kind::keyed || state.widget.kind == Kind::keyed_rate;
    if (timeout) need.settings.deadline = start + *timeout;
    for (const Duration time : {state.widget.free_after, state.widget.busy_from, state.widget.busy_until})
      if (time > Duration{0}) after(time, [this, widget = name] { decide(widget); });
  }
  machine_.emplace(std::move(needs), start);
  converse();
}

bool JointWorld::resume(const MachineEvent& event, Now time, MachineStep& step) {
  MultiClaimStep next = machine_->resume(event, time);
  if (next.granted) {
    term = next.granted;
    record("start");
    after(work_time, [this] {
      machine_->release(now() + seconds{5}, work_begins, core::WorkResult::succeeded);
      tell(Woken{});
    });
  }
  if (next.lost_at) term.value().lost_at = *next.lost_at;
  losses.append_range(next.losses);
  for (const std::string& error : next.errors) errors += error + "\n";
  for (const Note& note : next.notes) said += note.text + "\n";
  failure = next.finish;
  released = next.released;
  step = std::move(static_cast<MachineStep&>(next));
  return !failure && !released;
}

void JointWorld::record(const std::string& event) {
  history += (history.empty() ? "" : ", ") + event;
  if (on_change) on_change();
}

bool JointWorld::is_granted(const std::string& widget) const {
  return kube::text_at(claim(widget), "status.phase") == "Granted";
}

// ---- the API server

std::string JointWorld::words_for(const kube::Request& api_request) const {
  const bool of_claim = api_request.target.contains("/tickets");
  return std::string(to_string(api_request.method)) + (of_claim ? " tickets" : " widgets");
}

Result<kube::Response> JointWorld::execute(const kube::Request& api_request) {
  const json body = json::parse(api_request.body, nullptr, false);
  if (api_request.method == kube::Method::post) return create(body);
  const std::string path = api_request.target.substr(0, api_request.target.find('?'));
  const std::string name = path.substr(path.rfind('/') + 1);
  if (name == "tickets") return answer(200, {{"items", json::array()}});
  if (words_for(api_request) == "GET widgets") {
    const json metadata = {{"name", name}, {"namespace", "team"}, {"uid", "u-" + name}, {"resourceVersion", "7"}};
    return answer(200, {{"metadata", metadata}, {"spec", {{"ttl", kube::to_string(states_.at(name).widget.ttl)}}}});
  }
  const json before = claim(name);
  if (before.is_null()) return answer(404, status_of(404, "NotFound", "the ticket was not found", name));
  if (api_request.method == kube::Method::get) return answer(200, before);
  if (api_request.method != kube::Method::patch) {
    delete_claim(name, "delete");
    return answer(200, before);
  }
  write(name, body);
  if (intent_on(before) != intent_on(claim(name))) record("confirm " + name);
  if (body["spec"].contains("outcome")) record(kube::text_at(body, "spec.outcome") + " " + name);
  after(hop, [this, name] { decide(name); });
  return answer(200, claim(name));
}

kube::Response JointWorld::create(const json& body) {
  const auto name = body["metadata"]["name"].get<std::string>();
  if (!claim(name).is_null()) return answer(409, status_of(409, "AlreadyExists", "the ticket exists", name));
  json ticket = body;
  ticket["metadata"]["uid"] = "u-" + std::to_string(revision_);
  ticket["metadata"]["creationTimestamp"] = kube::to_rfc3339(epoch + elapsed());
  write(name, ticket);
  const std::string intent = intent_on(ticket);
  const char* verb = "create ";
  if (!intent.empty()) verb = intent == "Reserve" ? "reserve " : "announce ";
  record(verb + name);
  after(hop, [this, name] { decide(name); });
  return answer(201, claim(name));
}

void JointWorld::write(const std::string& widget, const json& patch) {
  State& state = states_.at(widget);
  state.claim.merge_patch(patch);
  state.claim["metadata"]["resourceVersion"] = std::to_string(++revision_);
  notify(state);
}

void JointWorld::delete_claim(const std::string& widget, const std::string& verb) {
  State& state = states_.at(widget);
  state.claim = nullptr;
  notify(state);
  record(verb + " " + widget);
}

void JointWorld::start_watch(const MachineStep::StartWatch& watching) {
  for (auto& [name, other] : states_)
    if (other.lane == watching.lane) other.watch = 0;
  State& state = states_.at(watching.object.name);
  state.watch = watching.id;
  state.lane = watching.lane;
  if (kube::text_at(state.claim, "metadata.resourceVersion") != watching.resource_version) notify(state);
}

void JointWorld::notify(const State& state) {
  if (state.watch == 0) return;
  MachineEvent event = ObjectDeleted{state.watch};
  if (!state.claim.is_null()) event = ObjectUpdated{state.watch, std::make_shared<const json>(state.claim)};
  after(hop, [this, event] { tell(event); });
}

// ---- the operator

void JointWorld::decide(const std::string& widget) {
  const State& state = states_.at(widget);
  if (state.claim.is_null() || kube::text_at(state.claim, "status.phase") == "Denied") return;
  if (state.claim["spec"].contains("outcome")) return write(widget, status_without_grant("Finished", "Reported"));
  if (is_granted(widget)) return;
  const std::string intent = intent_on(state.claim);
  const bool is_busy_again = elapsed() >= state.widget.busy_from && elapsed() < state.widget.busy_until;
  const bool is_busy = elapsed() < state.widget.free_after || is_busy_again;
  if (is_busy && !waits) {
    write(widget, status_without_grant("Denied", core::not_now));
    return record("deny " + widget);
  }
  if (is_busy_again) return write(widget, status_without_grant("Pending", state.widget.busy_reason));
  if (is_busy || intent == "Announce") return write(widget, status_without_grant("Pending", "InUse"));
  if (intent == "Reserve") return write(widget, status_without_grant("Pending", core::units_reserved));
  const json status = {{"phase", "Granted"},
                       {"token", revision_},
                       {"ttl", kube::to_string(state.widget.ttl)},
                       {"grantedAt", kube::to_rfc3339_micro(epoch + elapsed())},
                       {"conditions", nullptr}};
  write(widget, {{"status", status}});
  record("grant " + widget);
}

void JointWorld::deny(const std::string& widget) {
  write(widget, status_without_grant("Denied", "NotAllowed"));
  record("deny " + widget);
}

}  // namespace konductor::kondctl::test
