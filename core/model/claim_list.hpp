#pragma once

#include "core/model/kind.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// Parses the list of claims in `kondctl run --with` and in the annotation `for`. Each item is
/// KIND/[NAMESPACE/]NAME[=UNITS], followed by its options NAME[=VALUE].
namespace konductor::core {

/// An option of a listed claim. Users can write it as a flag ("left") or as a field of the claim ("side=Left"); this
/// struct has both spellings. If the kind does not know the option, both are the user's spelling.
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
  std::string text;                       // the item as the user wrote it, without the options
  const KindDeclaration* kind = nullptr;  // null: `text` does not begin with a known KIND/
  std::string path;                       // NAME or NAMESPACE/NAME
  std::optional<std::string> units;
  std::vector<ListedOption> options;
};

/// `items` is the list, already split: its separators differ between flag and annotation. The caller validates values.
[[nodiscard]] std::vector<ListedClaim> parse_claim_list(std::span<const std::string> items,
                                                        std::span<const KindDeclaration> kinds);

/// Returns the kind with this singular, plural or short name, or null. Its API group may follow after a dot.
[[nodiscard]] const KindDeclaration* kind_named(std::span<const KindDeclaration> kinds, std::string_view name);

}  // namespace konductor::core
