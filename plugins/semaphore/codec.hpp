#pragma once

#include "semaphore/types.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace konductor::semaphore {

std::optional<Spec> parse_spec(std::string_view json);  // nothing if the spec is invalid

std::string_view to_string(Phase phase);

std::string to_json(const Status& status);

}  // namespace konductor::semaphore
