#pragma once

#include "kube/client/elector.hpp"
#include "tests/unit/kube/client/lease_server.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <variant>

namespace konductor::kube::electing {

using namespace std::chrono_literals;

inline ElectorSettings settings_of(const std::string& identity) {
  return {.ns = "sys",
          .name = "op",
          .identity = identity,
          .lease_duration = 15s,
          .renew_deadline = 10s,
          .retry_period = 2s,
          .poll_period = 2s};
}

/// One elector `a` before a server on which others write too.
class ElectorTest : public testing::Test {
 protected:
  std::string resume(const Elector::Event& event) {
    const Elector::Action action = elector.resume(event, {now, WallTime{now.time_since_epoch()}});
    if (std::holds_alternative<Elector::Done>(action)) return "done";
    if (const auto* wait = std::get_if<Elector::Wait>(&action)) {
      until = wait->until;
      return "wait " + std::to_string((wait->until - now) / 1ms);
    }
    request = std::get<Elector::Send>(action).request;
    until = std::get<Elector::Send>(action).until;
    return std::string(kube::to_string(request.method));
  }

  /// The server executes the request under way and its answer arrives `later`.
  std::string answered(Duration later = 0ms) {
    const kube::Response response = server.execute(request);
    now += later;
    return resume(Elector::ResponseReceived{response});
  }
  std::string lost(Errc code = Errc::unavailable) {
    return resume(Elector::ResponseReceived{std::unexpected(Error{code, "lost"})});
  }
  std::string refused(int status) {
    return resume(Elector::ResponseReceived{kube::Response{.status = status, .body = "{}", .date = {}}});
  }
  std::string waited() {
    now = until;
    return resume(Elector::WaitOver{});
  }

  void become_leader() {
    ASSERT_EQ(resume(Elector::Started{}), "GET");
    ASSERT_EQ(answered(), "POST");
    ASSERT_EQ(answered(), "wait 2000");
    ASSERT_TRUE(elector.leading());
  }

  test::LeaseServer server;
  Elector elector{settings_of("a")};
  MonoTime now{1000s};
  MonoTime until{};
  kube::Request request;
};

}  // namespace konductor::kube::electing
