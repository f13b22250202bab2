#pragma once

#include <konductor/claim.hpp>
#include <konductor/detail/test_objects.hpp>
#include <konductor/json.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// Part of konductor/testing.hpp: the claims that a test makes, and the decisions that it looks at.
namespace konductor::plugin::testing {

using Names = std::vector<std::string>;

/// A claim. Its members mean what those of konductor_claim do, and a test may change each.
struct TestClaim {
  std::string name;  // also its UID and its holder
  std::string namespace_name = "default";
  konductor_claim_state state = KONDUCTOR_WAITING;
  std::int64_t units = 1;
  std::int64_t priority = 0;
  bool no_wait = false;
  bool is_known = true;  // false: a holder whose object the host lacks, so decide sees none of its fields
  std::int64_t created = 0;
  std::int64_t granted_at = 0;
  std::int64_t token = 0;
  std::string outcome;
  std::string given;
  std::string reason;
  std::string participant;
  std::string successor;
  std::int64_t work_created = 0;
  std::int64_t work_sequence = 0;
  bool is_announced = false;
  bool is_overtaken = false;
  bool is_irrevocable = false;
  konductor_pod_state pod_state = KONDUCTOR_POD_NONE;
  std::map<std::string, std::pair<std::string, std::int64_t>> fields;  // by path: the text, or the number

  /// Sets a declared claim field by its path, such as "spec.mode".
  TestClaim& set(const std::string& path, std::string text) {
    fields[path].first = std::move(text);
    return *this;
  }
  /// Sets an integer, a boolean (0 or 1), or a duration in microseconds.
  TestClaim& set_number(const std::string& path, std::int64_t number) {
    fields[path].second = number;
    return *this;
  }
  [[nodiscard]] bool waits() const { return state == KONDUCTOR_WAITING; }
  [[nodiscard]] bool holds() const { return !waits() && state != KONDUCTOR_ENDED; }
};

struct Verdict {
  std::string claim;                // its name
  konductor_verdict_kind kind = 0;  // 0: the claim got no verdict
  std::string reason;
  std::string message;
  std::string given;
  std::int64_t grace = 0;
  std::int64_t retry_after = 0;
  std::int64_t remainder = 0;
  std::int64_t scheduled_units = 0;
  std::int64_t interval_nanoseconds = 0;
};

struct Condition {
  konductor_condition_status status = KONDUCTOR_UNKNOWN;
  std::string reason;
  std::string message;
};

/// The output of one call of decide.
struct Decision {
  bool is_understood = false;  // decide returned 0
  std::vector<Verdict> verdicts;
  std::optional<std::string> state;
  std::string status = "{}";
  std::map<std::string, Condition> conditions;  // by type
  std::vector<std::string> events;              // each as "Reason: message"
  std::optional<std::int64_t> look_again_at;
  std::vector<Need> needs;  // what it asks to observe

