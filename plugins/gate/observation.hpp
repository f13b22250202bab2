#pragma once

#include "gate/types.hpp"

#include <konductor/decide.hpp>

#include <optional>
#include <string>
#include <vector>

/// A plugin does no I/O. To see an object it gives the host a `konductor_need` with an id. The host then watches the
/// object, and passes the requested fields to later decisions as `konductor_observed` entries with that id.
namespace konductor::gate {

/// Names a condition's request to observe objects. The generation keeps out the objects of a previous spec.
[[nodiscard]] std::string need_id(const State& state, std::size_t index);

/// Requests only the fields that the condition reads, because each change of a requested field causes a decision.
void request_observation(const Condition& condition, const std::string& id, const plugin::Input& input,
                         const plugin::Sink& sink);

/// Returns the entries for the need `id`. There are none until a previous decision has requested them.
[[nodiscard]] std::vector<const konductor_observed*> observed_entries(const std::string& id,
                                                                      const plugin::Input& input);

/// Returns a finding if the host can show neither the object nor its absence, for example without permission.
[[nodiscard]] std::optional<Finding> find_observation_problem(const konductor_observed& entry);

}  // namespace konductor::gate
