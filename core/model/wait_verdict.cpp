#include "core/model/wait_verdict.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

namespace konductor::core {

namespace {

using nlohmann::json;

std::string condition_message(const json& primitive, const std::string& condition) {
  const json* found = condition.empty() ? nullptr : kube::condition_of(primitive, condition);
  if (found == nullptr) return {};
  const std::string& message = kube::text_at(*found, "message");
  return message.empty() ? kube::text_at(*found, "reason") : message;
}

}  // namespace

WaitVerdict wait_verdict(const json& primitive, const WaitDeclaration& wait, Round round) {
  using Kind = WaitVerdict::Kind;
  if (has_stale_phase(primitive, wait)) return {Kind::waiting, "no operator has seen its last change yet"};
  const std::string& phase = kube::text_at(primitive, "status.phase");
  const std::string open_message = condition_message(primitive, wait.open_phase);
  if (round) {
    const auto served_round = kube::integer_at(primitive, "status." + wait.served_round_field);
    if (served_round.value_or(0) >= *round) return {Kind::served, {}};
  } else if (!phase.empty() && phase == wait.open_phase) {
    return {Kind::served, open_message};
  }
  if (!phase.empty() && phase == wait.failed_phase)
    return {Kind::failed, condition_message(primitive, wait.failed_phase)};
  return {Kind::waiting, open_message};
}

bool has_stale_phase(const json& primitive, const WaitDeclaration& wait) {
  if (!wait.follows_spec || kube::text_at(primitive, "status.phase").empty()) return false;
  const auto generation = kube::integer_at(primitive, "metadata.generation");
  const auto seen = kube::integer_at(primitive, "status.observedGeneration");
  // The observed generation can also be the higher one, because a restored object begins with generation 1 again.
  return generation && seen && *seen != *generation;
}

bool has_rounds(const json& primitive, const WaitDeclaration& wait) {
  return !wait.rounds_field.empty() && kube::boolean_at(primitive, "spec." + wait.rounds_field).value_or(false);
}

bool has_status(const json& primitive) {
  const json* status = kube::find_path(primitive, "status");
  const bool is_default = kube::integer_at(primitive, "status.observedGeneration") == -1;  // the CRD's default value
  return status != nullptr && status->is_object() && !status->empty() && !is_default;
}

}  // namespace konductor::core
