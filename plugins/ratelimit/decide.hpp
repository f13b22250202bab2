#pragma once

#include <konductor/decide.hpp>
#include <konductor/facts.hpp>

namespace konductor::ratelimit {

/// A token bucket that serves claims strictly in their order. In any span of time it grants at most burst + limit *
/// span / per. The state changes only with grants, and the host stores both in one write, so a crash adds no grant.
/// With perKey each key has such a bucket too, and a claim that waits for its key blocks only that key.
/// A charge uses units without waiting for them. Grants and charges together exceed that bound by at most maxDebt.
plugin::Answer decide(const plugin::Input& input, const plugin::Sink& sink);

/// A RateLimit is available when enough units are left. Each claim waits until the rate has served it and all before
/// it.
plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts);

}  // namespace konductor::ratelimit
