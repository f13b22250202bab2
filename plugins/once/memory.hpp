#pragma once

#include "once/codec.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// How the state of a Once learns and forgets successes.
namespace konductor::once {

/// Returns when the key has succeeded, in RFC 3339. Returns nothing if that is not remembered.
std::optional<std::string> time_of_success(const State& state, std::string_view key);

/// The newest success. Its key is empty if the state has only its digest.
std::optional<Success> last_success(const State& state);

struct Resets {
  bool has_forgotten = false;
  std::vector<std::string_view> in_vain;  // keys of the spec that had no success to forget
};

/// Carries out the resets of the spec that are new. A spec that loses its `since`, as by `kubectl replace`, is no
/// reset.
Resets apply_resets(State& state, const Spec& spec);

/// Returns whether the state lacks the report of the holder with this token. Decisions see the same report until its
/// holder has ended, and a view that lags shows it even after that. The token tells, because the key may have been
/// forgotten by a reset meanwhile.
bool is_new_report(const State& state, std::int64_t token);

/// Notes that the holder with `token` has reported. `holders` has the tokens of all holders.
void note_report(State& state, std::int64_t token, const std::vector<std::int64_t>& holders);

/// Adds a success. Returns the time of the oldest one if that had to be forgotten for it.
std::optional<std::string> remember(State& state, std::string_view key, std::int64_t now);

}  // namespace konductor::once
