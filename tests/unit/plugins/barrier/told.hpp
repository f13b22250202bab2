#pragma once

#include "barrier/decide.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

/// Barriers in few words, for tests.
namespace konductor::barrier {

inline constexpr std::int64_t second = 1'000'000;
inline constexpr std::int64_t minute = 60 * second;

inline Spec waits_for(std::int64_t expected, std::optional<std::int64_t> quorum = {}) {
  Spec spec;
  spec.expected = expected;
  spec.quorum = quorum;
  return spec;
}

inline Spec with_timeout(Spec spec, std::int64_t timeout = 10 * minute, bool at_timeout = false) {
  spec.timeout = timeout;
  spec.timeout_text = std::to_string(timeout / minute) + "m";
  spec.at_timeout = at_timeout;
  return spec;
}

inline Spec reusable(Spec spec) {
  spec.reusable = true;
  return spec;
}

/// Numbered participants of one Indexed Job, one a second from `since` on.
inline std::vector<Arrival> indexes(const std::vector<int>& numbers, std::optional<std::int64_t> round = {},
                                    std::int64_t since = 0) {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> made;
    for (int i = 0; i < 100; ++i) made.push_back("5c1f/" + std::to_string(i));
    return made;
  }();
  std::vector<Arrival> arrivals;
  for (const int number : numbers) {
    arrivals.push_back({names.at(static_cast<std::size_t>(number)), since, round});
    since += second;
  }
  return arrivals;
}

inline std::vector<Arrival> operator+(std::vector<Arrival> left, const std::vector<Arrival>& right) {
  left.append_range(right);
  return left;
}

/// Decisions one after another, each from what the one before committed.
struct Told {
  Spec spec;
  State state = {};

  Decision operator()(const std::vector<Arrival>& arrivals, std::int64_t now = minute) {
    Decision decision = decide(spec, state, arrivals, now);
    state = decision.state;
    return decision;
  }
};

}  // namespace konductor::barrier
