#pragma once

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
  std::string since;          // empty: keep the time that is shown, or take the present
  std::string given = {};     // the value of its grant
  std::string identity = {};  // the value of the kind's identity_field
};

/// The status that a primitive should show: the plugin's fields, conditions, holders, observedGeneration.
struct ShownStatus {
  std::string fields = "{}";  // JSON object of the plugin
  std::vector<PlanCondition> conditions;
  std::vector<HolderLine> holders;
  bool with_holders = false;
  std::string selector;                  // for the scale subresource; empty: none
  std::optional<std::string> not_ready;  // status.notReady; empty: the primitive is ready; absent: it stays as it is
  std::vector<PlanEvent> events;         // events of the plan, written after the change that they report
};

/// A plugin's status that the API server refused, normally because it does not fit the schema of the CRD.
struct RefusedStatus {
  std::string message;         // the API server's message
  kube::MonoTime try_again{};  // the fields are sent again then, in a write that records nothing
};

/// Leaves the plugin's fields out, so that the API server stores the rest. A condition says so.
void leave_out_fields(ShownStatus& shown, const RefusedStatus& refused);
/// Says in the condition StatusStored that the fields are stored again. Does nothing if the primitive lacks that
/// condition.
void retract_refusal(ShownStatus& shown, const Primitive& primitive);

/// Returns status.selector for a kind with a scale, or an empty text. Autoscalers need a selector; this one is constant
/// and selects nothing.
[[nodiscard]] std::string scale_selector(const KindDeclaration& kind, const kube::NamespacedName& primitive);

/// The difference between the stored status and the wanted one.
struct StatusDifference {
  StatusDifference();
  ~StatusDifference();
  StatusDifference(StatusDifference&&) noexcept;
  StatusDifference& operator=(StatusDifference&&) noexcept;

  std::unique_ptr<nlohmann::json> status;  // merge patch of .status; an empty object if nothing differs
  bool is_important = false;               // phase, notReady, observedGeneration or a condition changed
  std::vector<PlanEvent> events;           // say that the primitive became ready, or no longer is
  [[nodiscard]] bool empty() const;
};

/// Returns whether `state` differs from the stored one.
[[nodiscard]] bool changes_state(const Primitive& primitive, const std::string& state);

StatusDifference difference(const Primitive& primitive, const ShownStatus& wanted, kube::WallTime server_now);

/// The state that a decision wants to store, and the server's time of that decision.
struct NewState {
  std::string json;
  kube::WallTime time;
};

/// Makes the only write that the operator does on a primitive: compare-and-swap on its resourceVersion. It has the
/// ledger and the durable state, unless they are null, and all differences of the shown status.
kube::Request record(const KindDeclaration& kind, const Primitive& primitive, const Ledger* ledger,
                     const NewState* state, const StatusDifference& shown);

}  // namespace konductor::core
