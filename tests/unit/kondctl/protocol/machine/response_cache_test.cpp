#include "kondctl/protocol/machine/response_cache.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <string>

namespace konductor::kondctl {
namespace {

constexpr kube::MonoTime cache_expiry{std::chrono::seconds{10}};
constexpr kube::MonoTime before_expiry = cache_expiry - kube::Duration{1};

kube::Request read_of(const std::string& target) {
  kube::Request request;
  request.target = target;
  return request;
}

kube::Response response_with(int status) {
  kube::Response response;
  response.status = status;
  return response;
}

TEST(ResponseCache, returns_a_success_for_the_same_request_until_it_expires) {
  ResponseCache cache;
  cache.store(read_of("/a"), response_with(201), cache_expiry);
  ASSERT_NE(cache.find(read_of("/a"), before_expiry), nullptr);
  EXPECT_EQ(cache.find(read_of("/a"), before_expiry)->status, 201);
  EXPECT_EQ(cache.find(read_of("/a"), cache_expiry), nullptr);
  EXPECT_EQ(cache.find(read_of("/b"), before_expiry), nullptr);
}

TEST(ResponseCache, keeps_no_failure) {
  ResponseCache cache;
  for (const int status : {301, 403, 404, 429, 500}) {
    cache.store(read_of("/a"), response_with(status), cache_expiry);
    EXPECT_EQ(cache.find(read_of("/a"), before_expiry), nullptr) << status;
  }
}

TEST(ResponseCache, does_not_grow_beyond_its_size) {
  ResponseCache cache;
  for (std::size_t i = 0; i <= ResponseCache::max_size; ++i)
    cache.store(read_of(std::to_string(i)), response_with(200), cache_expiry);
  EXPECT_EQ(cache.find(read_of("0"), before_expiry), nullptr);
  EXPECT_NE(cache.find(read_of(std::to_string(ResponseCache::max_size)), before_expiry), nullptr);
}

}  // namespace
}  // namespace konductor::kondctl
