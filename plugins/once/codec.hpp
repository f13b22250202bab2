#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// What a Once remembers, and its JSON.
namespace konductor::once {

inline constexpr std::size_t most_successes = 100;  // that the state has with their keys, at most 243 bytes each
inline constexpr std::size_t most_older = 1000;     // that it has without, 32 bytes each
inline constexpr std::size_t most_resets = 100;
inline constexpr std::int64_t most_parallel = 100;

/// Makes the Once forget one key, once.
struct Reset {
  std::string key;
  std::string since;
};

struct Spec {
  std::string since;  // empty: absent
  std::int64_t parallel = 1;
  std::vector<Reset> resets;
};

/// A state has at most 64 KiB, and 100 whole keys may not fit. So a key is known by its digest.
struct Success {
  std::string digest;
  std::string key;  // as shown_key() gives it
  std::string at;   // RFC 3339
};

struct OlderSuccess {
  std::string digest;    // as short_digest() gives it
  std::uint32_t at = 0;  // seconds since 1970
};

struct State {
  std::string since;                       // the spec.since under which these successes were recorded
  std::vector<Success> successes;          // the oldest first
  std::int64_t token = 0;                  // the highest of a holder whose success was recorded; a reset keeps it
  std::vector<OlderSuccess> older = {};    // before those of `successes`, the oldest first
  std::vector<std::int64_t> running = {};  // lower tokens than `token` whose success may still come
  std::vector<std::string> resets = {};    // a digest of each element of spec.resets that was carried out
};

/// Returns 32 hexadecimal digits: FNV-1a with 128 bits. Stored states have them, so this function must never change.
/// It need not resist forgery, because a user who may claim can report a success for any key.
std::string digest_of(std::string_view key);

/// Returns the last 96 bits of a digest.
std::string_view short_digest(std::string_view digest);

OlderSuccess without_key(const Success& success);

/// Returns the key for people: on one line, and shortened.
std::string shown_key(std::string_view key);

/// Returns nothing if the JSON is not a valid spec.
std::optional<Spec> parse_spec(std::string_view json);

/// Returns nothing if the JSON is not a valid state. A damaged state must not count as "nothing is done".
std::optional<State> parse_state(std::string_view json);

std::string to_json(const State& state);

}  // namespace konductor::once
