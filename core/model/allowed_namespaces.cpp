#include "core/model/allowed_namespaces.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::core {

bool AllowedNamespaces::includes(const kube::Labels* labels) const {
  if (from == From::all) return true;
  return from == From::selector && labels != nullptr && selector.matches(*labels);
}

AllowedNamespaces parse_allowed_namespaces(const nlohmann::json& primitive) {
  const auto& from = kube::text_at(primitive, "spec.allowedNamespaces.from");
  if (from == "All") return {AllowedNamespaces::From::all, {}};
  const auto* selector = kube::find_path(primitive, "spec.allowedNamespaces.selector");
  if (from != "Selector" || selector == nullptr) return {};
  auto parsed = kube::parse_label_selector(*selector);
  if (!parsed) return {};
  return {AllowedNamespaces::From::selector, std::move(*parsed)};
}

}  // namespace konductor::core
