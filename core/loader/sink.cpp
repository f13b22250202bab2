#include "core/loader/sink.hpp"

#include "core/loader/abi_struct.hpp"
#include "core/loader/dependency_check.hpp"
#include "kube/values/json_text.hpp"
#include "kube/values/names.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <optional>
#include <utility>

// fail() records only the first breach, and does not throw. So many functions below continue after fail(); the caller
// discards the whole Plan.
namespace konductor::core {
namespace {

constexpr std::size_t max_object = std::size_t{64} << 10U;  // of a state or a status
constexpr std::size_t max_entries = 64;                     // conditions, events, and the fields of a need
constexpr std::size_t max_needs = 128;
constexpr std::size_t max_message = 1024;
constexpr std::size_t max_reason_bytes = 128;
constexpr std::int64_t max_delay = 366LL * 24 * 3600 * 1'000'000;  // a year in microseconds

std::optional<VerdictKind> verdict_kind(konductor_verdict_kind kind) {
  switch (kind) {
    case KONDUCTOR_WAIT:
    case KONDUCTOR_PARK: return VerdictKind::wait;
    case KONDUCTOR_GRANT: return VerdictKind::grant;
    case KONDUCTOR_GRANT_CONSUME: return VerdictKind::grant_consume;
    case KONDUCTOR_DENY: return VerdictKind::deny;
    case KONDUCTOR_REVOKE: return VerdictKind::revoke;
    case KONDUCTOR_DISCARD: return VerdictKind::discard;
    case KONDUCTOR_FINISH: return VerdictKind::finish;
    case KONDUCTOR_SATISFIED: return VerdictKind::satisfied;
    default: return std::nullopt;
  }
}

ConditionStatus condition_status_of(konductor_condition_status status) {
  if (status == KONDUCTOR_TRUE) return ConditionStatus::true_;
  if (status == KONDUCTOR_FALSE) return ConditionStatus::false_;
  return ConditionStatus::unknown;
}

std::string_view verb(VerdictKind kind) {
  switch (kind) {
    case VerdictKind::wait: return "lets wait";
    case VerdictKind::grant:
    case VerdictKind::grant_consume: return "grants";
    case VerdictKind::deny: return "denies";
    case VerdictKind::revoke: return "revokes";
    case VerdictKind::discard: return "discards";
    case VerdictKind::finish: return "finishes";
    case VerdictKind::satisfied: return "satisfies";
  }
  return "judges";
}

Sink& self(void* context) {
  return *static_cast<Sink*>(context);
}

constexpr konductor_amounts checked_amounts{
    [](void* context, std::int64_t duration) noexcept { self(context).retry_after(duration); },
    [](void* context, std::int64_t units) noexcept { self(context).remainder(units); }};
constexpr konductor_schedules checked_schedules{[](void* context, std::int64_t units, std::int64_t interval) noexcept {
  self(context).schedule({units, interval});
}};

}  // namespace

Sink::Sink(Mode mode) : mode_(mode), c_sink_{} {
  c_sink_.struct_size = sizeof(c_sink_);
  c_sink_.context = this;
  c_sink_.verdict = [](void* context, std::size_t index, const konductor_verdict* given) noexcept {
    self(context).verdict(index, given);
  };
  c_sink_.state = [](void* context, konductor_str json) noexcept { self(context).state(json); };
  c_sink_.status = [](void* context, konductor_str json) noexcept { self(context).status(json); };
  c_sink_.condition = [](void* context, konductor_str type, konductor_condition_status status, konductor_str reason,
                         konductor_str message) noexcept { self(context).condition(type, status, reason, message); };
  c_sink_.need = [](void* context, const konductor_need* given) noexcept { self(context).need(given); };
  c_sink_.look_again_at = [](void* context, std::int64_t time) noexcept { self(context).look_again_at(time); };
  c_sink_.event = [](void* context, konductor_event_type type, konductor_str reason, konductor_str message) noexcept {
    self(context).event(type, reason, message);
  };
  c_sink_.extension = find_sink_extension<&checked_amounts, &checked_schedules>;
}

Sink::Sink(const KindDeclaration& kind) : Sink(kind.mode) {
  gives_ = !kind.given_word.empty();
  consumes_ = kind.consumes();
  holders_report_ = kind.holders_report;
  records_outcomes_ = kind.records_outcomes();
  offers_amounts_ = kind.offers_amounts();
  offers_schedules_ = kind.offers_schedules();
}

void Sink::begin(const Observation& observation) {
  observation_ = &observation;
  plan_ = {};
  breach_.reset();
  has_verdict_.assign(observation.claims.size(), false);
  grants_ = 0;
  verdicts_at_amount_ = 0;
}

Plan Sink::take_plan() {
  return std::move(plan_);
}

std::string Sink::last_message() const {
  if (!plan_.conditions.empty()) return plan_.conditions.back().message;
  return plan_.events.empty() ? std::string{} : plan_.events.back().message;
}

void Sink::fail(const std::string& what) {
  // `what` may quote the plugin, and is shown in logs and conditions.
  if (!breach_) breach_ = kube::one_line(what);
}

std::string_view Sink::take_view(konductor_str text, std::string_view what) {
  if (text.size == 0) return {};
  if (text.data != nullptr) return {text.data, text.size};
  fail(std::string(what) + " is a null pointer with a length");
  return {};
}

std::string Sink::take_string(konductor_str text, std::size_t max_bytes, std::string_view what) {
  auto cut = kube::cut_text(take_view(text, what), max_bytes);
  if (!kube::is_text(cut)) fail(std::string(what) + " is not UTF-8 text");
  return cut;
}

std::string Sink::take_message(konductor_str text, std::string_view what) {
  auto cut = kube::cut_text(take_view(text, what), max_message);
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < ' '; };
  // Each waiting claim has such a message, and nearly all are plain. So this must be fast.
  if (kube::is_text(cut) && std::ranges::none_of(cut, is_control)) return cut;
  constexpr std::size_t cut_mark = 3;  // bytes of the ellipsis that one_line() appends
  return kube::one_line(cut, max_message - cut_mark);
}

