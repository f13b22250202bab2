#include "tests/sim/sim_client.hpp"

#include "core/model/confirmation.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/create/claim_name.hpp"
#include "kondctl/protocol/create/claim_terms.hpp"
#include "kube/values/time.hpp"
#include "tests/sim/oracle.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;

const kube::Resource pods{"", "v1", "pods"};
constexpr Duration for_ever = std::chrono::hours{1};

// Its clock began with the world.
Duration elapsed_at(MonoTime time) {
  return std::chrono::duration_cast<Duration>(time.time_since_epoch());
}

Json without_promise(Json object) {
  if (object.contains(Json::json_pointer("/metadata/annotations")))
    object["metadata"]["annotations"].erase(core::confirms_annotation);
  return object;
}

kondctl::MachineEvent as_seen_by_0_6_0(kondctl::MachineEvent event) {
  if (auto* updated = std::get_if<kondctl::ObjectUpdated>(&event))
    updated->object = std::make_shared<const Json>(without_promise(*updated->object));
  if (auto* received = std::get_if<kondctl::ResponseReceived>(&event); received != nullptr && received->response)
    received->response->body = without_promise(Json::parse(received->response->body)).dump();
  return event;
}

}  // namespace

SimClient::SimClient(World& world, const KindUnderTest& kind, ClientPlan plan)
    : world_(world),
      kind_(kind),
      plan_(std::move(plan)),
      actor_("client-" + std::to_string(plan_.number)),
      clock_(world, Duration{0}, world.rng().between(-seconds{3600}, seconds{3600})) {
  choice_ = world_.rng().next();
  seed_ = world_.rng().next();
}

void SimClient::later(Duration delay, void (SimClient::*what)()) {
  world_.after(delay, [this, what, life = life_] {
    if (life == life_ && state_ != State::done) (this->*what)();
  });
}

Duration SimClient::believes_for(const std::string& uid) const {
  if (uid != uid_ || state_ == State::done) return Duration{0};
  if (command_) return command_->runs_for();
  const bool holds = state_ == State::holding;
  return holds ? std::max(hold_until_ - world_.elapsed(), Duration{0}) : Duration{0};
}

std::string SimClient::describe() const {
  static constexpr const char* names[] = {"asks", "holds", "releases", "is done"};
  return actor_ + " " + names[static_cast<int>(state_)] + " with " + kube::to_string(claim_name()) + " units " +
         std::to_string(plan_.units);
}

kube::NamespacedName SimClient::claim_name() const {
  const std::string slot = plan_.in_pod || plan_.lasting ? std::string{} : std::to_string(slot_);
  return {home(), kondctl::claim_name({plan_.in_pod ? pod_uid_ : actor_, plan_.primitive, slot})};
}

void SimClient::make_pod() {
  const Json pod{{"apiVersion", "v1"}, {"kind", "Pod"}, {"metadata", {{"name", pod_name()}}}, {"spec", Json::object()}};
  const Json made = Json::parse(world_.command("kubelet", kube::create(pods, home(), pod)).body);
  pod_uid_ = made.at("metadata").at("uid").get<std::string>();
}

void SimClient::end_pod() {
  const kube::NamespacedName name{home(), pod_name()};
  if (plan_.end == ClientPlan::End::vanish) {
    world_.command("user", kube::delete_object(pods, name, {}));
  } else {
    world_.command("kubelet", kube::merge_patch(
                                  pods, name,
                                  {{"status", {{"phase", plan_.fails && kind_.has_failures ? "Failed" : "Succeeded"}}}},
                                  "status"));
  }
}

kondctl::ClaimRequest SimClient::request() const {
  kondctl::ClaimRequest request;
  request.kind = &kind_.declaration;
  request.primitive = plan_.primitive;
  request.claim = claim_name();
  if (plan_.in_pod) request.pod = kondctl::PodReference{pod_name(), pod_uid_};
  request.holder = actor_;
  if (plan_.ttl != Duration{0}) request.ttl = plan_.ttl;
  if (plan_.priority != 0) request.priority = plan_.priority;
  if (plan_.runs) request.keeper = kondctl::Keeper::process;
  request.reports_outcome = plan_.runs && kind_.has_failures;
  request.wait = plan_.wait;
  request.confirms_grant = plan_.confirms_grant;
  const Json fields = kind_.claim_spec(plan_.units, choice_);
  for (const auto& [field, value] : fields.items()) request.fields.push_back({"spec." + field, value.dump()});
  // The other clients state no lifetime, as hand-written claims do.
  return plan_.runs || plan_.with_pod ? kondctl::with_default_terms(std::move(request)) : request;
}

