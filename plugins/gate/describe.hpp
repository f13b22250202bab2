#pragma once

#include <konductor/facts.hpp>

namespace konductor::gate {

/// Describes a Gate for kondctl and for other Gates: it is available when open, and each condition is a dependency.
plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts);

}  // namespace konductor::gate
