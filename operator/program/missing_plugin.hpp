#pragma once

#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

/// Decides what the operator says on objects of kinds for which it has no plugin, for example because it was removed.
namespace konductor::engine {

/// Reason of the condition Ready while the operator has no plugin for the kind.
inline constexpr const char* no_plugin = "NoPlugin";

/// A type of objects for which the operator has no plugin.
struct UnservedType {
  std::string kind;
  std::string plural;
  std::string group = core::api_group;
  /// Returns "widgets.example.com", the name of its CRD.
  [[nodiscard]] std::string name() const { return plural + "." + group; }
  [[nodiscard]] kube::Resource resource() const { return {group, core::api_version, plural}; }
};

/// Returns by API group the plurals in the answer to list_our_crds() whose CRDs are not named in `served`. Konductor's
/// own group is left out.
std::map<std::string, std::set<std::string>> unserved_elsewhere(const nlohmann::json& crds,
                                                                const std::set<std::string>& served);
/// Requests the list of all types in an API group. Every authenticated user may read it.
kube::Request list_types(const std::string& group);
/// Returns the types in the answer to list_types() that have a status, and whose CRDs are not named in `served`.
std::vector<UnservedType> types_without_plugin(const nlohmann::json& types, const std::string& group,
                                               const std::set<std::string>& served);
/// Returns the primitives in a page of a list. Claims are left out: what they hold, they keep.
std::vector<core::Primitive> primitives_in(const nlohmann::json& page);

/// The next step for the objects of a kind without plugin. Another installation may have the plugin. So the operator
/// first asks: it resets `status.observedGeneration` of one object, which an operator that serves the kind sets again
/// at once.
struct NoPluginStep {
  enum class Action {
    ask,   // send ask_who_serves() for the first object that accepts it; decide again after some seconds
    say,   // send say_no_plugin() for all objects
    leave  // another operator serves this kind
  };
  Action action = Action::say;
  std::vector<const core::Primitive*> objects;  // those that do not say yet that there is no plugin
};

/// `asked` is the UID of the object by which the operator has asked; empty: it has not asked. The result points into
/// `objects`.
NoPluginStep no_plugin_step(std::span<const core::Primitive> objects, const std::string& asked);

kube::Request ask_who_serves(const UnservedType& type, const core::Primitive& object);
kube::Request say_no_plugin(const UnservedType& type, const core::Primitive& object, kube::WallTime server_now);

}  // namespace konductor::engine
