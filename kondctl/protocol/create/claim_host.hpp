#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

/// Finds out where a claim without a Pod is used. Two processes of one holder notice each other by the claim's socket
/// (ClaimLock), but only on one host. So such a claim names the host that created it.
namespace konductor::kondctl {

/// Its value is "HOSTNAME/BOOT_ID/NETWORK_NAMESPACE". Host names alone repeat: each cluster has its db-0.
inline constexpr const char* host_annotation = "sync.konductor.io/host";

/// Returns whether another host than the wish's may have created the claim. Claims of releases before 0.4.0 name none,
/// so any host may have.
[[nodiscard]] bool is_of_other_host(const nlohmann::json& claim, const ClaimRequest& request);
/// Returns whether the wish has to leave this claim of its holder alone, because it may be in use on another host.
[[nodiscard]] bool is_used_on_other_host(const nlohmann::json& claim, const ClaimRequest& request);
/// Returns the sentence for people about such a claim.
[[nodiscard]] std::string used_on_other_host(const nlohmann::json& claim, const ClaimRequest& request);

}  // namespace konductor::kondctl
