#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The spec and state of a Once, and their JSON. A Once remembers which keys have succeeded, so that each runs once.
namespace konductor::once {

inline constexpr std::size_t max_successes = 100;  // stored with their keys, at most 243 bytes each
inline constexpr std::size_t max_older = 1000;     // stored without their keys, 32 bytes each
/// In the dense form, which a state takes when it has more successes than those two limits allow:
inline constexpr std::size_t max_keys = 4000;
inline constexpr std::size_t max_dense_successes = 10;  // stored with their keys
inline constexpr std::size_t dense_digest_size = 14;    // bytes for each other key
inline constexpr std::size_t max_resets = 100;
inline constexpr std::int64_t max_parallel = 100;

/// An element of spec.resets. It makes the Once forget the success of `key`, one time.
struct Reset {
  std::string key;
  std::string since;
};

struct Spec {
  std::string since;  // spec.since; a new value forgets all successes
  std::int64_t parallel = 1;
  std::vector<Reset> resets;
};

/// A recent success. It is identified by the key's digest, because 100 full keys may not fit into the state's 64 KiB.
struct Success {
  std::string digest;
  std::string key;  // as shown_key() gives it
  std::string at;   // RFC 3339
};

/// The compact form of a success that is no longer among the `max_successes` newest.
struct OlderSuccess {
  std::string digest;    // as short_digest() gives it
  std::uint32_t at = 0;  // seconds since 1970
};

struct State {
  std::string since;                       // the spec.since under which these successes were recorded
  std::vector<Success> successes;          // the oldest first
  std::int64_t token = 0;                  // the highest fencing token with a recorded success; survives resets
  std::vector<OlderSuccess> older = {};    // before those of `successes`, the oldest first
  std::string dense = {};                  // instead of `older`: each dense_digest(), the oldest first
  std::vector<std::int64_t> running = {};  // tokens below `token` whose holders may still report a success
  std::vector<std::string> resets = {};    // a digest of each element of spec.resets that was applied
};

/// Returns 32 hexadecimal digits: FNV-1a with 128 bits. Stored states have them, so this function must never change.
/// It need not resist forgery, because a user who may claim can report a success for any key.
std::string digest_of(std::string_view key);

std::string_view short_digest(std::string_view digest);  // returns the last 96 bits of a digest

/// Returns the last 84 bits of a digest or a short digest, in Base64. Stored states have them too.
std::string dense_digest(std::string_view digest);

OlderSuccess without_key(const Success& success);

std::string shown_key(std::string_view key);  // returns the key for messages: on one line, and shortened

std::optional<Spec> parse_spec(std::string_view json);  // nothing if the spec is invalid

/// Returns nothing if the JSON is not a valid state. A damaged state must not count as "nothing is done".
std::optional<State> parse_state(std::string_view json);

std::string to_json(const State& state);

}  // namespace konductor::once
