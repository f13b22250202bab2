#pragma once

#include "kube/values/resource.hpp"

#include <cstdint>
#include <string>

namespace konductor::kondctl {

/// The input of a claim's name. Equal keys give the same name, so a restarted process finds its claim again.
struct ClaimKey {
  std::string holder;  // UID of the Pod; outside of Pods --holder, or else user@host
  kube::NamespacedName primitive;
  std::string slot;           // separates claims of one holder; outside of Pods random, unless --holder is given
  std::string identity = {};  // the value of the kind's identity_field, such as a key; may be empty
};

/// Returns the claim's name, which is a valid DNS label for every key. It consists of the primitive's name, shortened
/// if necessary, and 80 bits of a hash of the whole key.
[[nodiscard]] std::string claim_name(const ClaimKey& key);
/// Returns the prefix that claim_name() gives to all claims of this primitive.
[[nodiscard]] std::string claim_name_prefix(const std::string& primitive);

/// Returns "NAME.POD_UID", the fallback if another owner's claim has the usual name, or "" if that name is invalid.
[[nodiscard]] std::string reserved_claim_name(const std::string& name, const std::string& pod_uid);

[[nodiscard]] std::string random_slot(std::uint64_t random);

}  // namespace konductor::kondctl
