#pragma once

#include "core/model/kind.hpp"
#include "jobs/claims/lines.hpp"
#include "jobs/controller/job_view.hpp"
#include "jobs/controller/lasting.hpp"
#include "jobs/controller/next_step.hpp"
#include "jobs/controller/remains.hpp"
#include "jobs/controller/remark.hpp"
#include "kube/client/clock.hpp"
#include "kube/client/pacer.hpp"
#include "kube/client/retry.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/error.hpp"
#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace konductor::jobs {

struct JobSettings {
  std::size_t parallel = 32;  // requests at a time
  kube::Duration renew = std::chrono::minutes{5};
  kube::Duration look_at_pods = std::chrono::seconds{1};  // between two looks at the Pods of a Job that is over
  /// A Job that was suspended or deleted while it ran can get one more Pod from a Job controller that has not seen this
  /// yet. So its Pods count only this much later.
  kube::Duration settle = std::chrono::seconds{1};
  /// A busy Job controller can create the first Pods of a Job this long after the start, also if the Job was suspended
  /// or deleted meanwhile.
  kube::Duration first_pods = std::chrono::seconds{10};
  /// A Job gives back what it holds when another claim has waited this long. A free primitive grants sooner.
  kube::Duration patience = std::chrono::milliseconds{500};
  kube::Duration warn_after = std::chrono::seconds{30};  // of a name that does not exist, or a silent operator
  kube::Duration retry_first = std::chrono::milliseconds{100};
  kube::Duration retry_most = std::chrono::seconds{30};
};

/// A request to send. Its answer comes back with the same id.
struct Outgoing {
  std::uint64_t id = 0;
  kube::Request request;
};

/// Starts suspended Jobs when they have what their labels ask for: it creates claims for them, starts the Jobs
/// when these are granted, and deletes them when no Pod of the Job runs any more. It does no I/O: events and answers
/// come in as values, and requests go out as values.
class JobMachine {
 public:
  struct LogLine {
    bool is_warning = false;
    std::string text;
  };

  /// `types` must outlive the machine, and begin with workload_types().
  explicit JobMachine(std::vector<core::KindDeclaration> kinds, const JobSettings& settings = {},
                      std::span<const WorkloadType> types = workload_types());

  // Events of the watches. `kind` is an index of view().kinds(), and `type` one of view().types().
  void on_job(const kube::ViewEvent& event, std::size_t type = 0) { wake(view_.on_job(event, type)); }
  void on_claim(std::size_t kind, const kube::ViewEvent& event);
  void on_primitive(std::size_t kind, const kube::ViewEvent& event) { wake(view_.on_primitive(kind, event)); }
  void on_namespace(const kube::ViewEvent& event) { wake(view_.on_namespace(event)); }
  void on_answer(std::uint64_t id, const Result<kube::Response>& answer, kube::Now now);

  /// Sends requests only while this process leads. Two leaders are safe, but do the work twice.
  void lead(bool leading);
  /// Returns the requests that are due.
  std::vector<Outgoing> work(kube::Now now);
  /// Returns when to call work() again if nothing else happens.
  [[nodiscard]] std::optional<kube::MonoTime> wake_at() const;

  [[nodiscard]] const JobView& view() const { return view_; }
  /// Returns lines for the log, and forgets them.
  std::vector<LogLine> take_log() { return std::exchange(log_, {}); }

