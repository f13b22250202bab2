#include "once/memory.hpp"

#include <konductor/time.hpp>

#include <algorithm>
#include <utility>

// The state has the successes in two lists, each with the oldest first. `successes` has the newest `max_successes`,
// each with the digest of its key, the key for messages, and the time. `older` has up to `max_older` earlier successes,
// each with only a short digest and the time in seconds. If both lists are full, the state takes the dense form:
// `dense` replaces `older`, has no times, and also takes all but `max_dense_successes` of the newest successes.
namespace konductor::once {
namespace {

constexpr std::int64_t second = 1'000'000;

template <class Successes>
auto find_digest(Successes& successes, std::string_view digest) {
  return std::ranges::find(successes, digest, &Successes::value_type::digest);
}

template <class Successes>
bool erase_digest(Successes& successes, std::string_view digest) {
  const auto found = find_digest(successes, digest);
  if (found == successes.end()) return false;
  successes.erase(found);
  return true;
}

std::size_t find_dense(const State& state, std::string_view digest) {
  if (state.dense.empty()) return std::string::npos;
  const std::string wanted = dense_digest(digest);
  std::size_t at = state.dense.find(wanted);
  while (at != std::string::npos && at % dense_digest_size != 0) at = state.dense.find(wanted, at + 1);
  return at;
}

bool erase_dense(State& state, std::string_view digest) {
  const std::size_t at = find_dense(state, digest);
  if (at == std::string::npos) return false;
  state.dense.erase(at, dense_digest_size);
  return true;
}

void make_dense(State& state) {
  for (const OlderSuccess& success : state.older) state.dense += dense_digest(success.digest);
  state.older.clear();
  while (state.successes.size() > max_dense_successes) {
    state.dense += dense_digest(state.successes.front().digest);
    state.successes.erase(state.successes.begin());
  }
}

KnownSuccess known(const Success& success) {
  return {.at = success.at, .key = success.key};
}

KnownSuccess known(const OlderSuccess& success) {
  return {.at = plugin::time_text(success.at * second)};
}

}  // namespace

std::optional<KnownSuccess> find_success(const State& state, std::string_view key) {
  const std::string digest = digest_of(key);
  if (const auto found = find_digest(state.successes, digest); found != state.successes.end()) return known(*found);
  if (find_dense(state, digest) != std::string::npos) return KnownSuccess{};
  const auto older = find_digest(state.older, short_digest(digest));
  return older == state.older.end() ? std::nullopt : std::optional(known(*older));
}

std::size_t count_successes(const State& state) {
  return state.successes.size() + state.older.size() + state.dense.size() / dense_digest_size;
}

std::optional<KnownSuccess> last_success(const State& state) {
  if (!state.successes.empty()) return known(state.successes.back());
  if (!state.dense.empty()) return KnownSuccess{};
  if (state.older.empty()) return std::nullopt;
  return known(state.older.back());
}

Resets apply_resets(State& state, const Spec& spec) {
  Resets resets;
  std::vector<std::string> applied;
  for (const Reset& reset : spec.resets) {
    applied.emplace_back(short_digest(digest_of(reset.since + ' ' + reset.key)));
    if (std::ranges::contains(state.resets, applied.back())) continue;
    const std::string digest = digest_of(reset.key);
    const bool has_erased = erase_digest(state.successes, digest) || erase_digest(state.older, short_digest(digest)) ||
                            erase_dense(state, digest);
    if (has_erased) {
      resets.has_forgotten = true;
    } else {
      resets.unknown_keys.emplace_back(reset.key);
    }
  }
  state.resets = std::move(applied);
  // `state.token` survives a reset, so that an old report is not recorded again.
  if (spec.since.empty() || spec.since == state.since) return resets;
  if (last_success(state)) resets.has_forgotten = true;
  state.since = spec.since;
  state.successes.clear();
  state.older.clear();
  state.dense.clear();
  return resets;
}

bool is_new_report(const State& state, std::int64_t token) {
  return token > state.token || std::ranges::contains(state.running, token);
}

// The state does not list every token that has reported. It has the highest such token, and the lower tokens that have
// not reported yet. Example: if the holders have the tokens 4, 5 and 6, and 5 reports first, then `state.token` becomes
// 5 and `state.running` becomes {4}.
void note_report(State& state, std::int64_t token, const std::vector<std::int64_t>& holders) {
  const std::int64_t highest = std::max(state.token, token);
  std::vector<std::int64_t> running;
  for (const std::int64_t other : holders)
    if (other != token && other < highest && is_new_report(state, other)) running.push_back(other);
  std::ranges::sort(running);
  state.running = std::move(running);
  state.token = highest;
}

bool remember(State& state, std::string_view key, std::int64_t now) {
  // A key that has already succeeded keeps the time of its first success.
  if (find_success(state, key)) return false;
  constexpr std::int64_t last_second = 253'402'300'799;  // of the year 9999
  const std::int64_t at = std::clamp<std::int64_t>(now / second, 0, last_second) * second;
  state.successes.push_back({digest_of(key), shown_key(key), plugin::time_text(at)});
  if (!state.dense.empty() || count_successes(state) > max_successes + max_older) {
    make_dense(state);
  } else if (state.successes.size() > max_successes) {
    state.older.push_back(without_key(state.successes.front()));
    state.successes.erase(state.successes.begin());
  }
  if (count_successes(state) <= max_keys) return false;
  state.dense.erase(0, dense_digest_size);
  return true;
}

}  // namespace konductor::once
