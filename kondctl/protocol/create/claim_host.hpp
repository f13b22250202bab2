#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

/// Detects that a claim without a Pod is in use on another host. On one host, two processes of a holder exclude each
/// other by a local lock. That does not work across hosts, so the claim names the host that created it.
namespace konductor::kondctl {

/// Its value is "HOSTNAME/BOOT_ID/NETWORK_NAMESPACE". Host names alone repeat: each cluster has its db-0.
inline constexpr const char* host_annotation = "sync.konductor.io/host";

/// Returns whether a host other than request.host may have created the claim. Claims from before 0.4.0 name no host.
[[nodiscard]] bool is_of_other_host(const nlohmann::json& claim, const ClaimRequest& request);
/// Returns whether this process must not adopt the claim of its own holder, because another host may be using it.
[[nodiscard]] bool is_used_on_other_host(const nlohmann::json& claim, const ClaimRequest& request);
[[nodiscard]] std::string describe_other_host(const nlohmann::json& claim, const ClaimRequest& request);

}  // namespace konductor::kondctl
