#pragma once

#include "core/model/ledger.hpp"
#include "core/model/primitive.hpp"
#include "core/model/reasons.hpp"

#include <cstdint>
#include <optional>
#include <string>

/// The ledger stores the last fencing token, but is lost if the primitive is deleted and created again. So tokens also
/// have a floor that grows with the primitive's resourceVersion.
namespace konductor::core {

/// Returns whether `rv` is too large to be multiplied by 1000, as on GKE. Each version then yields one token, not 1000.
[[nodiscard]] bool is_large_version(std::uint64_t rv) noexcept;

/// Returns the number from which the next grants count up: the last token, or the floor. It is valid only if
/// find_token_shortage() finds nothing.
[[nodiscard]] std::int64_t token_base(const Ledger& ledger, std::uint64_t primitive_rv) noexcept;

/// Returns an error message if the tokens of another batch of grants would overflow 64 bits.
[[nodiscard]] std::optional<std::string> find_token_shortage(const Ledger& ledger, const Primitive& primitive);

}  // namespace konductor::core
