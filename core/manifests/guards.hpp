#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace konductor::core {

/// The admission policy that lets only the Pod that a claim names create, change or delete the claim.
inline constexpr const char* claims_policy = "konductor-claims";

/// Says whether the guards refuse a request or only warn. The level applies to each namespace without the guards_label.
enum class GuardLevel { refuse, warn };

std::string_view to_string(GuardLevel level) noexcept;

/// The label by which a namespace chooses its own level: a GuardLevel, or "off".
inline constexpr const char* guards_label = "sync.konductor.io/guards";

/// A verb on claims that lets a user act for any Pod. No API request uses this verb; only the guards check for it.
inline constexpr const char* act_for_others = "act-for-others";

/// If another client has taken the usual name of a Pod's claim, kondctl falls back to a *reserved* name, which only
/// that Pod may take. It ends with 20 digits of a hash, a dot and the Pod's UID, as this regular expression says. Other
/// names that end with a UUID are free, because a policy cannot find out whether that is the UID of a Pod.
inline constexpr const char* reserved_name = "[0-9a-f]{20}[.][0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$";

/// Returns admission policies and their bindings. Only the Pod or user that a claim names may change the claim, only a
/// Pod may take the names with its UID, and only the operator may write a status. They match all of sync.konductor.io,
/// so they also guard plugins that are added to it later.
std::vector<nlohmann::json> shared_guards(GuardLevel level);

/// Returns the same guards for a plugin of another API group, or else nothing. `kinds` are all kinds of one plugin.
std::vector<nlohmann::json> plugin_guards(std::span<const KindDeclaration> kinds, GuardLevel level);

/// Returns the policy that reserves `lifetime: UntilReleased` and the waiting_since_annotation for controllers, and its
/// binding. Every installation has it, and it refuses in all namespaces, whatever their GuardLevel.
std::vector<nlohmann::json> mandatory_guards();

/// Returns the policies on one plugin's claims that every installation has, and their bindings.
std::vector<nlohmann::json> plugin_policies(std::span<const KindDeclaration> kinds);

/// Returns the installed default level if `served` is the cluster's binding konductor-claims-refuse, or else nullopt.
std::optional<GuardLevel> level_shown_by(const nlohmann::json& served);

}  // namespace konductor::core
