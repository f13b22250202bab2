#pragma once

#include <konductor/facts.hpp>

namespace konductor::gate {

/// States the facts of a Gate: it is available when it is open, and each condition is a dependency.
plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts);

}  // namespace konductor::gate
