#pragma once

#include "kondctl/protocol/hold/multi_claim_machine.hpp"
#include "tests/unit/kondctl/protocol/machine_world.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl::test {

/// A MultiClaimMachine, its work, and the widgets a, b, c and so on. Each widget has one name for a ticket.
class JointWorld : public DialogueWorld {
 public:
  enum class Kind { held, keyed, reports_unused_grants, rate, keyed_rate, closes };
  struct Widget {
    Kind kind = Kind::held;
    Duration free_after{0};
    Duration ttl = seconds{30};
    Duration busy_from{0};  // from then until `busy_until` it grants nothing again
    Duration busy_until{0};
    const char* busy_reason = "InUse";  // from `busy_from` until `busy_until`
  };

  explicit JointWorld(const std::vector<Widget>& widgets);

  // Set these before run().
  std::optional<Duration> timeout;
  std::optional<PodReference> pod;
  Duration work_time = seconds{1};
  bool work_begins = true;
  bool waits = true;

  void run();
  using DialogueWorld::after;
  void deny(const std::string& widget);
  void delete_claim(const std::string& widget, const std::string& verb = "lose");

  std::string history;  // "create a, grant a, start, delete a"; without renewals
  std::optional<CombinedExpiry> term;
  std::optional<ExitCode> failure;
  std::optional<std::string> released;
  std::vector<ClaimLoss> losses;
  std::string errors;
  std::string said;                 // the notes
  std::function<void()> on_change;  // called after each addition to `history`

  /// Returns null if there is none.
  [[nodiscard]] const json& claim(const std::string& widget) const { return states_.at(widget).claim; }
  [[nodiscard]] bool is_granted(const std::string& widget) const;

 private:
  struct State {
    Widget widget;
    core::KindDeclaration kind;
    json claim;
    std::uint64_t watch = 0;
    std::size_t lane = 0;
  };

  bool resume(const MachineEvent& event, Now time, MachineStep& step) override;
  void start_watch(const MachineStep::StartWatch& watching) override;
  Result<kube::Response> execute(const kube::Request& api_request) override;
  [[nodiscard]] std::string words_for(const kube::Request& api_request) const override;
  kube::Response create(const json& body);
  void decide(const std::string& widget);
  void write(const std::string& widget, const json& patch);
  void notify(const State& state);
  void record(const std::string& event);

  std::map<std::string, State> states_;  // by the widget's name, which is its ticket's name too
  std::optional<MultiClaimMachine> machine_;
  std::int64_t revision_ = 100;
};

}  // namespace konductor::kondctl::test
