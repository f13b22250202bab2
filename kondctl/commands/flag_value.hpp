#pragma once

#include "core/model/kind.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <string>
#include <string_view>

/// These functions turn texts of the command line into values. Errors are Errc::bad_config, and name the flag.
namespace konductor::kondctl {

struct IntegerRange {
  std::int64_t minimum = std::numeric_limits<std::int64_t>::min();
  std::int64_t maximum = std::numeric_limits<std::int64_t>::max();
};

inline constexpr IntegerRange priority_range{-1000000, 1000000};

Result<std::int64_t> parse_integer_flag(std::string_view flag, std::string_view text, IntegerRange range);
/// `range` is in microseconds.
Result<kube::Duration> parse_duration_flag(std::string_view flag, std::string_view text, IntegerRange range);
/// Returns whether the flag may be repeated: each value makes an element of a list.
[[nodiscard]] bool may_repeat(const core::FlagDeclaration& flag);
/// Returns `text` in the spelling of `spec_schema`, if that lists the values of the flag's field. Letter case does not
/// count. A text that is not listed comes back as it is.
[[nodiscard]] std::string as_listed(const std::string& spec_schema, const core::FlagDeclaration& flag,
                                    const std::string& text);
/// Returns the value that a boolean flag chooses for a field whose schema lists texts: the one that equals the flag's
/// name. Empty for all other flags.
[[nodiscard]] std::string choice_of(const std::string& spec_schema, const core::FlagDeclaration& flag);

/// Returns the value of a claim's identity_field. Blanks at its ends do not count, such as the line end of a file.
Result<std::string> parse_identity(std::string_view flag, std::string_view text);

/// Returns the value of a declared flag as JSON text, ready for the object.
Result<std::string> parse_declared_flag(const core::FlagDeclaration& flag, std::string_view text);
/// Like parse_declared_flag(), for one of `command.flags`. The value of a reset is read as the identity of a claim.
Result<std::string> parse_flag_of(const core::CommandDeclaration& command, const core::FlagDeclaration& flag,
                                  std::string_view text);
/// Checks that a text for a claim is not longer than the schema of its kind allows. `word` names the flag or variable
/// that the text comes from.
Result<void> check_length(const core::KindDeclaration& kind, const core::FlagDeclaration& flag, const std::string& word,
                          std::string_view text);

}  // namespace konductor::kondctl
