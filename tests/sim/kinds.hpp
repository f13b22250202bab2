#pragma once

#include "tests/sim/gathering.hpp"
#include "tests/sim/kind_under_test.hpp"
#include "tests/sim/rounds.hpp"

#include <konductor/plugin.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::sim {

/// Returns the plugin's first kind, as the host declares it. Aborts if the host refuses the plugin.
core::KindDeclaration declared(const konductor_plugin& plugin);

/// The kinds that simulation runs, each through the vtable of its plugin.
KindUnderTest semaphore_kind();
/// The same, with priorityAging and maxPriority.
KindUnderTest aging_semaphore_kind();
/// The same, with a limit for each of three keys. `when_busy` is a value of spec.perKey.whenBusy.
KindUnderTest keyed_semaphore_kind(const std::string& when_busy);
/// The same, with holders that fail. `limit` is spec.pauseAfterFailures.
KindUnderTest failing_semaphore_kind(std::int64_t limit);
KindUnderTest rwlock_kind();
KindUnderTest once_kind();
KindUnderTest pool_kind();
KindUnderTest rate_limit_kind();
/// The same, with a rate that is fast enough for schedules, which half of the claims request.
KindUnderTest scheduling_rate_limit_kind();
/// A test plugin for one writer or a limited number of readers.
KindUnderTest bookshelf_kind();
/// One holder at a time, which is asked back for a claim of a higher priority.
KindUnderTest lease_kind();
KindUnderTest token_bucket_kind();
/// One that counts.
CountingKind meeting_kind();
/// One that counts in rounds, and the worlds in which it is run.
RoundsKind barrier_kind();
std::vector<RoundsScenario> round_scenarios();

/// Returns a kind by the name that `sim_soak --kind` takes.
std::optional<KindUnderTest> kind_named(std::string_view name);

}  // namespace konductor::sim
