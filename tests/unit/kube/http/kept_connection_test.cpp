#include "kube/http/http_transport.hpp"
#include "tests/support/run_coroutine.hpp"
#include "tests/support/scripted_server.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <gtest/gtest.h>

#include <chrono>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kube {
namespace {

using namespace std::chrono_literals;
using namespace konductor::tests;

/// A client and a server, to see which connection a request takes.
class KeptConnection : public testing::Test {
 protected:
  void connect_to(std::vector<ConnectionScript> scripts, bool streams_take_idle = false) {
    server_.emplace(context_, std::move(scripts));
    auto where = std::make_shared<Server>();
    where->host = "127.0.0.1";
    where->port = server_->port();
    where->origin = server_->url();
    settings_.streams_take_idle = streams_take_idle;
    transport_.emplace(context_.get_executor(), std::move(where), settings_);
  }
  Result<kube::Response> get(Duration timeout = 5s) {
    kube::Request request;
    request.target = "/api";
    return run(context_, transport_->send(request, "", timeout));
  }
  void get_at_once(std::size_t requests) {
    kube::Request request;
    request.target = "/api";
    std::size_t finished = 0;
    const auto count = [&finished](const std::exception_ptr&, const Result<kube::Response>& response) {
      EXPECT_TRUE(response.has_value());
      ++finished;
    };
    for (std::size_t i = 0; i < requests; ++i)
      boost::asio::co_spawn(context_, transport_->send(request, "", 5s), count);
    while (finished < requests && context_.run_one_for(10s) != 0) {
    }
  }
  Result<void> stream() {
    StreamSink sink;
    sink.on_response = [](const kube::Response&) {};
    sink.on_bytes = [this](std::string_view bytes) { bytes_ += bytes; };
    kube::Request request;
    request.target = "/watch";
    return run(context_, transport_->stream(request, "", sink, 5s));
  }
  void await_connection(std::size_t number = 1) {
    while (server_->connections() < number && context_.run_one_for(10s) != 0) {
    }
  }

