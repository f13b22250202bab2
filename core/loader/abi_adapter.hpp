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

/// Times a plugin call. Pass the thread's CPU time: a stopped or starved process is not the plugin's fault.
using MonoClock = std::function<kube::MonoTime()>;

/// After a decision that takes longer, the operator quarantines the primitive: it stops deciding on it.
inline constexpr kube::Duration decide_limit = std::chrono::seconds{1};

/// Wraps a plugin's C function `decide`. The wrapper converts the Observation to the ABI's structs, collects the
/// plugin's output in a Plan, and checks that output. Its errors are:
///  - Errc::plugin_incompatible: a breach of the ABI's contract, such as two verdicts on one claim;
///  - Errc::timeout: the call took more than decide_limit;
///  - Errc::invalid: the plugin returned non-zero, because it does not understand the spec or the state.
///
/// `subject` starts every error message: "plugin widgets: kind Widget". Copies of the wrapper share their buffers, so
/// use them on one thread only, and do not nest calls.
///
/// An exception that leaves `decide`, or a sink that runs out of memory, terminates the process. Both are noexcept,
/// because unwinding through another compiler's code is not safe.
std::function<Result<Plan>(const Observation&)> adapt_decide(konductor_decide decide, const KindDeclaration& kind,
                                                             std::string subject, MonoClock clock);

/// The return code and the CPU time of one call of a plugin's `decide`.
struct DecideReturn {
  std::int32_t code = 0;
  kube::Duration took{};
};

/// Calls a plugin's `decide`, in this process or in a child. An Error becomes the result of the decision.
using DecideCall = std::function<Result<DecideReturn>(const konductor_input&, const konductor_sink&)>;

/// Like adapt_decide(), for any DecideCall.
std::function<Result<Plan>(const Observation&)> adapt_call(DecideCall call, const KindDeclaration& kind,
                                                           std::string subject);

/// Calls a plugin's `describe`, in this process or in a child. Returns the result of collect_facts().
using DescribeCall = std::function<Result<Facts>(const konductor_question&)>;

/// Wraps a plugin's `describe`. `subject` starts every error message.
std::function<Result<Facts>(const FactsInput&)> adapt_describe(DescribeCall call, const KindDeclaration& kind,
                                                               std::string subject);

/// Returns the start of an error message: "plugin widgets: kind Widget: a decision on team/one".
std::string decision_name(const std::string& subject, const konductor_input& input);
/// Returns the Error for a decision that took more than decide_limit. Its message follows decision_name().
Error too_slow(kube::Duration took);

}  // namespace konductor::core
