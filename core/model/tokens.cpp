#include "core/model/tokens.hpp"

#include "kube/values/resource_version.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <limits>

namespace konductor::core {
namespace {

constexpr std::uint64_t largest_batch = 1000;  // most grants that one write of the ledger can record
constexpr std::uint64_t largest_token = std::numeric_limits<std::int64_t>::max();
/// A small resourceVersion V stands for the tokens from V * largest_batch on. A large one stands for the single token
/// large_offset + V, which is above all tokens of small versions and of releases up to 0.4.0.
constexpr std::uint64_t large_offset = std::uint64_t{1} << 62U;
/// The largest resourceVersion after whose token another batch of tokens still fits into 64 bits.
constexpr std::uint64_t largest_version = largest_token - large_offset - largest_batch;

/// Returns the lowest number from which the next grants may count up.
///
/// Invariants, as long as the primitive stays in one store and nobody edits its ledger:
/// 1. No token is above the bound of the write that records it. The bound of a small version V is V * 1000, and that of
///    a large version is 2^62 + V. With small versions this holds because one write records at most 1000 grants, and
///    raises the version by at least 1. The comments in the function give the reasons for large versions.
/// 2. The first token of a primitive is above the bound of the primitive's first version. That version is higher than
///    each version of a deleted primitive of this name, so by the first invariant no token is repeated.
///
/// Example with small versions: at version 500, two grants get the tokens 500,001 and 500,002. The primitive is deleted
/// and created again. Its first grant, at version 510, gets the token 510,001.
///
/// Example with large versions: `seen` is the primitive's first version F, and nothing was granted yet. At version F +
/// 500 the floor is 2^62 + F. At version F + 5000 the floor is 2^62 + F + 4000.
std::uint64_t token_floor(const Ledger& ledger, std::uint64_t rv) noexcept {
  if (!is_large_version(rv)) return rv * largest_batch;
  // No token may exceed that of the version that records it, or a recreated primitive could repeat it. One write
  // records up to a batch of grants, so start a batch behind the current version.
  std::uint64_t version = rv - largest_batch;
  // That may be below the tokens of a deleted primitive, so the first grant starts at this primitive's first version,
  // which is in `seen`. Tokens still cannot overtake versions: each granted claim has had a write since then.
  if (ledger.last_token == 0) version = std::clamp(kube::parse_resource_version(ledger.seen).value_or(rv), version, rv);
  return large_offset + std::min(version, largest_version);
}

}  // namespace

bool is_large_version(std::uint64_t rv) noexcept {
  return rv > large_offset / largest_batch;
}

std::int64_t token_base(const Ledger& ledger, std::uint64_t primitive_rv) noexcept {
  return std::max(ledger.last_token, static_cast<std::int64_t>(token_floor(ledger, primitive_rv)));
}

std::optional<std::string> find_token_shortage(const Ledger& ledger, const Primitive& primitive) {
  // `primitive.rv` is 0 if the version has more than 64 bits, so check the length of its text too.
  if (primitive.rv > largest_version ||
      primitive.resource_version.size() > std::numeric_limits<std::uint64_t>::digits10)
    return fmt::format(
        "nothing is granted, because no fencing token of 64 bits can follow the resourceVersion {}. Use a cluster "
        "whose resourceVersions are at most {}",
        primitive.resource_version, largest_version);
  if (ledger.last_token > static_cast<std::int64_t>(largest_token - largest_batch))
    return fmt::format(
        "nothing is granted, because too few fencing tokens of 64 bits are left after status.ledger.lastToken {}. If "
        "somebody has edited that field, set it back to the largest token that was granted",
        ledger.last_token);
  return std::nullopt;
}

}  // namespace konductor::core
