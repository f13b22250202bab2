#pragma once

#include "operator/engine/kind_machine.hpp"
#include "tests/support/objects.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace konductor::test {

/// A KindMachine without I/O around it. The test plays the watches, the API server and the clock, one step at a time,
/// or uses grant() for all steps of a grant.
class KindBench {
 public:
  struct Start {
    std::vector<nlohmann::json> widgets = {};
    std::vector<nlohmann::json> tickets = {};
    std::vector<std::string> pods = {};  // UIDs
    std::uint64_t rv = 110;              // resourceVersion of the lists
    std::vector<std::string> namespaces = {"ns"};
  };

  explicit KindBench(core::KindDeclaration kind = widgets(), engine::KindSettings settings = {});

  /// Gives the machine the first list of each watch, and makes it the leader.
  void start(const Start& start);
  void list_tickets(const std::vector<nlohmann::json>& tickets, std::uint64_t rv);

  // Events of the watches: each function gives one to the machine.
  void ticket(const nlohmann::json& object);
  void ticket_gone(const nlohmann::json& object, std::uint64_t rv);
  void tickets_until(std::uint64_t rv);
  void widget(const nlohmann::json& object);
  void widget_gone(const nlohmann::json& object);
  void pod_gone(const std::string& uid, std::uint64_t rv);
  void labels(const std::string& ns, const nlohmann::json& all);
  void observed(const core::WatchTarget& target, const std::vector<nlohmann::json>& objects);

  // Answers of the API server to a request of the machine.
  void answer(const engine::Outgoing& to, const nlohmann::json& object);
  /// Applies the write to `object` at resourceVersion `rv`, answers with the new object, and returns it.
  nlohmann::json store(const engine::Outgoing& write, const nlohmann::json& object, std::uint64_t rv);
  void refuse(const engine::Outgoing& to, int status, const std::string& reason, const std::string& message = "no");
  /// Answers with status 429 and a Retry-After header.
  void throttle(const engine::Outgoing& to, int retry_after_s);
  void conflict(const engine::Outgoing& to) { refuse(to, 409, "Conflict"); }
  void not_found(const engine::Outgoing& to) { refuse(to, 404, "NotFound"); }
  /// Lets the request time out. The machine cannot know whether the API server has executed it.
  void lose(const engine::Outgoing& to);

  /// Returns the requests that the machine sends now, without Events. Those are answered here and kept in `events`.
  std::vector<engine::Outgoing> work();
  /// Returns the only request that the machine sends now. If it sends none or several, the test fails, and the result
  /// is an empty request.
  engine::Outgoing only();
  /// Moves the clock forward. The machine does not work meanwhile.
  void pass(kube::Duration time);
  /// Lets time pass and wakes the machine when it asks for it, until it sends a request or `most` has passed. Returns
  /// the requests.
  std::vector<engine::Outgoing> work_within(kube::Duration most);
  /// Like only(), for the first request within `most`.
  engine::Outgoing only_within(kube::Duration most);
  /// Like only(), for the moment when `time` has passed. The test fails if the machine sends a request earlier.
  engine::Outgoing only_after(kube::Duration time);

  /// The objects after grant(), as the API server has them.
  struct Granted {
    nlohmann::json widget;
    nlohmann::json ticket;
  };
  /// Lets the machine grant this ticket: it records the grant on the widget (stored at `rv`) and publishes it on the
  /// ticket (stored at `rv` + 1), and the watch shows the ticket. The test fails if the machine sends other requests
  /// meanwhile, or grants another ticket.
  Granted grant(const nlohmann::json& widget, const nlohmann::json& ticket, std::uint64_t rv = 120);

  engine::KindMachine machine;
  std::vector<std::string> events;  // Events that the machine wrote, as "Widget/w Warning Reason: message"
  kube::Now now{kube::MonoTime{std::chrono::seconds{50}}, kube::WallTime{std::chrono::seconds{3000}}};
};

/// Returns a started bench where the ticket `a` holds the only unit of widget w. `pods` are the UIDs of the Pods that
/// the watch shows.
KindBench held_by(const nlohmann::json& a, const std::vector<std::string>& pods = {},
                  const core::KindDeclaration& kind = widgets());

/// Returns the method and the object of a request: "PATCH widgets/w/status", "GET pods/pod-p1", "LIST tickets".
std::string about(const engine::Outgoing& out);
std::vector<std::string> about(const std::vector<engine::Outgoing>& out);
/// Returns the first request for which about() returns `what`. If there is none, the test fails, and the result is an
/// empty request.
engine::Outgoing one_about(const std::string& what, const std::vector<engine::Outgoing>& sent);
/// Returns the body of a request as JSON.
nlohmann::json body(const engine::Outgoing& out);
/// Returns name, phase and the reason of the first condition that a status write sets, as in "a Expired PodEnded". For
/// any other request returns about().
std::string news(const engine::Outgoing& out);
std::vector<std::string> news(const std::vector<engine::Outgoing>& out);
/// Returns the claims in status.ledger.pending that this request writes, as "namespace/name".
std::vector<std::string> pending_of(const engine::Outgoing& out);

}  // namespace konductor::test