  boost::asio::io_context context_;
  std::optional<ScriptedServer> server_;
  std::optional<HttpTransport> transport_;
  TransportSettings settings_;
  std::string bytes_;
};

TEST_F(KeptConnection, carries_nothing_before_a_request_needs_it) {
  connect_to({{ReadRequest{}, answer(200, "ok")}});
  transport_->prepare();
  await_connection();
  EXPECT_EQ(server_->connections(), 1U);
  EXPECT_TRUE(server_->requests().empty());
  EXPECT_EQ(get().value().body, "ok");
  EXPECT_EQ(server_->connections(), 1U);
}

TEST_F(KeptConnection, is_taken_by_a_request_that_comes_while_it_is_being_opened) {
  connect_to({{ReadRequest{}, answer(200, "ok")}});
  transport_->prepare();
  transport_->prepare();
  EXPECT_EQ(get().value().body, "ok");
  EXPECT_EQ(server_->connections(), 1U);
}

TEST_F(KeptConnection, reports_its_failure_only_to_the_request_that_needs_it) {
  connect_to({});
  const std::string url = server_->url();
  server_->refuse();
  transport_->prepare();
  const auto failed = get();
  EXPECT_EQ(failed.error().code, Errc::unavailable);
  EXPECT_EQ(failed.error().detail, "connect to " + url + ": connection refused");
}

TEST_F(KeptConnection, ends_in_silence_if_no_request_needs_it) {
  connect_to({{ReadRequest{}}});
  transport_->prepare();
  await_connection();
  transport_.reset();
  context_.poll();
  EXPECT_TRUE(server_->requests().empty());
}

TEST_F(KeptConnection, replaces_one_that_the_server_has_closed_since) {
  connect_to({{ReadRequest{}, Close{}}, {ReadRequest{}, answer(200, "ok")}});
  transport_->prepare();
  await_connection();
  EXPECT_EQ(get().value().body, "ok");
  EXPECT_EQ(server_->requests().size(), 2U);
}

TEST_F(KeptConnection, carries_a_stream_after_a_request_if_streams_may_take_it) {
  connect_to({{ReadRequest{}, answer(200, "ok"), ReadRequest{}, chunked_head(), chunk("a"), last_chunk()}}, true);
  EXPECT_EQ(get().value().body, "ok");
  EXPECT_TRUE(stream().has_value());
  EXPECT_EQ(bytes_, "a");
  EXPECT_EQ(server_->connections(), 1U);
}

TEST_F(KeptConnection, carries_no_stream_otherwise) {
  connect_to({{ReadRequest{}, answer(200, "ok"), Hold{}}, {ReadRequest{}, chunked_head(), chunk("a"), last_chunk()}});
  EXPECT_EQ(get().value().body, "ok");
  EXPECT_TRUE(stream().has_value());
  EXPECT_EQ(bytes_, "a");
  EXPECT_EQ(server_->connections(), 2U);
}

TEST_F(KeptConnection, carries_a_stream_if_a_burst_of_requests_has_left_a_surplus) {
  const ConnectionScript answers = {ReadRequest{}, answer(200, "ok"), ReadRequest{}, answer(200, "ok")};
  connect_to({answers, answers, answers, answers});
  get_at_once(3);
  ASSERT_EQ(server_->connections(), 3U);
  EXPECT_TRUE(stream().has_value());
  EXPECT_EQ(server_->connections(), 3U);
  EXPECT_TRUE(stream().has_value());
  EXPECT_EQ(server_->connections(), 4U) << "the requests keep two connections";
}

TEST_F(KeptConnection, is_dropped_when_another_kept_connection_has_gone_silent) {
  const ConnectionScript goes_silent = {ReadRequest{}, answer(200, "ok"), Hold{}};
  connect_to({goes_silent, goes_silent, goes_silent, {ReadRequest{}, answer(200, "new")}});
  get_at_once(3);
  ASSERT_EQ(server_->connections(), 3U);
  EXPECT_EQ(get(20ms).error().code, Errc::timeout);
  EXPECT_EQ(get().value().body, "new");
}

TEST_F(KeptConnection, is_no_part_of_a_surplus_once_the_server_has_closed_it) {
  const ConnectionScript closes = {ReadRequest{}, answer(200, "ok"), Close{}};
  const ConnectionScript answers = {ReadRequest{}, answer(200, "ok"), ReadRequest{}, answer(200, "ok")};
  connect_to({closes, answers, answers, answers});
  get_at_once(3);
  ASSERT_EQ(server_->connections(), 3U);
  EXPECT_TRUE(stream().has_value());
  EXPECT_EQ(server_->connections(), 4U) << "the requests keep the two connections that are still open";
}

TEST_F(KeptConnection, is_opened_for_an_expected_stream_beside_the_second_request) {
  ConnectionScript answers;
  for (int i = 0; i < 4; ++i) answers.insert(answers.end(), {ReadRequest{}, answer(200, "ok")});
  settings_.expects_stream = true;
  connect_to({answers, answers, answers});
  EXPECT_TRUE(get().has_value());
  EXPECT_EQ(server_->connections(), 1U);
  EXPECT_TRUE(get().has_value());
  await_connection(2);
  EXPECT_EQ(server_->connections(), 2U);
  EXPECT_TRUE(stream().has_value());
  EXPECT_TRUE(get().has_value());
  EXPECT_EQ(server_->connections(), 2U);
  EXPECT_TRUE(stream().has_value());
  EXPECT_EQ(server_->connections(), 3U) << "a later stream leaves the requests their connection";
}

TEST_F(KeptConnection, is_replaced_for_a_stream_if_the_server_closes_it_without_an_answer) {
  connect_to({{ReadRequest{}, answer(200, "ok"), ReadRequest{}, Close{}},
              {ReadRequest{}, chunked_head(), chunk("a"), last_chunk()}},
             true);
  EXPECT_EQ(get().value().body, "ok");
  EXPECT_TRUE(stream().has_value());
  EXPECT_EQ(bytes_, "a");
  EXPECT_EQ(server_->requests().size(), 3U);
}

}  // namespace
}  // namespace konductor::kube
