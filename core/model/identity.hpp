#pragma once

#include <string>
#include <string_view>

namespace konductor::core {

/// A typed name with this prefix is meant as it stands, even if it looks like a variable. The prefix is not stored.
inline constexpr std::string_view verbatim_prefix = "verbatim:";

/// Returns the text that a claim stores for a typed key, holder or participant.
[[nodiscard]] std::string_view stored_text(std::string_view typed);

/// Returns the rest of a sentence if a typed name contains a variable that was not expanded, or else an empty text. All
/// workloads would share such a name in silence.
[[nodiscard]] std::string why_unexpanded(std::string_view typed);

/// Returns why a text cannot be stored in a claim's identity_field, as the rest of a sentence, or an empty text.
[[nodiscard]] std::string why_not_identity(std::string_view text);

}  // namespace konductor::core
