#include "kondctl/commands/missing_kinds.hpp"

#include "kondctl/commands/arguments.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/with_flag.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <utility>

namespace konductor::kondctl {
namespace {

using kube::text_at;
using nlohmann::json;

std::string plugin_title(const std::optional<core::PluginOrigin>& origin) {
  return origin && !origin->name.empty() ? origin->name + " " + origin->version : std::string{};
}

std::string missing_plugin_message(const std::string& kinds, const std::string& group, const std::string& plugin) {
  constexpr std::size_t max_bytes = 1000;
  std::string message;
  if (plugin.empty()) {
    message = fmt::format(
        "this kondctl lacks the plugin for the cluster's {} ({}); ask the cluster's administrator for its name", kinds,
        group);
  } else {
    message = fmt::format("this kondctl lacks the plugin {} for the cluster's {} ({})", plugin, kinds, group);
  }
  return kube::one_line(message, max_bytes);
}

}  // namespace

std::span<const json> elements_at(const json& object, std::string_view key) {
  const json* list = kube::find_field(object, key);
  if (list == nullptr || !list->is_array()) return {};
  return list->get_ref<const json::array_t&>();
}

MissingKinds::MissingKinds(const json& groups, std::span<const core::KindDeclaration> loaded) {
  for (const json& group : elements_at(groups, "items")) {
    for (const json& version : elements_at(group, "versions")) {
      for (const json& resource : elements_at(version, "resources")) {
        const auto is_ours = [](const json& category) { return text_at(category, "") == "konductor"; };
        if (std::ranges::none_of(elements_at(resource, "categories"), is_ours)) continue;
        const std::string& plural = text_at(resource, "resource");
        Type type{text_at(group, "metadata.name"),
                  text_at(resource, "responseKind.kind"),
                  {plural, text_at(resource, "singularResource")}};
        for (const json& name : elements_at(resource, "shortNames")) type.names.push_back(text_at(name, ""));
        const auto declares_type = [&](const core::KindDeclaration& kind) {
          return kind.group == type.group && (kind.names.plural == plural || kind.claim.plural == plural);
        };
        if (std::ranges::none_of(loaded, declares_type)) types_.push_back(std::move(type));
      }
    }
  }
}

void MissingKinds::name_plugins(const core::PluginOrigins& origins) {
  for (Type& type : types_) {
    // The key is the name of the CRD, PLURAL.GROUP.
    const auto found = origins.find(type.names.front() + "." + type.group);
    if (found != origins.end() && plugin_title(type.origin).empty()) type.origin = found->second;
  }
}

std::vector<std::string> MissingKinds::sentences() const {
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> kinds;  // by group and plugin
  for (const Type& type : types_) {
    // Leave claims out. Only primitives have an origin, so a type without one is a claim if its group has any origin.
    const auto is_primitive_of_group = [&type](const Type& other) { return other.group == type.group && other.origin; };
    if (type.origin || std::ranges::none_of(types_, is_primitive_of_group))
      kinds[{type.group, plugin_title(type.origin)}].push_back(type.kind);
  }
  std::vector<std::string> messages;
  messages.reserve(kinds.size());
  for (const auto& [source, names] : kinds) {
    const auto& [group, plugin] = source;
    messages.push_back(missing_plugin_message(fmt::to_string(fmt::join(names, ", ")), group, plugin));
  }
  return messages;
}

std::optional<std::string> MissingKinds::find_message_about(std::string_view word) const {
  const std::string wanted = kube::in_lower_case(word);
  for (const Type& type : types_) {
    const auto matches = [&](const std::string& name) { return wanted == name || wanted == name + "." + type.group; };
    if (std::ranges::any_of(type.names, matches))
      return missing_plugin_message(type.kind, type.group, plugin_title(type.origin));
  }
  return std::nullopt;
}

std::vector<std::string> unknown_kind_words(std::span<const std::string> args,
                                            std::span<const core::KindDeclaration> kinds) {
  std::vector<std::string> words;
  for (const std::string& value : given_to("--with", args))
    for (const core::ListedClaim& claim : claims_in_flag(value, kinds)) words.push_back(claim.text);
  const std::vector<std::string> first = leading_words(as_commands(args, kinds), 2);
  if (!first.empty() && first[0] == "check" && is_host_command(first[0], kinds)) words = given_to("--try", args);
  if (first.size() == 2 && (first[0] == "status" || first[0] == "man")) words.push_back(first[1]);
  if (first.size() == 2 && first[0] == "explain") words.push_back(first[1].substr(0, first[1].find('.')));
  if (!first.empty() && !is_reserved_word(first[0]) && !is_host_command(first[0], kinds)) words.push_back(first[0]);
  for (std::string& word : words) {
    const std::string kind = word.substr(0, word.find('/'));
    word = kube::in_lower_case(kube::trimmed(kind));
  }
  std::erase_if(words, [kinds](const std::string& word) { return kind_named(kinds, word) != nullptr; });
  return words;
}

}  // namespace konductor::kondctl