std::string Sink::take_reason(konductor_str text, bool required, std::string_view what) {
  // Keep one byte more than is allowed, so that a reason that is too long is refused instead of truncated.
  auto reason = take_string(text, max_reason_bytes + 1, what);
  if (reason.empty() && !required) return reason;
  if (reason.size() > max_reason_bytes || !kube::is_reason_name(reason))
    fail(fmt::format("{} is not a CamelCase word of at most {} characters", what, max_reason_bytes));
  return reason;
}

std::string Sink::take_json(konductor_str json, std::string_view what, std::span<const char* const> host_fields) {
  const auto text = take_view(json, what);
  const auto parsed = kube::parse_object(text, max_object);
  if (!parsed) {
    fail(std::string(what) + " " + parsed.error().detail);
    return {};
  }
  for (const char* field : host_fields)
    if (parsed->contains(field)) fail(fmt::format("{} names {}, which is the host's", what, field));
  return std::string(text);
}

std::string Sink::take_given(konductor_str text, VerdictKind kind) {
  const auto given = take_view(text, "the value of a grant");
  const bool needs_value = gives_ && (kind == VerdictKind::grant || kind == VerdictKind::grant_consume);
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; };
  if (needs_value && given.empty()) {
    fail("grants without a value, although its kind declares given_word");
  } else if (!needs_value && !given.empty()) {
    fail("gives a value, which only grants of a kind with a given_word have");
  } else if (given.size() > KONDUCTOR_LONGEST_GIVEN || !kube::is_text(given) ||
             std::ranges::any_of(given, is_control)) {
    fail(fmt::format("the value of a grant is not UTF-8 text of at most {} bytes without control characters",
                     KONDUCTOR_LONGEST_GIVEN));
  }
  return breach_ ? std::string{} : std::string(given);
}

/// Checks the verdicts `finish` and `satisfied`. Returns the end of an error message if the claim cannot get one.
std::optional<std::string> Sink::find_report_problem(const ClaimFacts& claim, VerdictKind kind) const {
  const bool is_declared = kind == VerdictKind::finish ? records_outcomes_ : holders_report_;
  if (!is_declared) return ", but its kind does not declare KONDUCTOR_HOLDERS_REPORT";
  const bool waiting = claim.state == ClaimState::waiting;
  if (kind == VerdictKind::satisfied) {
    if (!waiting) return ", which does not wait";
    return std::nullopt;
  }
  if (waiting || claim.outcome.empty()) return ", which has reported no outcome";
  return std::nullopt;
}

/// If the claim cannot get this verdict, returns the end of an error message that begins with "VERB claim KEY".
std::optional<std::string> Sink::find_transition_problem(const ClaimFacts& claim, VerdictKind kind) const {
  if (kind == VerdictKind::finish || kind == VerdictKind::satisfied) return find_report_problem(claim, kind);
  if (kind == VerdictKind::grant && consumes_) return " to be held, although its kind declares use_within";
  if (claim.intent == Intent::announce && (kind == VerdictKind::grant || kind == VerdictKind::grant_consume))
    return ", which is only announced";
  const bool grants = mode_ == Mode::granted;
  if (kind == VerdictKind::discard) {
    if (grants) return ", but claims of this kind are not only counted";
    return std::nullopt;
  }
  if (!grants && kind != VerdictKind::wait && kind != VerdictKind::deny)
    return ", but claims of this kind are only counted";
  if (kind == VerdictKind::revoke && claim.state != ClaimState::granted && claim.state != ClaimState::revoking)
    return ", which holds nothing";
  if (kind != VerdictKind::revoke && kind != VerdictKind::wait && claim.state != ClaimState::waiting)
    return ", which does not wait";
  return std::nullopt;
}

