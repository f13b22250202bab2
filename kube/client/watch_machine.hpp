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
  bool metadata_only = false;  // objects then have only name, namespace, uid, resourceVersion and deletionTimestamp
  bool with_labels = false;    // with metadata_only: objects also have their labels
  bool by_page = false;        // deliver each page as it arrives; `begin` may then repeat before `synced`
  int page = 500;              // objects per page
  int timeout_s = 290;         // timeoutSeconds of a watch request
  Duration idle_timeout = std::chrono::seconds{90};  // maximum silence of a stream; bookmarks come about every minute
  Duration retry_first = std::chrono::milliseconds{100};
  Duration retry_max = std::chrono::seconds{30};
  bool whole_metadata = false;  // with metadata_only: keep all of the metadata after all
  /// If the server forbids the watch, poll with a list at this interval instead. 0: a forbidden watch is a failure.
  Duration poll_every{0};
  /// With poll_every: the one object that the field selector names. If the server forbids the list, a GET reads it.
  std::string object_name = {};
  /// List again after the server was unreachable. If etcd was restored meanwhile, the server would accept a watch from
  /// a resourceVersion that it has not reached yet, and send nothing.
  bool lists_after_outage = false;
};

/// Lists and then watches one resource type for ever, like client-go's Reflector, and recovers from any failure. It is
/// a state machine without I/O: a driver executes one Action at a time, and calls resume() with the resulting Event.
class WatchMachine {
 public:
  /// Send the request, read the whole response, and resume with ListReceived.
  struct SendList {
    Request request;
  };
  /// Close a stream that is still open, and send the request. Resume with StreamOpened (status 200), StreamRefused (any
  /// other status) or StreamEnded (no response).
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
    Result<Response> response;
  };
  struct StreamOpened {};
  struct StreamRefused {
    Response response;
  };
  struct Line {
    std::string text;
  };
  struct StreamEnded {
    std::optional<Error> error;  // absent: the server ended the stream normally
  };
  struct IdleTimeout {};
  struct WaitOver {};
  using Event =
      std::variant<Started, ListReceived, StreamOpened, StreamRefused, Line, StreamEnded, IdleTimeout, WaitOver>;

  struct Step {
    Action action;
    std::vector<ViewEvent> deltas;  // for the consumer, which caches the objects; deliver them before the action
  };

  enum class State {
    start,
    listing,   // a list request is under way
    watching,  // a stream is open, or being opened
    waiting    // backing off
  };

  explicit WatchMachine(WatchSettings settings);

  /// After an event that is unexpected in the current state, the machine backs off and lists again. `jitter` is a
  /// random number in [0, 1).
  Step resume(const Event& event, MonoTime now, double jitter);

  /// Schedules a new list, after any current back-off. A list in progress is dropped. To start sooner, a driver can
  /// close the stream (StreamEnded without an error) or end the wait (WaitOver).
  void relist();

  [[nodiscard]] State state() const { return state_; }
  /// The consumer's view is complete up to this version. It is empty before the first list.
  [[nodiscard]] const std::string& resource_version() const { return resource_version_; }

 private:
  struct Context {
    MonoTime now;
    double jitter;
  };

  /// With poll_every, a 403 makes the machine fall back from watch to list, or to get. It never returns to watching.
  enum class ReadMode { watch, list, get };

  Step on(const Started& event, const Context& context);
  Step on(const ListReceived& event, const Context& context);
  Step on(const StreamOpened& event, const Context& context);
  Step on(const StreamRefused& event, const Context& context);
  Step on(const Line& event, const Context& context);
  Step on(const StreamEnded& event, const Context& context);
  Step on(const IdleTimeout& event, const Context& context);
  Step on(const WaitOver& event, const Context& context);

  Step on_get_response(Result<nlohmann::json> object, const Context& context);
  Step fall_back_to_polling(ReadMode mode, const Error& refusal);
  Step after_list();
  void buffer_object(nlohmann::json& object);
  Step start_list();
  Step request_first_page();
  Step request_next_page();
  Step open_watch();
  void on_healthy_stream();
  Step list_or_watch();
  Step on_failed_list(const Error& error, const Context& context);
  Step on_failed_stream(const Error& error, const Context& context);
  Step back_off(const Error& error, const Context& context);
  Step on_unexpected(std::string_view event, const Context& context);
  std::optional<Error> buffer_page(nlohmann::json& page);
  std::vector<ViewEvent> flush_buffer();
  std::vector<ViewEvent> finish_list();
  [[nodiscard]] std::optional<Error> check_version(const std::string& version) const;
  [[nodiscard]] std::string describe(std::string_view verb) const;

  WatchSettings settings_;
  Backoff backoff_;
  State state_ = State::start;
  ReadMode mode_ = ReadMode::watch;
  std::string why_polling_;           // message of the 403 that changed `mode_`
  bool must_list_ = true;             // no watch may start from resource_version_ until a list is complete
  bool relist_requested_ = false;     // relist() was called since the last list was sent
  bool had_expired_version_ = false;  // since the last valid event; a first 410 lists at once, a second backs off
  bool had_server_failure_ = false;   // since the last valid event; a first one resumes the watch, a second lists
  bool stream_had_event_ = false;
  bool failure_reported_ = false;             // the consumer got `failed`, and no recovery yet
  std::optional<MonoTime> stream_opened_at_;  // absent until the server has accepted the watch request
  std::string resource_version_;
  // Objects of the list in progress. The consumer gets them with the last page, or page by page (by_page).
  std::vector<ViewEvent> buffer_;
  bool begin_delivered_ = false;  // the consumer got the `begin` of the list in progress
  PagedList list_;
};

}  // namespace konductor::kube
