#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kube/client/proxy_outage.hpp"
#include "kube/client/transient_refusals.hpp"
#include "kube/values/resource.hpp"
#include "tests/sim/process.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace konductor::sim {

/// What a process of kondctl asks of the network, for one claim: the requests, the watch and the clock of a machine.
/// Destroying it is a crash: its requests on their way are still executed. Must not outlive the world.
class SimDialogue {
 public:
  /// What happened, and what to do next; false when it is over. Must not destroy the dialogue.
  using Resume = std::function<bool(const kondctl::MachineEvent&, kube::Now, kondctl::MachineStep&)>;

  struct Start {
    std::string actor;
    kube::Resource claims;
    kube::NamespacedName claim;
    SimClock clock;
  };
  SimDialogue(World& world, Start start, Resume resume);

  void tell(const kondctl::MachineEvent& event);
  void on_commit(const Commit& commit);
  void jump_clock(Duration by) { clock_.jump(by); }
  void watch(const kondctl::MachineStep::StartWatch& watching);
  void cut_watch();
  /// The verbs on claims that the API server has allowed this process.
  [[nodiscard]] const std::set<std::string>& allowed() const { return allowed_; }

 private:
  struct Life {};
  struct Watch {
    std::uint64_t id = 0;  // 0: none
    bool open = false;
    bool dead = false;         // it is open still, and nothing arrives any more
    std::uint64_t stream = 0;  // counts up at each one: what was under way in an earlier one is lost
    Duration last_arrival{0};
  };

  void send(const kondctl::MachineStep::SendRequest& sending);
  void open_watch(const kube::Request& request);
  /// Does to an answer what kondctl's client does.
  [[nodiscard]] Result<kube::Response> judged(const kube::Request& request, Result<kube::Response> answer);
  void show(const Commit& commit);
  void end_watch(Duration delay, std::optional<Error> error);
  void wake_at(std::optional<MonoTime> time);
  /// Runs `what` then, unless the process is gone.
  void later(Duration delay, std::function<void()> what);
  /// As kondctl takes it: its own clock where that agrees with the server's.
  [[nodiscard]] kube::Now now();

  World& world_;
  std::string actor_;
  SimClock clock_;
  kube::Resource claims_;
  kube::NamespacedName claim_;
  Resume resume_;
  Watch watch_;
  kube::ProxyOutage outage_;
  kube::TransientRefusals refusals_;
  std::set<std::string> allowed_;
  std::optional<MonoTime> waking_;
  bool over_ = false;
  std::shared_ptr<Life> life_ = std::make_shared<Life>();
};

}  // namespace konductor::sim