void Sink::verdict(std::size_t index, const konductor_verdict* given) {
  if (breach_) return;
  if (given == nullptr) return fail("gives a verdict that is a null pointer");
  if (index >= has_verdict_.size())
    return fail(fmt::format("gives a verdict on claim {} of {}", index, has_verdict_.size()));
  if (has_verdict_[index]) return fail("gives two verdicts on claim " + std::string(observation_->claims[index].key));
  has_verdict_[index] = true;

  if (has_unknown_tail(given)) return fail("gives a verdict with fields that this host does not know");
  const auto copy = copy_growing(given);
  const auto kind = verdict_kind(copy.kind);
  if (!kind) return fail("gives a verdict of the unknown kind " + std::to_string(copy.kind));
  const auto& claim = observation_->claims[index];
  if (const auto problem = find_transition_problem(claim, *kind))
    return fail(fmt::format("{} claim {}{}", verb(*kind), claim.key, *problem));
  if (*kind == VerdictKind::grant || *kind == VerdictKind::grant_consume) {
    ++grants_;
    if (grants_ > observation_->max_grants)
      return fail(fmt::format("grants more than the {} of this round", observation_->max_grants));
    // The claims from the index `left_out.from` on are behind an omitted claim in the queue.
    if (observation_->left_out.waiting > 0 && index >= observation_->left_out.from)
      return fail(fmt::format("grants claim {} although others come first that it was not shown", claim.key));
  }
  if (copy.grace < 0 || copy.grace > max_delay)
    return fail(fmt::format("gives a grace of {} microseconds; it must be from 0 to one year", copy.grace));
  if (plan_.verdicts.empty()) plan_.verdicts.reserve(has_verdict_.size());
  plan_.verdicts.push_back({index, *kind, take_reason(copy.reason, /*required=*/false, "the reason of a verdict"),
                            take_message(copy.message, "the message of a verdict"), copy.grace,
                            take_given(copy.given, *kind), /*parks=*/copy.kind == KONDUCTOR_PARK});
}

Verdict* Sink::take_amount(std::int64_t amount, VerdictKind kind, std::string_view what) {
  const bool has_new_verdict = plan_.verdicts.size() != verdicts_at_amount_;
  verdicts_at_amount_ = plan_.verdicts.size();
  if (!offers_amounts_ && consumes_) {
    fail(fmt::format("gives a {}, although its claim_status_schema has retryAfterSeconds or remainder", what));
  } else if (!offers_amounts_) {
    fail(fmt::format("gives a {}, but its kind does not declare use_within", what));
  } else if (!has_new_verdict || plan_.verdicts.back().kind != kind) {
    const char* const expected = kind == VerdictKind::wait ? "KONDUCTOR_WAIT" : "KONDUCTOR_GRANT_CONSUME";
    fail(fmt::format("gives a {} that follows no {}", what, expected));
  } else if (amount < 0) {
    fail(fmt::format("gives a {} that is negative", what));
  }
  return breach_ ? nullptr : &plan_.verdicts.back();
}

void Sink::retry_after(std::int64_t duration) {
  if (auto* latest = take_amount(duration, VerdictKind::wait, "retry_after")) latest->retry_after = duration;
}

void Sink::remainder(std::int64_t units) {
  if (auto* latest = take_amount(units, VerdictKind::grant_consume, "remainder")) latest->remainder = units;
}

void Sink::schedule(Schedule given) {
  if (!offers_schedules_) fail("gives a schedule, but its kind does not declare use_within and the integer spec.upTo");
  if (given.units <= 0 || given.interval_ns <= 0) fail("gives a schedule whose units or interval are not above 0");
  if (auto* latest = take_amount(given.units, VerdictKind::grant_consume, "schedule")) latest->schedule = given;
}

void Sink::state(konductor_str json) {
  if (plan_.state) return fail("gives its state twice");
  plan_.state = take_json(json, "state");
}

