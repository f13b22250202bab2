#pragma once

#include <konductor/decide.hpp>
#include <konductor/facts.hpp>

#include <cstddef>

namespace konductor::once {

inline constexpr std::size_t key_field = 0;  // the index of spec.key among the declared claim fields

/// Grants up to spec.parallel claims at a time, each with a different key. Records the success that a holder reports,
/// and then ends that holder. A waiting claim whose key has already succeeded is satisfied without a grant.
plugin::Answer decide(const plugin::Input& input, const plugin::Sink& sink);

/// States the facts of a Once: it is available when the awaited key has succeeded.
plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts);

}  // namespace konductor::once
