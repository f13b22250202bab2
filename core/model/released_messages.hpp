#pragma once

#include <string_view>

/// Released clients compare these strings, so they never change. New code uses a claim's reason or an ErrorCause.
namespace konductor::core {

/// The message of a waiting claim if its plugin has nothing more specific. Official plugins use the same bytes. kondctl
/// and the Go SDK print the holders instead of it. They compare the message, because its reason is not unique.
inline constexpr const char* default_wait_message = "its turn has not come";

/// In the annotation that says why a Pod waits, the names of scheduling gates follow this text. `kondctl why` parses
/// them, and the primitive's name at the start of a waiting message, because the controllers record neither elsewhere.
inline constexpr std::string_view blocking_gates_lead = "another controller must first remove the scheduling gate ";

}  // namespace konductor::core