  /// The claims with a verdict of this kind or of `other`, in the order of the verdicts.
  [[nodiscard]] Names with(konductor_verdict_kind kind, konductor_verdict_kind other = 0) const {
    Names names;
    for (const Verdict& verdict : verdicts) {
      if (verdict.kind == kind || verdict.kind == other) names.push_back(verdict.claim);
    }
    return names;
  }
  [[nodiscard]] Names granted() const { return with(KONDUCTOR_GRANT, KONDUCTOR_GRANT_CONSUME); }
  [[nodiscard]] Verdict of(std::string_view claim) const {
    for (const Verdict& verdict : verdicts) {
      if (verdict.claim == claim) return verdict;
    }
    return {};
  }
  /// A member of the status: a string without its quotes, any other value as JSON. Empty if it is absent or null.
  [[nodiscard]] std::string shown(std::string_view member) const {
    const JsonObject object = JsonObject::parse(status).value_or(JsonObject());
    return object.string(member).value_or(std::string(object.raw(member)));
  }
};

namespace detail {

/// A TestClaim as a konductor_claim. It points into the TestClaim and into itself, so it cannot be copied or moved.
struct ShownClaim {
  ShownClaim(const konductor_kind& kind, const TestClaim& claim) : key(claim.namespace_name + '/' + claim.name) {
    fields.resize(kind.claim_field_count);
    const konductor_field* const end = kind.claim_fields + kind.claim_field_count;
    for (const auto& entry : claim.fields) {
      const auto* field =
          std::find_if(kind.claim_fields, end, [&](const auto& f) { return view(f.path) == entry.first; });
      if (field == end) throw std::out_of_range("the kind declares no claim field " + entry.first);
      if (!claim.is_known) continue;
      const auto& [string_value, number_value] = entry.second;
      const auto index = static_cast<std::size_t>(field - kind.claim_fields);
      fields[index] = {field->type, /*present=*/1, number_value, str(string_value)};
    }
    raw.struct_size = sizeof(raw);
    raw.state = claim.state;
    raw.uid = str(claim.name);
    raw.holder = str(claim.name);
    raw.key = str(key);
    raw.units = claim.units;
    raw.priority = claim.priority;
    raw.created = claim.is_known ? claim.created : 0;
    raw.token = claim.token;
    raw.no_wait = claim.no_wait ? 1 : 0;
    raw.pod_state = claim.pod_state;
    raw.completion_index = -1;
    raw.outcome = str(claim.outcome);
    raw.fields = fields.data();
    raw.field_count = fields.size();
    raw.participant = str(claim.participant);
    raw.work_created = claim.work_created;
    raw.work_sequence = claim.work_sequence;
    raw.is_announced = claim.is_announced ? 1 : 0;
    raw.is_overtaken = claim.is_overtaken ? 1 : 0;
    raw.is_irrevocable = claim.is_irrevocable ? 1 : 0;
    raw.granted_at = claim.granted_at;
    raw.successor = str(claim.successor);
    raw.given = str(claim.given);
    if (claim.waits()) raw.reason = str(claim.reason);
  }
  ShownClaim(const ShownClaim&) = delete;
  ShownClaim& operator=(const ShownClaim&) = delete;

  std::string key;
  std::vector<konductor_value> fields;
  konductor_claim raw{};
};

inline std::string name_at(const std::vector<const TestClaim*>& claims, std::size_t index) {
  return index < claims.size() ? claims[index]->name : "at the index " + std::to_string(index);
}

/// Writes the calls of a sink into a Decision.
struct Recorder {
  std::vector<const TestClaim*> claims;  // as in the input
  Decision decision;

  static Decision& of(void* context) { return static_cast<Recorder*>(context)->decision; }

  template <std::int64_t Verdict::* Amount>
  static void set_amount(void* context, std::int64_t amount) noexcept {
    if (auto& verdicts = of(context).verdicts; !verdicts.empty()) verdicts.back().*Amount = amount;
  }

  static void set_schedule(void* context, std::int64_t units, std::int64_t interval) noexcept {
    set_amount<&Verdict::scheduled_units>(context, units);
    set_amount<&Verdict::interval_nanoseconds>(context, interval);
  }

  konductor_sink sink() {
    konductor_sink made{};
    made.struct_size = sizeof(made);
    made.context = this;
    made.verdict = [](void* self, std::size_t index, const konductor_verdict* given) noexcept {
      const auto& all = static_cast<Recorder*>(self)->claims;
      of(self).verdicts.push_back({name_at(all, index), given->kind, text(given->reason), text(given->message),
                                   text(given->given), given->grace});
    };
    made.state = [](void* self, konductor_str json) noexcept { of(self).state = text(json); };
    made.status = [](void* self, konductor_str json) noexcept { of(self).status = text(json); };
    made.condition = [](void* self, konductor_str type, konductor_condition_status status, konductor_str reason,
                        konductor_str message) noexcept {
      of(self).conditions[text(type)] = {status, text(reason), text(message)};
    };
    made.need = [](void* self, const konductor_need* need) noexcept { of(self).needs.push_back(copy_of(*need)); };
    made.look_again_at = [](void* self, std::int64_t time) noexcept {
      of(self).look_again_at = std::min(time, of(self).look_again_at.value_or(time));
    };
    made.event = [](void* self, konductor_event_type /*type*/, konductor_str reason, konductor_str message) noexcept {
      of(self).events.push_back(text(reason) + ": " + text(message));
    };
    made.extension = [](void* /*self*/, konductor_str name) noexcept -> const void* {
      static constexpr konductor_amounts amounts = {set_amount<&Verdict::retry_after>, set_amount<&Verdict::remainder>};
      static constexpr konductor_schedules schedules = {set_schedule};
      if (view(name) == KONDUCTOR_SCHEDULES) return &schedules;
      return view(name) == KONDUCTOR_AMOUNTS ? &amounts : nullptr;
    };
    return made;
  }
};

}  // namespace detail
}  // namespace konductor::plugin::testing
