#pragma once

#include "kondctl/client/session.hpp"
#include "kube/values/watch_event.hpp"

#include <functional>
#include <memory>
#include <optional>

namespace konductor::kondctl {

/// A single watch request, which the destructor cancels. It is not restarted when it ends.
class WatchStream {
 public:
  /// The hooks may destroy the stream. None is called after that, or after `ended`.
  struct Hooks {
    std::function<void(const kube::WatchEvent& event)> changed;    // also called for bookmarks
    std::function<void(const std::optional<Error>& error)> ended;  // no error: a normal end
  };

  WatchStream(Session& session, kube::Request request, Hooks hooks);
  ~WatchStream();
  WatchStream(const WatchStream&) = delete;
  WatchStream& operator=(const WatchStream&) = delete;

 private:
  class Reader;
  std::shared_ptr<Reader> reader_;  // shared with its coroutine, which can outlive the stream
};

}  // namespace konductor::kondctl
