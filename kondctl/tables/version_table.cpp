#include "kondctl/tables/version_table.hpp"

#include "kondctl/tables/table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstring>
#include <fmt/format.h>
#include <map>

namespace konductor::kondctl {
namespace {

/// Absent: not known. Empty: this place lacks the kind.
using Version = std::optional<std::string>;

struct KindVersions {
  std::string crd_name;
  std::string plugin;
  Version here, crd, in_operator, in_jobs, in_pods;
  bool is_crd_unsigned = false;  // a former release has made it
};

std::vector<KindVersions> versions_by_kind(const PluginVersions& versions) {
  std::map<std::string, std::string> plugins;
  for (const auto* place :
       {&versions.crds, &versions.in_operator, &versions.in_jobs, &versions.in_pods, &versions.here}) {
    for (const auto& [crd, origin] : place->value_or(core::PluginOrigins{}))
      if (!origin.name.empty()) plugins.emplace(crd, origin.name);
  }
  std::vector<KindVersions> kinds;
  for (const auto& [crd, plugin] : plugins) {
    const auto in = [&name = crd](const std::optional<core::PluginOrigins>& place) -> Version {
      if (!place) return std::nullopt;
      const auto found = place->find(name);
      if (found == place->end()) return "";
      return found->second.version.empty() ? Version() : found->second.version;
    };
    kinds.push_back({crd, plugin, in(versions.here), in(versions.crds), in(versions.in_operator), in(versions.in_jobs),
                     in(versions.in_pods), versions.crds && !in(versions.crds)});
  }
  return kinds;
}

bool is_present(const Version& version) {
  return version && !version->empty();
}

/// Orders as Semantic Versioning does: numbers by their value, and "1.0.0-rc.1" before "1.0.0".
bool is_older_version(const Version& one, const Version& other) {
  if (!is_present(one) || !is_present(other)) return false;
  const std::string left = one->substr(0, one->find('+'));
  const std::string right = other->substr(0, other->find('+'));
  if (left.starts_with(right + "-")) return true;
  return !right.starts_with(left + "-") && strverscmp(left.c_str(), right.c_str()) < 0;
}

/// Returns what to do about the CRD and the operator, or an empty text.
std::string advice_on_operator(const KindVersions& kind) {
  if (kind.in_operator == "" && (is_present(kind.crd) || kind.is_crd_unsigned))
    return "the operator lacks it, so its objects grant nothing: install it there, or look for `refused` in the "
           "operator's log";
  if (is_older_version(kind.in_operator, kind.crd))
    return fmt::format("the operator has {}, so objects with newer fields grant nothing: upgrade it to {}",
                       *kind.in_operator, *kind.crd);
  const bool is_behind = kind.is_crd_unsigned || is_older_version(kind.crd, kind.in_operator);
  if (!is_present(kind.in_operator) || !(is_behind || kind.crd == "")) return {};
  return fmt::format(
      "its CRD is {}: with version {}, run `konductor manifests --plugin {} | kubectl apply --server-side "
      "--force-conflicts -f -`",
      is_behind ? "older than the operator's plugin" : "not installed", *kind.in_operator, kind.plugin);
}

std::vector<std::string> advice_on(const KindVersions& kind) {
  std::vector<std::string> lines;
  if (auto line = advice_on_operator(kind); !line.empty()) lines.push_back(std::move(line));
  const Version& served = kind.in_operator ? kind.in_operator : kind.crd;
  if (!is_present(served)) return lines;
  const auto compare = [&](const char* client, const Version& version, const char* without) {
    if (version == "") lines.push_back(fmt::format("{} lacks it, so {}: install version {}", client, without, *served));
    if (is_older_version(version, served))
      lines.push_back(
          fmt::format("{} has {}, and lacks what is new since then: upgrade it to {}", client, *version, *served));
    if (is_older_version(served, version))
      lines.push_back(fmt::format("{} has {}, and the cluster serves only what {} has: upgrade {}the operator's plugin",
                                  client, *version, *served, kind.crd == version ? "" : "the CRD and "));
  };
  compare("`konductor jobs`", kind.in_jobs, "Jobs that need it do not start");
  compare("`konductor pods`", kind.in_pods, "Pods that need it stay gated");
  compare("this kondctl", kind.here, "it has no commands for this kind");
  return lines;
}

}  // namespace

std::string version_table(const PluginVersions& versions) {
  const auto shown = [](const Version& version) { return version == "" ? "<none>" : version.value_or("<unknown>"); };
  std::vector<Row> rows{{"KIND", "PLUGIN", "HERE", "CRD", "OPERATOR", "JOBS", "PODS"}};
  for (const auto& kind : versions_by_kind(versions))
    rows.push_back({kind.crd_name, kind.plugin, shown(kind.here), shown(kind.crd), shown(kind.in_operator),
                    shown(kind.in_jobs), shown(kind.in_pods)});
  for (Row& row : rows) {
    if (!versions.in_jobs) row.erase(row.end() - 2);
    if (!versions.in_pods) row.pop_back();
  }
  return render_table(rows);
}

nlohmann::json version_list(const PluginVersions& versions) {
  auto list = nlohmann::json::array();
  for (const auto& kind : versions_by_kind(versions)) {
    nlohmann::json one = {{"name", kind.crd_name}, {"plugin", kind.plugin}, {"advice", advice_on(kind)}};
    if (kind.here) one["version"] = *kind.here;
    if (kind.crd) one["crdVersion"] = *kind.crd;
    if (kind.in_operator) one["operatorVersion"] = *kind.in_operator;
    if (kind.in_jobs) one["jobsVersion"] = *kind.in_jobs;
    if (kind.in_pods) one["podsVersion"] = *kind.in_pods;
    list.push_back(std::move(one));
  }
  return list;
}

std::vector<std::string> version_advice(const PluginVersions& versions) {
  std::vector<std::string> lines;
  for (const auto& kind : versions_by_kind(versions)) {
    for (const auto& advice : advice_on(kind)) {
      auto line = fmt::format("plugin {}: {}", kind.plugin, advice);
      if (std::ranges::count(lines, line) == 0) lines.push_back(std::move(line));  // a plugin may have several kinds
    }
  }
  return lines;
}

}  // namespace konductor::kondctl
