#pragma once

#include "gate/object.hpp"

#include <konductor/decide.hpp>

#include <optional>

/// Judges the states of Jobs and of Konductor's kinds. The `why` of a finding follows the name of the object.
namespace konductor::gate {

/// Each primitive that grants claims has this field.
inline constexpr std::string_view ledger_path = "status.ledger.lastToken";

/// `wanted` is Complete, Failed, Finished or Exists. A final result has the UID of the Job.
Finding judge_job(std::string_view wanted, const Object& job);

/// Judges a Semaphore, Lease, Barrier or Gate. A Barrier and a Gate must be open.
Finding judge_primitive(const Condition& wanted, const Object& object, const plugin::Input& input);

/// Returns the answer of the object's own kind. Returns nothing if it has none, or if the check names one of its
/// phases.
std::optional<Finding> judge_by_kind(const Check& check, const Object& object);

/// Makes a guess of the finding for a primitive whose kind states no facts. If its plugin is missing, the wait goes on.
void doubt_without_kind(const Check& check, const Object& object, bool is_stored, Finding& finding);

}  // namespace konductor::gate
