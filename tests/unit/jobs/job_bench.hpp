#pragma once

#include "jobs/controller/workload_machine.hpp"
#include "kube/values/time.hpp"
#include "tests/support/objects.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace konductor::test {

using Annotations = std::vector<std::pair<std::string, std::string>>;

/// Job nightly, which waits for a unit of widget w. Widgets and tickets are from tests/support/objects.hpp.
struct JobObject {
  std::string name = "nightly";
  std::string uid = "j1";
  std::uint64_t rv = 200;
  std::int64_t created_s = 2000;
  bool suspended = true;
  Annotations labels = {{"sync.konductor.io/widget", "w"}};
  Annotations annotations = {};
  std::string condition = {};  // "Complete" or "Failed"
  bool deleting = false;

  [[nodiscard]] nlohmann::json object() const;
};

/// A ticket that this program keeps for a Job.
struct KeptTicket {
  std::string job = "nightly";
  std::string job_uid = "j1";
  std::string uid = "t1";
  std::uint64_t rv = 300;
  std::string widget = "w";
  std::int64_t units = 1;
  std::string phase = {};  // empty: the operator has not seen it
  std::string reason = {};
  std::string message = {};
  bool deleting = false;

  [[nodiscard]] nlohmann::json object() const;
};

/// A WorkloadMachine on a table: a test plays watches, server and clock by hand.
class JobBench {
 public:
  explicit JobBench(std::vector<core::KindDeclaration> kinds = {widgets()},
                    std::span<const jobs::WorkloadType> types = jobs::default_types(),
                    const jobs::MachineSettings& settings = {});

  /// Lists everything and makes it the leader. The cluster has no other type than Jobs.
  void start(const std::vector<nlohmann::json>& jobs, const std::vector<nlohmann::json>& tickets = {});
  void job(const nlohmann::json& object);
  void job_gone(const nlohmann::json& object);
  void jobset(const nlohmann::json& object);
  /// The list of JobSets fails, because the server does not have that type.
  void jobsets_missing();
  void ticket(const nlohmann::json& object);
  void ticket_gone(const nlohmann::json& object);
  void widget(const nlohmann::json& object);
  /// All widgets were shown.
  void widgets_listed();
  /// A namespace with these labels exists.
  void name_space(const std::string& name, const Annotations& labels = {});

  void answer(const jobs::Outgoing& to, const nlohmann::json& object);
  void refuse(const jobs::Outgoing& to, int status, const std::string& reason, const std::string& message = "no");
  /// Answers a list of Pods.
  void pods(const jobs::Outgoing& to, int running);

  /// What it sends now. Events, and writes of the reason why a Job waits, are set aside and answered.
  std::vector<jobs::Outgoing> work();
  /// The one request that it sends now; a failure and an empty one where it sends none or more.
  jobs::Outgoing only();
  void pass(kube::Duration time);

  jobs::WorkloadMachine machine;
  std::vector<std::string> events;  // "Warning Reason: message"
  kube::Now now{kube::MonoTime{std::chrono::seconds{50}}, kube::WallTime{std::chrono::seconds{3000}}};
  std::vector<std::string> notes;  // the values that the waiting_annotation got
  bool passes_dry_runs = true;     // work() answers them too

 private:
  bool take_note(const jobs::Outgoing& out);

  std::map<std::string, nlohmann::json> jobs_;  // by UID, as the test has shown them last
};

/// "PATCH jobs/nightly", "POST tickets", "GET pods": what a request is about.
std::string about(const jobs::Outgoing& out);
bool is_dry_run(const jobs::Outgoing& out);
nlohmann::json body(const jobs::Outgoing& out);

/// Returns the message of the Event, or an empty string if there is none.
inline std::string event_message(const jobs::Requirements& found) {
  return found.event ? found.event->message : "";
}

}  // namespace konductor::test
