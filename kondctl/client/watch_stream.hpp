#pragma once

#include "kondctl/client/session.hpp"
#include "kube/values/watch_event.hpp"

#include <functional>
#include <memory>
#include <optional>

namespace konductor::kondctl {

/// One request to watch. It is not repeated when it ends.
class WatchStream {
 public:
  /// The hooks may destroy the stream. None is called after that, or after `ended`.
  struct Hooks {
    std::function<void(const kube::WatchEvent& event)> changed;    // bookmarks too
    std::function<void(const std::optional<Error>& error)> ended;  // no error: the server ended it in order
  };

  WatchStream(Session& session, kube::Request request, Hooks hooks);
  ~WatchStream();
  WatchStream(const WatchStream&) = delete;
  WatchStream& operator=(const WatchStream&) = delete;

 private:
  class Reader;
  std::shared_ptr<Reader> reader_;  // shared with its coroutine
};

}  // namespace konductor::kondctl
