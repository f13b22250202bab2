#include "kondctl/client/read_queue.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

namespace konductor::kondctl {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr kube::MonoTime planned_at{seconds{100}};

kube::Request numbered_read(int number) {
  kube::Request request;
  request.target = "/" + std::to_string(number);
  return request;
}

kube::Response response_with(int status, std::string body = {}, int retry_after_s = 0) {
  return {status, std::move(body), retry_after_s, /*date=*/{}};
}

/// The queue gives the read with the number n the ID n.
ReadQueue queue_of(int reads, std::size_t max_in_flight) {
  ReadQueue queue(max_in_flight);
  for (int number = 0; number < reads; ++number) queue.add({numbered_read(number), seconds{10}});
  return queue;
}

std::vector<ReadQueue::Id> send_all(ReadQueue& queue) {
  std::vector<ReadQueue::Id> sent;
  while (const auto next = queue.send_next(planned_at)) sent.push_back(next->id);
  return sent;
}

TEST(ReadQueue, sends_in_order_and_keeps_the_limit) {
  ReadQueue queue = queue_of(5, 3);
  EXPECT_THAT(send_all(queue), ElementsAre(0, 1, 2));
  queue.finish(1, response_with(200), planned_at);
  EXPECT_THAT(send_all(queue), ElementsAre(3));
}

TEST(ReadQueue, gives_each_response_to_its_request_once) {
  ReadQueue queue = queue_of(2, 2);
  send_all(queue);
  queue.finish(1, response_with(403, "second"), planned_at);
  EXPECT_TRUE(queue.is_in_flight(numbered_read(0)));
  EXPECT_FALSE(queue.is_in_flight(numbered_read(1)));
  queue.finish(0, response_with(200, "first"), planned_at);
  EXPECT_EQ(queue.take(numbered_read(0), planned_at).value()->body, "first");
  EXPECT_FALSE(queue.take(numbered_read(0), planned_at));
  EXPECT_FALSE(queue.take(numbered_read(7), planned_at));
  EXPECT_EQ(queue.take(numbered_read(1), planned_at).value()->body, "second");
}

TEST(ReadQueue, drops_skipped_reads_but_counts_those_in_flight) {
  ReadQueue queue = queue_of(6, 2);
  send_all(queue);
  EXPECT_FALSE(queue.is_in_flight(numbered_read(3)));
  EXPECT_FALSE(queue.take(numbered_read(3), planned_at));
  EXPECT_THAT(send_all(queue), IsEmpty());
  queue.finish(0, response_with(200), planned_at);
  EXPECT_THAT(send_all(queue), ElementsAre(4));
}

TEST(ReadQueue, sends_no_more_after_a_server_failure) {
  const Result<kube::Response> failures[] = {response_with(429), response_with(503),
                                             std::unexpected(Error{Errc::timeout, "timed out"})};
  for (const auto& failure : failures) {
    ReadQueue queue = queue_of(4, 2);
    send_all(queue);
    queue.finish(0, failure, planned_at);
    EXPECT_THAT(send_all(queue), IsEmpty());
    EXPECT_TRUE(queue.take(numbered_read(0), planned_at + seconds{5}));
    EXPECT_TRUE(queue.is_in_flight(numbered_read(1)));
    EXPECT_FALSE(queue.is_in_flight(numbered_read(2)));
  }
}

TEST(ReadQueue, discards_a_throttled_response_after_its_pause) {
  ReadQueue queue = queue_of(2, 2);
  for (const ReadQueue::Id id : send_all(queue)) queue.finish(id, response_with(429, {}, 1), planned_at);
  EXPECT_TRUE(queue.take(numbered_read(0), planned_at));
  EXPECT_FALSE(queue.take(numbered_read(1), planned_at + seconds{1}));
}

TEST(ReadQueue, discards_a_response_that_is_too_old) {
  for (const int age : {1, 2}) {
    ReadQueue queue(1);
    queue.add({.request = numbered_read(0), .timeout = seconds{10}, .max_age = seconds{2}});
    queue.finish(send_all(queue).at(0), response_with(200), planned_at);
    EXPECT_EQ(queue.take(numbered_read(0), planned_at + seconds{age}).has_value(), age == 1);
  }
}

TEST(ReadQueue, starts_the_timeout_when_it_sends_and_keeps_the_deadline) {
  ReadQueue queue(3);
  for (int number = 0; number < 3; ++number) queue.add({numbered_read(number), seconds{10}, planned_at + seconds{20}});
  EXPECT_EQ(queue.send_next(planned_at + seconds{5}).value().timeout, seconds{10});
  EXPECT_EQ(queue.send_next(planned_at + seconds{17}).value().timeout, seconds{3});
  EXPECT_EQ(queue.send_next(planned_at + seconds{30}).value().timeout, kube::Duration{1});
}

}  // namespace
}  // namespace konductor::kondctl
