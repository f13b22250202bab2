#pragma once

#include "gate/decide.hpp"
#include "gate/types.hpp"

#include <konductor/json.hpp>
#include <konductor/plugin.h>

#include <optional>
#include <vector>

namespace konductor::gate {

/// Never fails. Spec::error reports an invalid spec, and Condition::error an invalid condition.
Spec parse_spec(std::string_view json);

std::optional<State> parse_state(std::string_view json);  // nothing if to_json() could not have written this

std::string to_json(const State& state);
std::string status_json(const Spec& spec, const Decision& decision);

/// An entry of status.results.
struct StoredResult {
  konductor_progress progress = KONDUCTOR_NOT_JUDGED;
  std::string object = {};   // the name of the object that `message` is about; may be empty for a selection
  std::string message = {};  // without a subject that ends in a colon, such as "Job load: "
};

/// Returns one result for each condition. A condition that the status lacks is not judged.
std::vector<StoredResult> parse_results(const Spec& spec, const plugin::JsonObject& status);

}  // namespace konductor::gate
