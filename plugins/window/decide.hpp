#pragma once

#include <konductor/decide.hpp>
#include <konductor/facts.hpp>

namespace konductor::window {

/// Grants every waiting claim while the Window is open. Its state remembers a closing override, so that a
/// temporary opening does not end that freeze.
plugin::Answer decide(const plugin::Input& input, const plugin::Sink& sink);

/// States the facts of a Window: it is available while it is open, and its waiting claims wait until it opens.
plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts);

}  // namespace konductor::window
