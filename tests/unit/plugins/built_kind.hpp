#pragma once

#include <konductor/testing.hpp>

#include <gtest/gtest.h>

#include <cstdint>
#include <random>
#include <string>
#include <string_view>

/// For tests that use konductor/testing.hpp on the plugins as they are built.
namespace konductor::kind_test {

using plugin::testing::Decision;
using plugin::testing::Names;
using plugin::testing::TestClaim;
using plugin::testing::World;

inline constexpr std::int64_t second = 1'000'000;

/// The first kind of lib/konductor/1/NAME.so.
const konductor_kind& built_kind(std::string_view name);

/// The kind, as a host calls it that has left out claims. The kind's own decide stays in use.
const konductor_kind& with_left_out(const konductor_kind& kind, std::int64_t units, std::int64_t waiting,
                                    std::size_t from);
/// What the last decide of with_left_out() has returned.
std::int32_t last_answer();

class Dice {
 public:
  explicit Dice(std::uint64_t seed) : random_(seed) {}
  std::int64_t from(std::int64_t least, std::int64_t most) {
    return least + static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(most - least + 1));
  }
  bool one_in(std::int64_t count) { return from(1, count) == 1; }
  /// Releases a holder or a waiting claim, if there is one.
  void release_one(World& world, const Names& names) {
    if (!names.empty()) world.release(names[random_() % names.size()]);
  }

 private:
  std::mt19937_64 random_;
};

}  // namespace konductor::kind_test
