#include "core/model/closing.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

namespace konductor::core {

bool is_undecidable(const nlohmann::json& primitive) {
  const auto has = [&primitive](std::string_view type, std::string_view status) {
    const auto* condition = kube::condition_of(primitive, type);
    return condition != nullptr && kube::text_at(*condition, "status") == status;
  };
  return has("Ready", "False") && has("Stalled", "True");
}

Closing closing_of(const nlohmann::json& primitive, const KindDeclaration& kind) {
  const std::string& phase = kube::text_at(primitive, "status.phase");
  const bool is_deleted = !kube::text_at(primitive, "metadata.deletionTimestamp").empty();
  if (phase.empty() || is_deleted || is_undecidable(primitive)) return {};
  Closing closing{.is_closed = phase != kind.wait.open_phase, .until = {}};
  if (const auto until = kube::parse_rfc3339(kube::text_at(primitive, "status.until"))) closing.until = *until;
  return closing;
}

}  // namespace konductor::core
