#pragma once

#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace konductor::kube {

struct OwnerReference {
  std::string api_version;
  std::string kind;
  std::string name;
  std::string uid;
  bool controller = false;
  bool operator==(const OwnerReference&) const = default;
};

/// The part of an object's metadata that Konductor reads.
struct ObjectMeta {
  std::string name;
  std::string ns;  // empty: cluster-scoped
  std::string uid;
  std::string resource_version;
  std::int64_t generation = 0;
  WallTime creation{};    // whole seconds; the epoch if absent
  bool deleting = false;  // has a deletionTimestamp
  std::map<std::string, std::string, std::less<>> labels;
  std::vector<OwnerReference> owner_references;

  [[nodiscard]] NamespacedName key() const { return {ns, name}; }
};

/// Reads `metadata` of a whole object. The error is Errc::protocol_violation if the name is missing, or if a field has
/// the wrong type; it names the field. Fields that are absent or null keep their defaults.
Result<ObjectMeta> parse_meta(const nlohmann::json& object);

}  // namespace konductor::kube