 private:
  enum class Sent {
    primitive,
    claim,
    confirmation,
    removal,
    start,
    change,
    note,
    renewal,
    job,
    definition,
    nested,
    members,
    pods,
    event
  };
  struct InFlight {
    Sent what = Sent::event;
    std::string job;  // its key
    std::string claim_uid;
    std::size_t kind = 0;                // of the claim
    std::string doing;                   // for messages
    const WorkloadType* type = nullptr;  // of the Job, if the answer is the Job
    std::uint64_t list = 0;              // number of the newest list of that type when the request was sent
    std::string spent_uid = {};          // of the claim that the request marks as given back
    bool is_page = false;                // the answer is for Notes::members
  };
  /// When to look at a Job, its age, and its key. Of Jobs that are due together, the oldest asks first.
  using Due = std::tuple<kube::MonoTime, std::int64_t, std::uint64_t, std::string>;
  /// Facts about a Job that only this process remembers. Another process can continue without them.
  struct Notes {
    bool busy = false;  // a request about the Job or a claim is in flight
    kube::Retry retry;
    core::PlanEvent refusal;           // why the last request failed, if people must know
    std::string refused_wishes;        // wishes_of() the Job at that time
    kube::Retry note_retry;            // for the waiting_annotation, which must not delay anything else
    kube::MonoTime made_until{};       // until then the watch may still lack the primitive that was written
    Lasting awaited;                   // the UID of the awaited_claim()
    Lasting worry;                     // Remark::if_it_lasts
    std::set<std::string> never_used;  // UIDs of claims that this process has given back before any start with them
    std::optional<kube::MonoTime> look_at_pods;      // when to list the Job's Pods before its claim is deleted
    std::string pods;                                // label selector of these Pods; empty: more may be created
    MemberPages members;                             // of the list that comes before that of the Pods
    std::size_t nested_ended = 0;                    // how many of the nested_lists() have shown an end
    bool pods_ended = false;                         // the last list of these Pods showed none that runs
    kube::MonoTime started = kube::MonoTime::min();  // when this process last started the Job
    std::string confirmed_for;                       // resourceVersion of the Job when `confirmed` was begun
    std::set<std::string> confirmed;                 // UIDs of claims that the server has shown since then
    std::set<std::string> told;                      // reasons and messages of the Events that were published
    std::optional<Due> due;
  };

  void wake(const std::vector<std::string>& keys);
  void schedule(const std::string& key, kube::MonoTime at);
  void look_at(const std::string& key, kube::Now now);
  void serve(const KnownJob& known, const std::string& key, const Needs& needs, kube::Now now);
  Situation situation_of(const KnownJob& known, const std::string& key, const Needs& needs, kube::Now now);
  void carry_out(const KnownJob& known, const Needs& needs, const Step& step, kube::Now now);
  void join_line(const std::string& key, std::optional<Demand> demand);
  bool confirm(const Job& job, const KeptClaim& claim);
  void remove(const KnownJob& known, const std::string& key, const Step& step, kube::Now now);
  void renew(const KnownJob& known, const std::string& key, kube::Now now);
  core::PlanEvent report(const Job& job, const Needs& needs, Remark remark, kube::Now now);
  bool tell(const std::string& key, const core::PlanEvent& remark, kube::Now now, const std::string& progress = {});
  bool note(const Job& job, const core::PlanEvent& reason, kube::Now now);
  void send(InFlight about, kube::Request request);
  void take(const InFlight& about, const nlohmann::json& object, kube::Now now);
  void fail(const InFlight& about, const Error& error, kube::Now now);
  bool take_absence(const InFlight& about, const Error& error, kube::Now now);
  /// Returns what people have asked for on the Job, as one text.
  [[nodiscard]] static std::string wishes_of(const KnownJob& known);
  [[nodiscard]] std::size_t index_of(const KeptClaim& claim) const;

  const JobSettings settings_;
  JobView view_;
  std::map<std::string, Notes> notes_;  // by the key of the Job
  Lines lines_;
  std::set<Due> due_;
  std::map<std::uint64_t, InFlight> in_flight_;
  std::vector<Outgoing> out_;
  std::vector<LogLine> log_;
  kube::Pacer events_{20, 200};  // Events are only for people, so some are dropped if there are too many
  kube::WallTime last_asked_{};  // spec.requestedAt of the last claim
  std::uint64_t next_id_ = 1;
  bool leading_ = false;
};

}  // namespace konductor::jobs
