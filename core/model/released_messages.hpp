#pragma once

#include <string_view>

/// Released clients compare these strings, so they never change. New code uses a claim's reason or an ErrorCause.
namespace konductor::core {

/// The message of a waiting claim if its plugin has nothing more specific. Official plugins repeat it to the byte.
/// kondctl and the Go SDK replace it by the holders. The reason cannot tell them when to: other messages share it.
inline constexpr const char* default_wait_message = "its turn has not come";

// kondctl 0.5 looks for these before it advises to unset POD_NAME.
inline constexpr const char* pod_gone_message = " has finished, or was deleted";  // follows the Pod's name
inline constexpr const char* names_pod_message = " names Pod ";                   // in a denial of the guard for claims

/// In a Pod's waiting annotation, the names of the gates follow this. `why` reads them there, and also the name of the
/// primitive with which a waiting message begins: no release of the controllers writes another record of them.
inline constexpr std::string_view blocking_gates_lead = "another controller must first remove the scheduling gate ";

}  // namespace konductor::core
