#pragma once

#include "core/model/primitive.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace konductor::core {

/// A new value of this annotation resets a primitive's Failures. It is not in the spec, so that a primitive which was
/// resumed has no field that an operator of 0.7.0 would refuse.
inline constexpr const char* resumed_annotation = "sync.konductor.io/resumed";
inline constexpr std::size_t max_resumed_bytes = 64;  // the rest of its value is ignored

inline constexpr std::size_t max_named_failures = 5;

struct FailedHolder {
  std::string claim;  // "namespace/name"
  std::string holder;
  std::string identity;
  std::string at;  // when the failure was counted, RFC 3339
  bool operator==(const FailedHolder&) const = default;
};

/// status.failures of a primitive: the holders that have failed since the last success.
struct Failures {
  std::int64_t count = 0;
  std::vector<FailedHolder> holders;        // the last of them, the newest last
  std::uint64_t version = 0;                // see NewFailure::version; of the newest
  std::optional<std::string> paused_since;  // when `count` reached spec.pauseAfterFailures; no success resets it then
  std::string resumed;                      // the resumed_annotation under which they were counted
  bool operator==(const Failures&) const = default;
};

struct NewFailure {
  const Claim* claim = nullptr;
  std::uint64_t version = 0;  // a resourceVersion of the claims, which orders failures and successes
};

[[nodiscard]] Failures failures_of(const nlohmann::json& primitive);
/// Returns null if `count` is 0.
[[nodiscard]] nlohmann::json to_json(const Failures& failures);

/// Returns spec.pauseAfterFailures, or 0 if failures never pause the primitive.
[[nodiscard]] std::int64_t failures_until_pause(const KindDeclaration& kind, const Primitive& primitive);

/// Returns the stored Failures after a resume, the newest success, and failures that are not counted yet.
/// `last_success` is a version like NewFailure::version, or 0. The same success may be passed any number of times.
[[nodiscard]] Failures next_failures(const KindDeclaration& kind, const Primitive& primitive,
                                     std::vector<NewFailure> added, std::uint64_t last_success, kube::WallTime now);

/// Returns a sentence such as "the last 3 holders have failed: job/a, job/b, job/c". `count` is above 0.
[[nodiscard]] std::string describe_failures(const Failures& failures, const KindDeclaration& kind);

}  // namespace konductor::core
