#pragma once

#include "gate/types.hpp"

/// Paths to the keys of Secrets, ConfigMaps, labels and annotations.
namespace konductor::gate {

/// These maps hold only texts, so "{.data.tls.crt}" can only mean the key "tls.crt". Rewrites such paths of the
/// condition, which would match nothing.
void join_dotted_keys(Condition& condition);

/// The host shows only which keys of a Secret are filled. Gives a condition that compares a value its `error`, and
/// takes that value out of its text.
void refuse_secret_values(Condition& condition);

}  // namespace konductor::gate
