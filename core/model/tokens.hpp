#pragma once

#include "core/model/ledger.hpp"
#include "core/model/primitive.hpp"

#include <cstdint>
#include <string>

/// How fencing tokens follow from resourceVersions. docs/decisions/0041-large-versions.md has the proof that they grow.
namespace konductor::core {

/// The reason of the condition Ready if why_no_tokens() has a message.
inline constexpr const char* tokens_exhausted = "TokensExhausted";

/// Returns whether a resourceVersion is too large to have 1000 tokens, as those of GKE are. It then has one.
[[nodiscard]] bool is_large_version(std::uint64_t rv) noexcept;

/// Returns the token below the next one. New tokens are above last_token, and above those of each deleted primitive of
/// the same name. Ask why_no_tokens() before you add to the result.
[[nodiscard]] std::int64_t token_base(const Ledger& ledger, std::uint64_t primitive_rv) noexcept;

/// Says why the tokens of another batch of grants would not fit into 64 bits. Empty if they fit.
[[nodiscard]] std::string why_no_tokens(const Ledger& ledger, const Primitive& primitive);

}  // namespace konductor::core
