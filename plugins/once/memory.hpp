#pragma once

#include "once/codec.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::once {

/// What the state still has of a success.
struct KnownSuccess {
  std::optional<std::string> at = {};   // RFC 3339; absent if the state has only the key's dense digest
  std::optional<std::string> key = {};  // as shown_key() gives it; absent unless the success is among the newest
};

/// Returns nothing if no success of the key is remembered.
std::optional<KnownSuccess> find_success(const State& state, std::string_view key);

std::size_t count_successes(const State& state);

std::optional<KnownSuccess> last_success(const State& state);

struct Resets {
  bool has_forgotten = false;
  std::vector<std::string_view> unknown_keys;  // keys in spec.resets that had no success to forget
};

/// Applies the resets that are new in the spec. Removing spec.since, as `kubectl replace` may do, is not a reset.
Resets apply_resets(State& state, const Spec& spec);

/// Returns whether the report of the holder with this fencing token is not recorded yet. Decisions see the same report
/// until the holder has ended, and longer if the watch lags. The key cannot tell, because a reset may have removed it.
bool is_new_report(const State& state, std::int64_t token);

/// Makes is_new_report() false for `token`, and keeps it true for the other unreported tokens of `holders`.
void note_report(State& state, std::int64_t token, const std::vector<std::int64_t>& holders);

/// Adds a success. If the state is full, drops the oldest success and returns true.
bool remember(State& state, std::string_view key, std::int64_t now);

}  // namespace konductor::once
