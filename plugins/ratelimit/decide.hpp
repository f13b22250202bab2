#pragma once

#include <konductor/decide.hpp>
#include <konductor/facts.hpp>

namespace konductor::ratelimit {

/// A token bucket that serves claims strictly in queue order. In any time span it grants at most burst + limit * span /
/// per. The state changes only with grants, and the host stores both in one write, so a crash adds no grant. With
/// perKey each key also has a bucket, and a claim that waits for its key blocks only that key. A charge books spent
/// units without waiting. Grants and charges together exceed the bound by at most maxDebt. The units of a schedule
/// count for the bound when they are due.
plugin::Answer decide(const plugin::Input& input, const plugin::Sink& sink);

/// States the facts of a RateLimit: it is available when enough units are left. Estimates when each claim is served.
plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts);

}  // namespace konductor::ratelimit
