#pragma once

#include "core/model/kind.hpp"
#include "core/model/plugin_origin.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// Returns the elements of the array with this key, or none if the field is no array.
[[nodiscard]] std::span<const nlohmann::json> elements_at(const nlohmann::json& object, std::string_view key);

/// The kinds that the cluster has, and for which this kondctl has no plugin.
class MissingKinds {
 public:
  MissingKinds() = default;
  /// `groups` is the aggregated discovery, which every user may read. Konductor's types have a category there.
  MissingKinds(const nlohmann::json& groups, std::span<const core::KindDeclaration> loaded);

  /// Takes the plugins that are not known yet from the CRDs, or from what the operator has published.
  void name_plugins(const core::PluginOrigins& origins);

  [[nodiscard]] bool empty() const { return types_.empty(); }
  /// Returns a sentence for each plugin.
  [[nodiscard]] std::vector<std::string> sentences() const;
  /// Returns a sentence if `word` is any name of such a kind, perhaps with its group. Otherwise it is empty.
  [[nodiscard]] std::string sentence_about(std::string_view word) const;

 private:
  struct Type {
    std::string group;
    std::string kind;
    std::vector<std::string> names;  // the plural is first
    std::optional<core::PluginOrigin> origin = {};
  };
  std::vector<Type> types_;  // of primitives and of claims: discovery does not tell them apart
};

inline constexpr const char* missing_plugin_advice =
    "Install the plugin for kondctl too, as docs/using-plugins.md says. To see what is loaded or refused: kondctl "
    "plugin list";

/// Returns the words of a command line that stand in the place of a kind, and name none of `kinds`.
[[nodiscard]] std::vector<std::string> unknown_kind_words(std::span<const std::string> args,
                                                          std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::kondctl
