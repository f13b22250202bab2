#include "kondctl/tables/version_table.hpp"

#include "kondctl/tables/table.hpp"
#include "kube/client/election_record.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <fmt/format.h>
#include <map>

namespace konductor::kondctl {
namespace {

/// The version of a kind's plugin in one component. It is absent if kondctl does not know it, and it is an empty string
/// if the component lacks the kind.
using Version = std::optional<std::string>;

struct KindVersions {
  std::string crd_name;
  std::string plugin;
  Version here, crd, in_operator, in_jobs, in_pods;
};

std::vector<KindVersions> versions_by_kind(const PluginVersions& versions) {
  // This map, like each component's PluginOrigins, is keyed by the CRD's name.
  std::map<std::string, std::string> plugins;
  for (const auto* component :
       {&versions.crds, &versions.in_operator, &versions.in_jobs, &versions.in_pods, &versions.here}) {
    for (const auto& [crd, origin] : component->value_or(core::PluginOrigins{}))
      if (!origin.name.empty()) plugins.emplace(crd, origin.name);
  }
  std::vector<KindVersions> kinds;
  for (const auto& [crd, plugin] : plugins) {
    const auto version_in = [&name = crd](const std::optional<core::PluginOrigins>& component) -> Version {
      if (!component) return std::nullopt;
      const auto found = component->find(name);
      if (found == component->end()) return "";
      return found->second.version.empty() ? Version() : found->second.version;
    };
    kinds.push_back({crd, plugin, version_in(versions.here), version_in(versions.crds),
                     version_in(versions.in_operator), version_in(versions.in_jobs), version_in(versions.in_pods)});
  }
  return kinds;
}

bool is_present(const Version& version) {
  return version && !version->empty();
}

/// Orders as Semantic Versioning does: numbers by their value, and "1.0.0-rc.1" before "1.0.0".
bool is_older_version(const Version& lhs, const Version& rhs) {
  if (!is_present(lhs) || !is_present(rhs)) return false;
  const std::string lhs_release = lhs->substr(0, lhs->find('+'));
  const std::string rhs_release = rhs->substr(0, rhs->find('+'));
  if (lhs_release.starts_with(rhs_release + "-")) return true;
  return !rhs_release.starts_with(lhs_release + "-") && strverscmp(lhs_release.c_str(), rhs_release.c_str()) < 0;
}

std::optional<VersionMismatch> advice_on_operator(const KindVersions& kind) {
  if (kind.in_operator == "" && is_present(kind.crd))
    return VersionMismatch{"the operator lacks it, so its objects grant nothing",
                           "install it there, or look for `refused` in the operator's log"};
  if (is_older_version(kind.in_operator, kind.crd))
    return VersionMismatch{
        fmt::format("the operator has {}, so objects with newer fields grant nothing", *kind.in_operator),
        "upgrade it to " + *kind.crd};
  const bool is_behind = is_older_version(kind.crd, kind.in_operator);
  if (!is_present(kind.in_operator) || !(is_behind || kind.crd == "")) return std::nullopt;
  return VersionMismatch{
      is_behind ? "its CRD is older than the operator's plugin" : "its CRD is not installed",
      fmt::format(
          "with version {}, run `konductor manifests --plugin {} | kubectl apply --server-side --force-conflicts -f -`",
          *kind.in_operator, kind.plugin)};
}

std::vector<VersionMismatch> advice_on(const KindVersions& kind) {
  std::vector<VersionMismatch> all;
  if (auto mismatch = advice_on_operator(kind)) all.push_back(std::move(*mismatch));
  const Version& served = kind.in_operator ? kind.in_operator : kind.crd;  // what the cluster offers
  if (!is_present(served)) return all;
  const auto compare = [&](const char* client, const Version& version, const char* consequence) {
    const bool is_local = &version == &kind.here;
    if (version == "")
      all.push_back({fmt::format("{} lacks it, so {}", client, consequence), "install version " + *served, is_local});
    if (is_older_version(version, served))
      all.push_back({fmt::format("{} has {}, and lacks what is new since then", client, *version),
                     "upgrade it to " + *served, is_local});
    if (is_older_version(served, version))
      all.push_back({fmt::format("{} has {}, and the cluster serves only what {} has", client, *version, *served),
                     fmt::format("upgrade {}the operator's plugin", kind.crd == version ? "" : "the CRD and "),
                     is_local});
  };
  compare("`konductor jobs`", kind.in_jobs, "Jobs that need it do not start");
  compare("`konductor pods`", kind.in_pods, "Pods that need it stay gated");
  compare("this kondctl", kind.here, "it has no commands for this kind");
  return all;
}

}  // namespace

std::optional<std::pair<int, int>> parse_major_minor(std::string_view version) {
  if (version.starts_with('v')) version.remove_prefix(1);
  std::pair<int, int> read;
  const char* end = version.data() + version.size();
  const auto major = std::from_chars(version.data(), version.data() + version.size(), read.first);
  if (major.ec != std::errc{} || major.ptr == end || *major.ptr != '.') return std::nullopt;
  const auto minor = std::from_chars(major.ptr + 1, end, read.second);
  if (minor.ec != std::errc{} || read.second < 0) return std::nullopt;
  return read;
}

bool exceeds_version_skew(std::string_view lhs, std::string_view rhs) {
  const auto lhs_minor = parse_major_minor(lhs);
  const auto rhs_minor = parse_major_minor(rhs);
  if (!lhs_minor || !rhs_minor) return false;
  return lhs_minor->first != rhs_minor->first || std::abs(lhs_minor->second - rhs_minor->second) > 1;
}

std::optional<core::PluginOrigins> plugins_of_leader(const Result<nlohmann::json>& lock) {
  return lock ? core::parse_published(kube::leader_plugins(*lock)) : std::nullopt;
}

std::string version_table(const PluginVersions& versions) {
  const auto shown = [](const Version& version) { return version == "" ? "<none>" : version.value_or("<unknown>"); };
  std::vector<Row> rows{{"KIND", "PLUGIN", "HERE", "CRD", "OPERATOR", "JOBS", "PODS"}};
  for (const auto& kind : versions_by_kind(versions))
    rows.push_back({kind.crd_name, kind.plugin, shown(kind.here), shown(kind.crd), shown(kind.in_operator),
                    shown(kind.in_jobs), shown(kind.in_pods)});
  for (Row& row : rows) {
    if (!versions.in_jobs) row.erase(row.end() - 2);  // the column JOBS
    if (!versions.in_pods) row.pop_back();
  }
  return render_table(rows);
}

nlohmann::json version_list(const PluginVersions& versions) {
  auto list = nlohmann::json::array();
  for (const auto& kind : versions_by_kind(versions)) {
    nlohmann::json entry = {{"name", kind.crd_name}, {"plugin", kind.plugin}, {"advice", nlohmann::json::array()}};
    for (const auto& mismatch : advice_on(kind)) entry["advice"].push_back(mismatch.sentence());
    if (kind.here) entry["version"] = *kind.here;
    if (kind.crd) entry["crdVersion"] = *kind.crd;
    if (kind.in_operator) entry["operatorVersion"] = *kind.in_operator;
    if (kind.in_jobs) entry["jobsVersion"] = *kind.in_jobs;
    if (kind.in_pods) entry["podsVersion"] = *kind.in_pods;
    list.push_back(std::move(entry));
  }
  return list;
}

std::vector<VersionMismatch> version_advice(const PluginVersions& versions) {
  std::vector<VersionMismatch> all;
  for (const auto& kind : versions_by_kind(versions)) {
    for (auto& mismatch : advice_on(kind)) {
      mismatch.problem = fmt::format("plugin {}: {}", kind.plugin, mismatch.problem);
      // A plugin may have several kinds, which then have the same mismatch.
      if (!std::ranges::contains(all, mismatch)) all.push_back(std::move(mismatch));
    }
  }
  return all;
}

}  // namespace konductor::kondctl
