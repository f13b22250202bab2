#pragma once

#include "kube/client/clock.hpp"
#include "kube/client/paged_list.hpp"
#include "kube/client/retry.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/error.hpp"
#include "kube/values/request.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/response.hpp"
#include "kube/values/watch_event.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace konductor::kube {

struct WatchSettings {
  Resource resource;
  std::string ns;  // empty: all namespaces, or cluster-scoped
  std::string field_selector;
  std::string label_selector;
  bool metadata_only = false;  // objects then have only name, namespace, uid and resourceVersion
  bool with_labels = false;    // with metadata_only: objects also have their labels
  bool by_page = false;        // give each page of a list at once; `begin` may then come again before `synced`
  int page = 500;
  int timeout_s = 290;                               // the server ends a stream then
  Duration idle_timeout = std::chrono::seconds{90};  // a silent stream is dead then: bookmarks come about every minute
  Duration retry_first = std::chrono::milliseconds{100};
  Duration retry_max = std::chrono::seconds{30};
  bool whole_metadata = false;  // with metadata_only: objects have all of their metadata
  /// If the server forbids the watch, lists again after this time, for ever. 0: a forbidden watch is a failure.
  Duration poll_every{0};
  /// With poll_every: the one object that the field selector names. If the server forbids the list, a GET reads it.
  std::string object_name = {};
  /// Lists again after the server could not be reached. If etcd was restored meanwhile, the server would accept a watch
  /// from a version of its future, and send nothing.
  bool lists_after_outage = false;
};

/// Lists, then watches, for ever. Keeps a consumer's view of one resource type up to date, whatever happens to
/// connections and servers. It does no I/O: a driver carries out one action at a time, and resumes it with the result.
class WatchMachine {
 public:
  /// Send the request, read the whole answer, and resume with ListReceived.
  struct SendList {
    Request request;
  };
  /// Close a stream that is still open, and send the request. Resume with StreamOpened (status 200), StreamRefused (any
  /// other status) or StreamEnded (no answer).
  struct OpenWatch {
    Request request;
    Duration idle_timeout;
  };
  /// Resume with the next Line, with StreamEnded, or with IdleTimeout if no byte came for the stream's idle_timeout.
  struct KeepReading {};
  /// Close a stream that is still open. Resume with WaitOver when `duration` has passed.
  struct Wait {
    Duration duration;
  };
  using Action = std::variant<SendList, OpenWatch, KeepReading, Wait>;

  struct Started {};
  struct ListReceived {
    Result<Response> answer;
  };
  struct StreamOpened {};
  struct StreamRefused {
    Response answer;
  };
  struct Line {
    std::string text;
  };
  struct StreamEnded {
    std::optional<Error> error;  // absent: the server ended the stream in order
  };
  struct IdleTimeout {};
  struct WaitOver {};
  using Event =
      std::variant<Started, ListReceived, StreamOpened, StreamRefused, Line, StreamEnded, IdleTimeout, WaitOver>;

  struct Step {
    Action action;
    std::vector<ViewEvent> deltas;  // the consumer gets them, in this order, before the action
  };

  enum class State {
    start,
    listing,   // a list request is under way
    watching,  // a stream is open, or being opened
    waiting    // backing off
  };

  explicit WatchMachine(WatchSettings settings);

  /// Accepts each event in each state. After an event that does not belong to the state it backs off and lists again.
  /// `jitter` is in [0, 1).
  Step resume(const Event& event, MonoTime now, double jitter);

  /// Asks for a list that starts after this call, as soon as no back-off forbids it. A list that is under way is
  /// dropped. To begin sooner, a driver can close the stream (StreamEnded without an error) or end the wait (WaitOver).
  void relist();

  [[nodiscard]] State state() const { return state_; }
  /// The consumer's view is complete up to this version. It is empty before the first list.
  [[nodiscard]] const std::string& resource_version() const { return resource_version_; }

 private:
  struct Moment {
    MonoTime now;
    double jitter;
  };

  /// The way in which the objects are read. Each refusal by the server leads one step down.
  enum class Access { watch, list, get };

  Step on(const Started& event, const Moment& moment);
  Step on(const ListReceived& event, const Moment& moment);
  Step on(const StreamOpened& event, const Moment& moment);
  Step on(const StreamRefused& event, const Moment& moment);
  Step on(const Line& event, const Moment& moment);
  Step on(const StreamEnded& event, const Moment& moment);
  Step on(const IdleTimeout& event, const Moment& moment);
  Step on(const WaitOver& event, const Moment& moment);

  Step on_object(Result<nlohmann::json> object, const Moment& moment);
  Step poll_by(Access access, const Error& refusal);
  Step after_list();
  void keep_listed(nlohmann::json& object);
  Step send_list();
  Step first_page();
  Step next_page();
  Step open_watch();
  void prove_stream();
  Step go_on();
  Step on_failed_list(const Error& error, const Moment& moment);
  Step on_failed_stream(const Error& error, const Moment& moment);
  Step back_off(const Error& error, const Moment& moment);
  Step out_of_turn(std::string_view event, const Moment& moment);
  std::optional<Error> take_page(nlohmann::json& page);
  std::vector<ViewEvent> take_listed();
  std::vector<ViewEvent> finish_list();
  [[nodiscard]] std::optional<Error> check_version(const std::string& version) const;
  [[nodiscard]] std::string doing(std::string_view verb) const;

  WatchSettings settings_;
  Backoff backoff_;
  State state_ = State::start;
  Access access_ = Access::watch;
  std::string why_polling_;       // the refusal that set `access_`
  bool list_next_ = true;         // the next request is a list; otherwise a watch from resource_version_
  bool relist_asked_ = false;     // relist() was called since the last list was sent
  bool expired_once_ = false;     // a 410 came since the last good event; after the next one it backs off
  bool broken_once_ = false;      // the server failed since the last good event; after the next failure it lists
  bool stream_was_good_ = false;  // the stream gave an event
  bool failed_ = false;           // the consumer got a `failed`, and no event since that ends it
  std::optional<MonoTime> stream_opened_;
  std::string resource_version_;
  // Objects of the list in progress. The consumer gets them with the last page, or page by page (by_page).
  std::vector<ViewEvent> pages_;
  bool begun_ = false;  // the consumer got the `begin` of this list
  PagedList list_;
};

}  // namespace konductor::kube
