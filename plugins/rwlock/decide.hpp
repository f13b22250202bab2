#pragma once

#include <konductor/decide.hpp>
#include <konductor/facts.hpp>

#include <cstddef>

namespace konductor::rwlock {

inline constexpr std::size_t mode_field = 0;  // the index of spec.mode among the declared claim fields

/// Grants any number of readers, or one writer, strictly in their order. So a waiting writer stops later readers.
plugin::Answer decide(const plugin::Input& input, const plugin::Sink& sink);

/// States the facts of an RWLock: it is available when it has no holder. A reader waits behind the last earlier writer.
plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts);

}  // namespace konductor::rwlock
