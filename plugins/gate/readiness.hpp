#pragma once

#include "gate/object.hpp"

#include <string_view>

namespace konductor::gate {

/// The fields that judge_readiness() reads, beside conditions, generations and the time of deletion.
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

/// Returns whether `check` asks this object for its readiness. For a built-in or well-known type, a condition or
/// phase Ready means that too. So do Succeeded, Completed and Complete for a run.
[[nodiscard]] bool means_readiness(const Check& check, const Object& object);

/// Judges an object by the row of its type, or by the rules of kstatus (sigs.k8s.io/cli-utils). The manual lists
/// where this is stricter. Jobs, Services and Konductor's kinds have rules of their own. The `why` follows the name of
/// the object.
Finding judge_readiness(const Object& object);

}  // namespace konductor::gate
