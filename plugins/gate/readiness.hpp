#pragma once

#include "gate/object.hpp"

#include <string_view>

namespace konductor::gate {

/// The fields that evaluate_readiness() reads, in addition to conditions, generations and deletionTimestamp.
inline constexpr std::string_view readiness_fields[] = {"spec.replicas",
                                                        "spec.progressDeadlineSeconds",
                                                        "spec.updateStrategy.type",
                                                        "spec.updateStrategy.rollingUpdate.partition",
                                                        "status.replicas",
                                                        "status.updatedReplicas",
                                                        "status.readyReplicas",
                                                        "status.availableReplicas",
                                                        "status.currentReplicas",
                                                        "status.fullyLabeledReplicas",
                                                        "status.currentRevision",
                                                        "status.updateRevision",
                                                        "status.desiredNumberScheduled",
                                                        "status.currentNumberScheduled",
                                                        "status.updatedNumberScheduled",
                                                        "status.numberAvailable",
                                                        "status.numberReady"};

/// The fields in which controllers usually put the state of a custom resource.
inline constexpr std::string_view state_fields[] = {"status.phase",
                                                    "status.state",
                                                    "status.status",
                                                    "status.state.phase",
                                                    "status.jobStatus",
                                                    "status.jobStatus.state",
                                                    "status.applicationState.state",
                                                    "status.health.status"};

/// Returns whether `check` means readiness for this object. For a built-in or well-known type, a condition or phase
/// Ready does. For a type that runs to completion, so do Succeeded, Completed and Complete.
[[nodiscard]] bool means_readiness(const Check& check, const Object& object);

/// Evaluates readiness by the TypeRow of the object's type, or else by the rules of kstatus (sigs.k8s.io/cli-utils).
/// The manual lists where this is stricter. Jobs, Services and Konductor's kinds have their own rules.
Finding evaluate_readiness(const Object& object);

}  // namespace konductor::gate
