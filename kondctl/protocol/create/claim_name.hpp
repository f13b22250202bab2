#pragma once

#include "kube/values/resource.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace konductor::kondctl {

/// The holder and the purpose of a claim. Equal keys give the same claim, also after a crash.
struct ClaimKey {
  std::string holder;  // UID of the Pod; outside of Pods --holder, or else user@host
  kube::NamespacedName primitive;
  std::string slot;           // separates claims of one holder; outside of Pods random, unless --holder is given
  std::string identity = {};  // the value of the kind's identity_field; empty: none
};

/// Returns the claim's name, which is a valid DNS label for every key. It consists of the primitive's name, shortened
/// if necessary, and 80 bits of a hash of the whole key.
[[nodiscard]] std::string claim_name(const ClaimKey& key);
/// Returns how claim_name() begins for all claims of this primitive.
[[nodiscard]] std::string claim_name_prefix(const std::string& primitive);

/// Returns the name that a claim takes if another's claim has its usual name: "NAME.UID", with the UID of its Pod.
/// Returns an empty text if that is no valid name of an object.
[[nodiscard]] std::string reserved_claim_name(const std::string& name, const std::string& pod_uid);

/// Returns a random number as a slot of 16 hexadecimal digits.
[[nodiscard]] std::string random_slot(std::uint64_t random);

}  // namespace konductor::kondctl
