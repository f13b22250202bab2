#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

#include <konductor/plugin.h>

#include <cstdint>
#include <functional>
#include <string>

namespace konductor::core {

/// Injected: measures how long a decide takes. Processor time of the thread is right: a process that is stopped, or
/// does not get the processor, is no fault of a plugin.
using MonoClock = std::function<kube::MonoTime()>;

/// A decide that takes longer quarantines its primitive.
inline constexpr kube::Duration decide_limit = std::chrono::seconds{1};

/// The C++ face of a plugin's `decide`. It hands the observation over in the structs of the ABI, collects what the
/// plugin says, and checks it against the contract:
///  - a breach (an index out of range, a second verdict on one claim, state that is not JSON, ...) is
///    Errc::plugin_incompatible with a sentence that names plugin, kind and breach;
///  - more than decide_limit is Errc::timeout;
///  - a non-zero return is Errc::invalid: the plugin does not understand the spec or the state.
///
/// `kind` supplies mode and claim fields; `who` starts every reason: "plugin widgets: kind Widget". Copies of the
/// result share their buffers: one thread only, and no decide inside a decide.
///
/// Rationale: a C++ exception that leaves decide, or a sink function that runs out of memory, terminates the process:
/// both are noexcept, and no state of a foreign compiler's unwinding can be trusted.
std::function<Result<Plan>(const Observation&)> adapt_decide(konductor_decide decide, const KindDeclaration& kind,
                                                             std::string who, MonoClock clock);

/// How a plugin's `decide` has returned.
struct Returned {
  std::int32_t code = 0;
  kube::Duration took{};  // processor time
};

/// Has a plugin decide, in this process or in another. Its Error is the result of the decision.
using DecideCall = std::function<Result<Returned>(const konductor_input&, const konductor_sink&)>;

/// Like adapt_decide(), with the same checks.
std::function<Result<Plan>(const Observation&)> adapt_call(DecideCall call, const KindDeclaration& kind,
                                                           std::string who);

/// Has a plugin state its facts, in this process or in another. Its result is that of collect_facts().
using DescribeCall = std::function<Result<Facts>(const konductor_question&)>;

/// The C++ face of a plugin's `describe`. `who` starts the text of every Error.
std::function<Result<Facts>(const FactsInput&)> adapt_describe(DescribeCall call, const KindDeclaration& kind,
                                                               std::string who);

/// Returns the subject of a reason: "plugin widgets: kind Widget: a decision on team/one".
std::string decision_name(const std::string& who, const konductor_input& input);
/// Returns the Error for a decision that took more than decide_limit. Its text continues decision_name().
Error too_slow(kube::Duration took);

}  // namespace konductor::core