void SimClient::ask() {
  ++attempt_;
  ++slot_;
  ++life_;
  if (plan_.in_pod && pod_uid_.empty()) make_pod();
  acquire();
  if (attempt_ != 1) return;
  if (plan_.crash_after)
    world_.after(*plan_.crash_after, [this, life = life_] {
      if (life == life_ && state_ == State::asking) crash();
    });
  if (plan_.dies_after)
    world_.after(*plan_.dies_after, [this] {
      if (state_ == State::asking) leave();
    });
  if (plan_.interrupted_at) later(*plan_.interrupted_at, &SimClient::interrupt);
}

void SimClient::acquire() {
  state_ = State::asking;
  uid_.clear();
  lost_ = false;
  command_.reset();
  asked_at_ = world_.elapsed();
  process_began_ = world_.api().revision();
  kondctl::ClaimSettings settings;
  settings.seed = ++seed_;
  if (plan_.timeout) settings.deadline = clock_.mono() + *plan_.timeout;
  kondctl::RequiredClaim need{request(), settings};
  need.inspect = [this](kondctl::ClaimStep& step) {
    if (step.finish) outcome_ = *step.finish;
  };
  // Half of the clients without a command act as `hold`, and the others as an SDK.
  const kondctl::StopSettings stopping{.stop_grace = seconds{2}, .recovers = plan_.runs || plan_.number % 2 == 0};
  tenure_.emplace(std::vector{need}, stopping, clock_.mono());
  process_ = std::make_unique<SimDialogue>(
      world_, SimDialogue::Start{actor_, kind_.declaration.claim_resource(), claim_name(), clock_},
      std::bind_front(&SimClient::resume, this));
  wake();
}

void SimClient::wake() {
  if (process_) process_->tell(kondctl::Woken{});
}

bool SimClient::resume(const kondctl::MachineEvent& event, kube::Now now, kondctl::MachineStep& step) {
  kondctl::HoldingSessionStep next = tenure_->resume(plan_.is_of_0_6_0 ? as_seen_by_0_6_0(event) : event, now);
  const auto is_renewal = [](const auto& sending) { return sending.op == kondctl::Operation::renew; };
  if (plan_.loses_first_renewal && std::erase_if(next.send, is_renewal) > 0) plan_.loses_first_renewal = false;
  if (next.granted) {
    const kondctl::ClaimOutcome::Grant& grant = tenure_->claims().granted().front().grant;
    granted(grant);
    if (grant.is_used_up) return false;
  }
  for (const kondctl::HoldNotice& notice : next.notices) on_notice(notice);
  if (next.finish) {
    if (const std::string why = why_unfair(outcome_); !why.empty() && on_failure)
      on_failure(actor_ + " " + why + ": " + outcome_.message);
    later(Duration{0}, outcome_.is_done_already ? &SimClient::stop : &SimClient::refused);
  }
  if (next.released) later(Duration{0}, &SimClient::released);
  const bool goes_on = !next.finish && !next.released;
  step = std::move(next);
  return goes_on;
}

void SimClient::crash() {
  if (state_ == State::done || attempt_ == 0) return;
  ++life_;
  ++slot_;
  process_.reset();
  command_.reset();
  uid_.clear();
  state_ = State::asking;
  later(world_.rng().between(milliseconds{1}, seconds{5}), &SimClient::acquire);
}

void SimClient::lose_pod(bool process_lives) {
  if (state_ == State::done || pod_uid_.empty()) return;
  world_.command("user", kube::delete_object(pods, {home(), pod_name()}, {}));
  if (!process_lives) leave();
}

void SimClient::leave() {
  ++life_;
  process_.reset();
  command_.reset();
  state_ = State::done;
}

void SimClient::jump_clock(Duration by) {
  clock_.jump(by);
  if (process_) process_->jump_clock(by);
}

void SimClient::cut_watch() {
  if (process_) process_->cut_watch();
}

void SimClient::interrupt() {
  interrupted_at_ = world_.elapsed();
  if (state_ == State::asking && process_) process_->tell(kondctl::Signalled{kondctl::Signal::interrupt});
}