void Sink::status(konductor_str json) {
  if (plan_.status) return fail("gives its status twice");
  constexpr std::array host_fields{"ledger", "state", "stateTime", "conditions", "observedGeneration", "holders"};
  plan_.status = take_json(json, "status", host_fields);
}

void Sink::condition(konductor_str type, konductor_condition_status status, konductor_str reason,
                     konductor_str message) {
  if (plan_.conditions.size() >= max_entries) return fail(fmt::format("gives more than {} conditions", max_entries));
  PlanCondition condition;
  condition.type = take_reason(type, /*required=*/true, "the type of a condition");
  condition.status = condition_status_of(status);
  if (status < KONDUCTOR_FALSE || status > KONDUCTOR_UNKNOWN)
    fail(fmt::format("gives the condition {} the unknown status {}", condition.type, status));
  condition.reason = take_reason(reason, /*required=*/true, "the reason of condition " + condition.type);
  condition.message = take_message(message, "the message of condition " + condition.type);
  const auto same = [&](const auto& other) { return other.type == condition.type; };
  if (std::ranges::any_of(plan_.conditions, same)) fail(fmt::format("gives the condition {} twice", condition.type));
  plan_.conditions.push_back(std::move(condition));
}

/// A dependency can contain user input. So an invalid string makes it `malformed`, and is not the plugin's breach.
std::string Sink::take_dependency_text(konductor_str from, std::string_view what,
                                       std::optional<std::string>& malformed) {
  const auto text = take_view(from, what);
  std::string_view error;
  if (text.size() > max_message) error = " is longer than 1024 bytes";
  if (error.empty() && !kube::is_text(text)) error = " is not UTF-8 text, or has a NUL in it";
  if (error.empty()) return std::string(text);
  if (!malformed) malformed = fmt::format("{}{}", what, error);
  return {};
}

void Sink::need(const konductor_need* given) {
  if (given == nullptr) return fail("gives a need that is a null pointer");
  if (plan_.dependencies.size() >= max_needs) return fail(fmt::format("gives more than {} needs", max_needs));
  const auto copy = copy_growing(given);
  Dependency need;
  need.id = take_string(copy.id, max_message, "the id of a need");
  if (need.id.empty()) return fail("gives a need without an id");
  const auto same = [&](const auto& other) { return other.id == need.id; };
  if (std::ranges::any_of(plan_.dependencies, same)) return fail(fmt::format("gives the need \"{}\" twice", need.id));

  std::optional<std::string> malformed;
  need.group = take_dependency_text(copy.group, "the API group", malformed);
  need.version = take_dependency_text(copy.version, "the version", malformed);
  need.plural = take_dependency_text(copy.plural, "the type", malformed);
  need.ns = take_dependency_text(copy.namespace_name, "the namespace", malformed);
  need.object_name = take_dependency_text(copy.object_name, "the name of the object", malformed);
  need.label_selector = take_dependency_text(copy.label_selector, "the label selector", malformed);
  need.kind = take_dependency_text(copy.kind, "the kind", malformed);
  need.owner = take_dependency_text(copy.owner, "the owner", malformed);
  if (copy.asks_availability != 0) need.awaited = take_dependency_text(copy.value, "the value", malformed);
  if (copy.field_count > 0 && copy.fields == nullptr) return fail("gives a need whose fields are a null pointer");
  if (copy.field_count > max_entries) {
    malformed = fmt::format("more than {} fields are asked for", max_entries);
  } else {
    for (std::size_t i = 0; i < copy.field_count; ++i)
      need.fields.push_back(take_dependency_text(copy.fields[i], "the path of a field", malformed));
  }
  need.malformed = malformed ? malformed : find_dependency_problem(need);
  plan_.dependencies.push_back(std::move(need));
}

void Sink::look_again_at(std::int64_t time) {
  if (time <= 0) return fail("wants to look again at the time " + std::to_string(time));
  // Later times are of no use, and could overflow in the host's arithmetic.
  const auto bounded = std::min(time, observation_->now + max_delay);
  plan_.look_again_at = plan_.look_again_at ? std::min(*plan_.look_again_at, bounded) : bounded;
}

void Sink::event(konductor_event_type type, konductor_str reason, konductor_str message) {
  if (plan_.events.size() >= max_entries) return fail(fmt::format("gives more than {} events", max_entries));
  if (type != KONDUCTOR_EVENT_NORMAL && type != KONDUCTOR_EVENT_WARNING)
    fail("gives an event of the unknown type " + std::to_string(type));
  plan_.events.push_back({/*warning=*/type == KONDUCTOR_EVENT_WARNING,
                          take_reason(reason, /*required=*/true, "the reason of an event"),
                          take_message(message, "the message of an event")});
}

}  // namespace konductor::core
