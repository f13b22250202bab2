#include "kondctl/edits/value_reset.hpp"

#include "core/model/primitive.hpp"
#include "core/model/readiness.hpp"
#include "kondctl/edits/field_schema.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <limits>
#include <memory>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

constexpr std::string_view in_element = "[].";

/// Returns whether the plugin has applied the current spec. The operator also writes status.observedGeneration without
/// a decision, so the condition Ready must agree.
bool is_applied(const json& primitive, const core::KindDeclaration& kind) {
  const auto generation = kube::integer_at(primitive, "metadata.generation");
  if (!generation || kube::integer_at(primitive, "status.observedGeneration") != generation) return false;
  // status.notReady normally says why the plugin cannot decide. If its value is the name of a condition, it is only a
  // warning about a holder.
  const std::string& not_ready = kube::text_at(primitive, std::string("status.") + core::not_ready_field);
  const bool cannot_decide = !not_ready.empty() && kube::condition_of(primitive, not_ready) == nullptr;
  if (cannot_decide && !kind.own_not_ready) return false;
  const json* ready = kube::condition_of(primitive, "Ready");
  if (ready == nullptr) return true;
  return kube::text_at(*ready, "status") == "True" && kube::integer_at(*ready, "observedGeneration") == generation;
}

}  // namespace

const core::FlagDeclaration* reset_flag(const core::CommandDeclaration& command) {
  const bool is_list_reset = command.action == core::Action::reset && !command.flags.empty() &&
                             command.flags.front().path.contains(in_element);
  return is_list_reset ? &command.flags.front() : nullptr;
}

ValueReset::ValueReset(const core::KindDeclaration& kind, const core::CommandDeclaration& command,
                       std::span<const core::FixedValue> fields)
    : kind_(kind) {
  const core::FlagDeclaration* flag = reset_flag(command);
  if (flag == nullptr) return;
  flag_ = flag->name;
  list_path_ = flag->path.substr(0, flag->path.find(in_element));
  value_field_ = flag->path.substr(list_path_.size() + in_element.size());
  const json schema = json::parse(kind.spec_schema, nullptr, /*allow_exceptions=*/false);
  const json* list = field_schema(schema, list_path_);
  const auto max_items = list == nullptr ? std::nullopt : kube::integer_at(*list, "maxItems");
  max_items_ = max_items ? static_cast<std::size_t>(*max_items) : std::numeric_limits<std::size_t>::max();
  for (const core::FixedValue& field : fields) {
    if (field.path != flag->path) continue;
    const json value = json::parse(field.json, nullptr, /*allow_exceptions=*/false);
    const std::string& text = kube::text_at(value, "");
    if (!std::ranges::contains(values_, text)) values_.push_back(text);
  }
}

std::optional<std::string> ValueReset::find_count_problem() const {
  if (values_.size() <= max_items_) return std::nullopt;
  return fmt::format("--{} has {} values, and {} takes at most {}: split them over several commands", flag_,
                     values_.size(), list_path_, max_items_);
}

Result<std::optional<std::string>> ValueReset::find_refusal(const json& primitive, kube::WallTime now) const {
  using Answer = core::Availability::Answer;
  if (!kind_.facts.describe) return std::nullopt;
  const auto stored = core::parse_primitive(std::make_shared<const json>(primitive));
  if (!stored) return std::unexpected(stored.error());
  const json* shown = kube::find_field(primitive, "status");
  const std::string status =
      shown == nullptr ? "{}" : shown->dump(/*indent=*/-1, ' ', /*ensure_ascii=*/false, json::error_handler_t::replace);
  for (const std::string& value : values_) {
    const auto facts = kind_.facts.describe({core::observation_of(*stored, now), /*has_claims=*/false, status, value});
    if (!facts) return std::unexpected(facts.error());
    const core::Availability& availability = facts->availability;
    // Only a value that is available has something to reset. If the plugin states no answer, the reset is allowed.
    if (availability.answer == Answer::available || availability.answer == Answer::not_stated) continue;
    return availability.message.empty() ? value + " is not available" : availability.message;
  }
  return std::nullopt;
}

std::optional<std::string> ValueReset::find_capacity_problem(const json& primitive) const {
  const std::size_t unapplied = is_applied(primitive, kind_) ? 0 : list_of(primitive).size();
  if (unapplied + values_.size() <= max_items_) return std::nullopt;
  return fmt::format("{} has {} of at most {} elements, and the operator has not carried them out", list_path_,
                     unapplied, max_items_);
}

std::string ValueReset::since(const json& primitive, kube::WallTime now) const {
  for (const json& entry : list_of(primitive))
    if (const auto time = kube::parse_rfc3339(kube::text_at(entry, kind_.since_field)))
      now = std::max(now, *time + kube::Duration{1});  // one microsecond later
  return kube::to_rfc3339_micro(now);
}

json ValueReset::patch(const json& primitive, const std::string& since) const {
  json list = is_applied(primitive, kind_) ? json::array() : list_of(primitive);
  for (const std::string& value : values_)
    list.push_back(json::object({{value_field_, value}, {kind_.since_field, since}}));
  json change;
  change["metadata"]["resourceVersion"] = kube::text_at(primitive, "metadata.resourceVersion");
  kube::set_path(change, list_path_, list);
  return change;
}

bool ValueReset::is_stored(const json& primitive, const std::string& since) const {
  const json list = list_of(primitive);
  return std::ranges::all_of(values_, [&](const std::string& value) {
    return std::ranges::any_of(list, [&](const json& entry) {
      return kube::text_at(entry, value_field_) == value && kube::text_at(entry, kind_.since_field) == since;
    });
  });
}

json ValueReset::list_of(const json& primitive) const {
  const json* list = kube::find_path(primitive, list_path_);
  return list != nullptr && list->is_array() ? *list : json::array();
}

}  // namespace konductor::kondctl
