#include "kondctl/client/watch_stream.hpp"

#include "kube/values/line_splitter.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <nlohmann/json.hpp>

#include <chrono>
#include <utility>

namespace konductor::kondctl {

class WatchStream::Reader {
 public:
  Reader(kube::Request request, Hooks hooks) : request_(std::move(request)), hooks_(std::move(hooks)) {}

  static void start(const std::shared_ptr<Reader>& self, Session& session) {
    boost::asio::co_spawn(session.io, read(self, *session.client),
                          boost::asio::bind_cancellation_slot(self->cancel_.slot(), boost::asio::detached));
  }

  void stop() {
    if (is_over_) return;
    is_over_ = true;
    stop_.stop();
    cancel_.emit(boost::asio::cancellation_type::terminal);
  }

 private:
  static boost::asio::awaitable<void> read(std::shared_ptr<Reader> self, kube::KubeClient& client) {
    // Bookmarks come about every minute, so a stream that is silent for longer is dead.
    constexpr kube::Duration idle_timeout = std::chrono::seconds{90};
    std::optional<Error> failure;
    kube::StreamSink sink;
    sink.stop = &self->stop_;
    sink.on_response = [&failure](const kube::Response& response) {
      if (response.status == 200) return;
      if (const auto classified = kube::classify(response, "watch"); !classified) failure = classified.error();
    };
    sink.on_bytes = [&self](std::string_view bytes) { self->on_bytes(bytes); };
    const auto end = co_await client.stream(self->request_, sink, idle_timeout);
    if (!failure && !end) failure = end.error();
    if (self->is_over_) co_return;
    self->is_over_ = true;
    self->hooks_.ended(failure);
  }

  void on_bytes(std::string_view bytes) {
    const auto lines = lines_.feed(bytes);
    if (!lines) return fail(lines.error());
    for (const std::string& line : *lines) {
      if (is_over_) return;
      const auto event = kube::parse_watch_line(line);
      if (!event) return fail(event.error());
      hooks_.changed(*event);
    }
  }

  void fail(const Error& error) {
    if (is_over_) return;
    stop();
    hooks_.ended(error);
  }

  kube::Request request_;
  Hooks hooks_;
  kube::LineSplitter lines_;
  kube::StreamStop stop_;                    // stops an open stream, also from inside of the sink
  boost::asio::cancellation_signal cancel_;  // stops a stream that is still connecting
  bool is_over_ = false;
};

WatchStream::WatchStream(Session& session, kube::Request request, Hooks hooks)
    : reader_(std::make_shared<Reader>(std::move(request), std::move(hooks))) {
  Reader::start(reader_, session);
}

WatchStream::~WatchStream() {
  reader_->stop();
}

}  // namespace konductor::kondctl
