#pragma once

#include <konductor/decide.hpp>
#include <konductor/facts.hpp>

#include <cstddef>

namespace konductor::once {

inline constexpr std::size_t key_field = 0;  // the number of spec.key among the claim fields

/// Grants up to `parallel` claims at a time, each of another key. Records the success that a holder reports, and then
/// ends that holder. A waiting claim whose key has a recorded success is satisfied without a grant.
plugin::Answer decide(const plugin::Input& input, const plugin::Sink& sink);

/// A Once is available when the key that somebody waits for has succeeded.
plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts);

}  // namespace konductor::once
