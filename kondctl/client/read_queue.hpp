#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"
#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

namespace konductor::kondctl {

/// A request that a command will probably need. The request must change nothing, because it may be sent in vain.
struct PlannedRead {
  kube::Request request;
  kube::Duration timeout;                          // counts from the moment at which the request is sent
  kube::MonoTime until = kube::MonoTime::max();    // cuts the timeout short
  kube::Duration max_age = kube::Duration::max();  // an older response is discarded
};

/// Returns whether the request got no response, or the API server is overloaded or has failed.
[[nodiscard]] bool is_server_failure(const Result<kube::Response>& response);

/// Decides which planned reads are sent, and keeps their responses until the command takes them. The command must take
/// the reads in the order in which it has added them, but it may skip some.
///
/// Each read is sent at most once. After a server failure, the queue drops the reads that it has not sent yet, so that
/// the command continues with one request at a time.
class ReadQueue {
 public:
  using Id = std::uint64_t;
  struct Send {
    Id id;
    kube::Request request;
    kube::Duration timeout;
  };

  explicit ReadQueue(std::size_t max_in_flight) : max_in_flight_(max_in_flight) {}

  void add(PlannedRead read);
  /// Returns a request to send now, if there is one and the limit allows it. Pass its result to finish().
  [[nodiscard]] std::optional<Send> send_next(kube::MonoTime now);
  void finish(Id id, Result<kube::Response> response, kube::MonoTime now);

  /// Returns whether the command must wait for a response before it calls take().
  [[nodiscard]] bool is_in_flight(const kube::Request& request) const;
  /// Removes the read, and the reads that the command has skipped before it. Returns nothing if the command must send
  /// the request itself.
  [[nodiscard]] std::optional<Result<kube::Response>> take(const kube::Request& request, kube::MonoTime now);

 private:
  struct Entry {
    Id id;
    PlannedRead read;
    bool is_sent = false;
    std::optional<Result<kube::Response>> response = {};
    kube::MonoTime received{};
  };

  std::size_t max_in_flight_;
  std::size_t in_flight_ = 0;  // includes reads that the command has skipped
  Id next_id_ = 0;
  std::deque<Entry> entries_;
};

}  // namespace konductor::kondctl
