#pragma once

#include "core/model/kind.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// The grammar of `kondctl run --with` and of the annotation `for`: each item KIND/[NAMESPACE/]NAME[=UNITS] is followed
/// by its options NAME[=VALUE].
namespace konductor::core {

/// People can write an option as a flag ("left") or as a field of the claim ("side=Left"). This has both spellings. One
/// that the kind does not know stays as it was typed.
struct ListedOption {
  struct Spelling {
    std::string name;  // in lower case
    std::optional<std::string> value;
  };
  std::string text;
  Spelling flag;
  Spelling field;
};

struct ListedClaim {
  std::string text;                       // without the options
  const KindDeclaration* kind = nullptr;  // null: `text` does not begin with a known KIND/
  std::string path;                       // NAME or NAMESPACE/NAME
  std::optional<std::string> units;
  std::vector<ListedOption> options;
};

/// The caller splits the list into `words`, because a blank ends a value in an annotation, but not in a flag. It also
/// checks names and values, by what it can ask for.
[[nodiscard]] std::vector<ListedClaim> parse_claim_list(std::span<const std::string> words,
                                                        std::span<const KindDeclaration> kinds);

/// Returns the kind with this singular, plural or short name, or null. Its API group may follow after a dot.
[[nodiscard]] const KindDeclaration* kind_named(std::span<const KindDeclaration> kinds, std::string_view word);

}  // namespace konductor::core