std::string SimClient::why_unfair(const kondctl::ClaimOutcome& outcome) const {
  const std::string& message = outcome.message;
  const std::string cause = message.substr(0, message.find("; the claim "));
  const auto has = [](const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
  };
  if (outcome.code == kondctl::ExitCode::failed && has(cause, "resourcequotas")) return "fails for a quota's conflict";
  if (has(cause, "install the CRDs") && !process_->allowed().empty()) return "believes the 404 of a proxy";
  for (const std::string& verb : process_->allowed()) {
    const std::string denial = "cannot " + verb + " resource \"" + kind_.declaration.claim.plural;
    if (outcome.code == kondctl::ExitCode::refused && has(cause, denial)) return "ends for a right that it has";
  }
  const bool timed_out = cause.starts_with("timed out");
  if (!timed_out && !cause.starts_with("interrupted")) return {};
  const Duration tried = world_.elapsed() - (timed_out ? asked_at_ + plan_.timeout.value() : interrupted_at_);
  const bool is_hasty = tried < seconds{5} && has(message, "left behind") && !has(message, "forbidden");
  return is_hasty ? "leaves its claim behind in haste" : "";
}

void SimClient::refused() {
  if (outcome_.code == kondctl::ExitCode::no_such_object) return later(seconds{1}, &SimClient::acquire);
  try_again();
}

void SimClient::take_again() {
  if (++taken_ >= plan_.takes) return stop();
  ++life_;
  ++slot_;
  acquire();
}

void SimClient::granted(const kondctl::ClaimOutcome::Grant& grant) {
  const WorkStart start{actor_, grant.uid, grant.token, grant.given, process_began_};
  if (grant.is_used_up) {
    served_ = true;
    if (on_grant) on_grant(*this, start);
    return later(plan_.hold / 4, &SimClient::take_again);
  }
  uid_ = grant.uid;
  hold_until_ = plan_.with_pod ? world_.elapsed() + for_ever : elapsed_at(grant.lost_at);
  if (plan_.with_pod) later(Duration{0}, &SimClient::work_alone);
  state_ = State::holding;
  served_ = true;
  if (on_grant) on_grant(*this, start);
  if (plan_.runs) run();
  if (!plan_.runs || plan_.end != ClientPlan::End::release) later(plan_.hold, &SimClient::end_hold);
}

// Where it does not end by itself something else ends it.
void SimClient::run() {
  const Duration work = plan_.end == ClientPlan::End::release ? plan_.hold : for_ever;
  command_ =
      std::make_unique<SimCommand>(world_, SimCommand::Start{work, plan_.deaf, plan_.fails ? 1 : 0},
                                   SimCommand::Hooks{.release = [this](kondctl::WorkEnded end) { release(end); },
                                                     .left_to_the_guard =
                                                         [this] {
                                                           if (on_failure)
                                                             on_failure(actor_ + "'s command was left to its guard");
                                                         }});
}

// Work that is no command uses all the time that kondctl names.
void SimClient::on_notice(const kondctl::HoldNotice& notice) {
  if (plan_.with_pod) return;
  lost_ = !notice.allows_work();
  if (command_) return command_->tell(notice);
  hold_until_ = elapsed_at(notice.ends_at);
  if (lost_ && notice.state != kondctl::HoldNotice::State::expiring)
    later(std::max(hold_until_ - world_.elapsed(), Duration{0}), &SimClient::give_back);
}

void SimClient::release(kondctl::WorkEnded end) {
  state_ = State::releasing;
  tenure_->release(end);
  later(Duration{0}, &SimClient::wake);
}

void SimClient::give_back() {
  if (state_ == State::holding && process_) release({});
}

void SimClient::end_hold() {
  if (state_ != State::holding) return;
  const bool with_pod = plan_.end == ClientPlan::End::finish || plan_.end == ClientPlan::End::vanish;
  if (plan_.end == ClientPlan::End::release) return give_back();
  if (plan_.in_pod && with_pod) return stop();
  // It says nothing any more, and works on until its own deadline, or its guard's.
  process_.reset();
  if (command_) command_->freeze();
  later(command_ ? command_->runs_for() : std::max(hold_until_ - world_.elapsed(), Duration{0}), &SimClient::stop);
}

void SimClient::released() {
  if (lost_) return try_again();
  stop();
}

void SimClient::stop() {
  // A silent one leaves its Pod behind; the claim ends by its TTL.
  if (plan_.in_pod && !(served_ && plan_.end == ClientPlan::End::silent)) end_pod();
  process_.reset();
  command_.reset();
  state_ = State::done;
}

void SimClient::try_again() {
  process_.reset();
  if (attempt_ >= plan_.attempts || !plan_.wait) return stop();
  ask();
}

void SimClient::on_commit(const Commit& commit) {
  if (process_) process_->on_commit(commit);
}

}  // namespace konductor::sim
