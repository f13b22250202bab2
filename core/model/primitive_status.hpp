#pragma once

#include "core/model/failures.hpp"
#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "core/model/primitive.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace konductor::core {

/// An entry of the short list of holders in a primitive's status.
struct HolderLine {
  std::string claim;
  std::string holder;
  std::int64_t units = 0;
  std::string since;          // empty: keep the stored time, or else use the current time
  std::string given = {};     // the value that its grant carries
  std::string identity = {};  // the value of the kind's identity_field
};

/// The desired status of a primitive, without the ledger and the plugin's stored state.
struct ShownStatus {
  std::string fields = "{}";  // the plugin's own status fields, as a JSON object
  std::vector<PlanCondition> conditions;
  std::vector<HolderLine> holders;
  bool with_holders = false;             // otherwise status.holders stays unchanged
  std::string selector;                  // for the scale subresource; empty: none
  std::optional<std::string> not_ready;  // status.notReady; empty: remove it; nullopt: leave it unchanged
  std::vector<PlanEvent> events;         // events of the plan, written after the change that they report
  std::optional<Failures> failures;      // nullopt: leave status.failures unchanged
};

/// A plugin's status that the API server refused, normally because it does not fit the schema of the CRD.
struct RefusedStatus {
  std::string message;         // the API server's message
  kube::MonoTime try_again{};  // when to send the fields again, in a write without grants
};

/// Drops the plugin's fields, so that the API server accepts the rest. Sets the condition StatusStored to False.
void leave_out_fields(ShownStatus& shown, const RefusedStatus& refused);
/// Sets the condition StatusStored back to True. Does nothing if the primitive lacks that condition.
void retract_refusal(ShownStatus& shown, const Primitive& primitive);

/// Returns status.selector, or "" for a kind without a scale. Autoscalers need a selector; this one selects nothing.
[[nodiscard]] std::string scale_selector(const KindDeclaration& kind, const kube::NamespacedName& primitive);

/// The difference between the stored status and the wanted one.
struct StatusDifference {
  StatusDifference();
  ~StatusDifference();
  StatusDifference(StatusDifference&&) noexcept;
  StatusDifference& operator=(StatusDifference&&) noexcept;

  std::unique_ptr<nlohmann::json> status;  // merge patch of .status; an empty object if nothing differs
  bool is_important = false;               // phase, notReady, observedGeneration or a condition changed
  std::vector<PlanEvent> events;           // report changes of the condition Ready
  [[nodiscard]] bool empty() const;
};

[[nodiscard]] bool changes_state(const Primitive& primitive, const std::string& state);  // from the stored state

StatusDifference difference(const Primitive& primitive, const ShownStatus& wanted, kube::WallTime server_now);

/// The state that a decision wants to store, and the server's time of that decision.
struct NewState {
  std::string json;
  kube::WallTime time;
};

/// Returns the operator's only write on a primitive: a status patch with the resourceVersion as a precondition. It
/// contains `shown`, and `ledger` and `state` unless they are null.
kube::Request record(const KindDeclaration& kind, const Primitive& primitive, const Ledger* ledger,
                     const NewState* state, const StatusDifference& shown);

}  // namespace konductor::core
