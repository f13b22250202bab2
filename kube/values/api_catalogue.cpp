#include "kube/values/api_catalogue.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <utility>

namespace konductor::kube {
namespace {

using nlohmann::json;

constexpr std::string_view group_list = "APIGroupDiscoveryList";
constexpr const char* accept_group_list = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

constexpr int rank_of_own_group = 0;
constexpr int rank_of_kubernetes = 1;
constexpr int rank_of_third_party = 2;

int rank_of(std::string_view group, std::string_view own_group) {
  if (group == own_group) return rank_of_own_group;
  const bool is_kubernetes_group = !group.contains('.') || group.ends_with(".k8s.io");
  return is_kubernetes_group ? rank_of_kubernetes : rank_of_third_party;
}

const json& list_at(const json& object, std::string_view key) {
  static const json none = json::array();
  const json* list = find_field(object, key);
  return list != nullptr && list->is_array() ? *list : none;
}

bool has_verb(const json& resource, std::string_view verb) {
  return std::ranges::any_of(list_at(resource, "verbs"), [&](const json& entry) { return entry == verb; });
}

bool has_status(const json& resource) {
  return std::ranges::any_of(list_at(resource, "subresources"),
                             [](const json& entry) { return text_at(entry, "subresource") == "status"; });
}

std::string api_version(const std::string& group, const std::string& version) {
  return group.empty() ? version : group + '/' + version;
}

/// Returns the readings of a name with dots: NAME.GROUP, and NAME.VERSION.GROUP. Empty for a name without a dot.
std::vector<TypeName> qualified_names(const std::string& name) {
  const auto dot = name.find('.');
  if (dot == std::string::npos) return {};
  const auto first = name.substr(0, dot);
  const auto rest = name.substr(dot + 1);
  std::vector<TypeName> all{{.group = rest, .version = {}, .name = first}};
  if (const auto next = rest.find('.'); next != std::string::npos)
    all.push_back({.group = rest.substr(next + 1), .version = rest.substr(0, next), .name = first});
  return all;
}

}  // namespace

std::vector<Request> ApiCatalogue::requests() {
  std::vector<Request> all;
  for (const char* target : {"/api", "/apis"}) {
    Request request{.target = target, .body = {}, .content_type = {}};
    request.accept = accept_group_list;
    all.push_back(std::move(request));
  }
  return all;
}

Result<ApiCatalogue> ApiCatalogue::parse(const std::vector<json>& documents, std::string_view own_group) {
  ApiCatalogue catalogue;
  for (const auto& document : documents) {
    if (text_at(document, "kind") != group_list) {
      return std::unexpected(
          Error{Errc::protocol_violation,
                "the API server does not list its types in one answer: Kubernetes 1.31 or later is needed"});
    }
    for (const auto& group : list_at(document, "items")) catalogue.add_group(group, own_group);
  }
  // The server lists its preferred version first, and a stable sort keeps that.
  for (auto& [name, entries] : catalogue.types_) std::ranges::stable_sort(entries, {}, &Entry::rank);
  return catalogue;
}

void ApiCatalogue::add_group(const json& group, std::string_view own_group) {
  const auto& name = text_at(group, "metadata.name");
  for (const auto& version : list_at(group, "versions")) {
    for (const auto& resource : list_at(version, "resources")) {
      const Entry entry{{{name, text_at(version, "version"), text_at(resource, "resource")},
                         text_at(resource, "responseKind.kind"),
                         /*namespaced=*/text_at(resource, "scope") == "Namespaced",
                         /*watchable=*/has_verb(resource, "list") && has_verb(resource, "watch"),
                         has_status(resource)},
                        rank_of(name, own_group)};
      if (entry.type.resource.plural.empty() || entry.type.resource.version.empty()) continue;
      std::set<std::string> names{in_lower_case(entry.type.resource.plural), in_lower_case(entry.type.kind),
                                  in_lower_case(text_at(resource, "singularResource"))};
      for (const auto& short_name : list_at(resource, "shortNames"))
        if (const auto* text = short_name.get_ptr<const std::string*>()) names.insert(in_lower_case(*text));
      names.erase("");
      for (const auto& alias : names) types_[alias].push_back(entry);
    }
  }
}

Result<ServedType> ApiCatalogue::find(const TypeName& name) const {
  const auto found = types_.find(in_lower_case(name.name));
  if (found == types_.end()) {
    // No type has this name, but the name may include a group, as "deployments.apps" does.
    for (const auto& part : qualified_names(in_lower_case(name.name)))
      if (auto type = find(part)) return type;
    return std::unexpected(Error{Errc::not_installed, "the API server knows no kind " + kube::quoted(name.name)});
  }
  const bool has_one_group = std::ranges::all_of(found->second, [&](const Entry& entry) {
    return entry.type.resource.group == found->second.front().type.resource.group;
  });
  // The entries are sorted by rank, and within a group the preferred version comes first. So the first match is the
  // best one.
  std::set<std::string> served_versions;
  for (const auto& [type, rank] : found->second) {
    const auto& [group, version, plural] = type.resource;
    const bool is_in_named_group = group == name.group && (name.version.empty() || version == name.version);
    const bool names_no_group = name.group.empty() && name.version.empty();
    const bool needs_no_group = rank < rank_of_third_party || has_one_group;
    const bool is_match = names_no_group ? needs_no_group : is_in_named_group;
    if (is_match) return type;
    served_versions.insert(api_version(group, version));
  }
  const std::string& kind = found->second.front().type.kind;
  const auto wanted = name.version.empty() ? name.group : api_version(name.group, name.version);
  if (wanted.empty()) {
    return std::unexpected(
        Error{Errc::not_installed, fmt::format("the API server has {} in {}: name its group, as in KIND.GROUP", kind,
                                               fmt::join(served_versions, " and "))});
  }
  return std::unexpected(
      Error{Errc::not_installed, fmt::format("the API server has {} in {}, not in {}", kind,
                                             fmt::join(served_versions, " and "), kube::quoted(wanted))});
}

}  // namespace konductor::kube
