#pragma once

#include "core/model/kind.hpp"
#include "core/model/wait_verdict.hpp"
#include "core/observe/observed_view.hpp"
#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/progress.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/api_messages.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

/// An event from the watch of one of watch_targets().
struct ObjectObserved {
  core::WatchTarget target;
  kube::ViewEvent event;
};
/// The result of API discovery. The driver must send it while seeks_types() is true.
struct TypesListed {
  Result<core::ObservedView::Types> types;
};
using EvaluationEvent = std::variant<Woken, ObjectObserved, TypesListed, Signalled>;

struct EvaluationStep {
  std::optional<WaitOutcome> finish;  // set once, when the machine has ended
  std::optional<MonoTime> wake_at;    // send Woken at this time, unless another event comes first
  std::vector<Note> notes;
};

/// The state machine that waits for conditions without an operator. The user gives the spec of a primitive that exists
/// in no cluster. The machine runs the plugin's decision locally whenever an observed object changes, and keeps the
/// state and status that the operator would store.
class EvaluationMachine {
 public:
  /// `kind` must outlive the machine. `kinds` are the other loaded kinds, whose primitives the spec may wait for.
  EvaluationMachine(const core::KindDeclaration& kind, const std::string& ns, const nlohmann::json& spec,
                    const MachineSettings& settings, Now started, std::span<const core::KindDeclaration> kinds = {});
  ~EvaluationMachine();
  EvaluationMachine(EvaluationMachine&&) noexcept;
  EvaluationMachine& operator=(EvaluationMachine&&) noexcept;

  [[nodiscard]] EvaluationStep resume(const EvaluationEvent& event, Now now);
  /// Returns what the driver has to watch, as of the last resume().
  [[nodiscard]] const std::set<core::WatchTarget>& watch_targets() const;
  [[nodiscard]] bool seeks_types() const;
  /// Returns the namespaces that seemed empty, and whose existence could not be checked.
  [[nodiscard]] std::vector<std::string> unchecked_namespaces() const;
  [[nodiscard]] const nlohmann::json& status() const;  // as the operator would write it
  /// Returns the missing permission for each watch that RBAC currently refuses.
  [[nodiscard]] const std::map<core::WatchTarget, kube::MissingPermission>& missing_permissions() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace konductor::kondctl
