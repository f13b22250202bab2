#pragma once

#include "core/model/kind.hpp"
#include "jobs/claims/pending_holder.hpp"
#include "kondctl/check/report.hpp"
#include "kube/values/resource.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

/// Finds Jobs and Pods that hold a claim, but start no container. A cluster can have very many claims, Jobs and Pods.
/// So `check` reads a limited number of pages of each list, and keeps only a few facts about each object.
namespace konductor::kondctl {

inline constexpr std::size_t max_named_objects = 20;  // of one problem; the others are only counted

/// A list that is read page by page.
struct ObjectList {
  kube::Resource resource;
  std::string ns;  // empty: all namespaces
  std::string field_selector;
  std::string label_selector = {};
};

/// Why some lists were not read to their end.
struct ListGaps {
  std::optional<Error> error;
  std::optional<std::string> too_many;  // the plural of a type whose list has more pages than `check` reads

  [[nodiscard]] bool empty() const { return !error && !too_many; }
};
[[nodiscard]] CheckLines lines_for(const std::string& check, const ListGaps& gaps);

/// A batch/v1 Job or a Pod that holds a claim which Konductor has created for it.
struct Holder {
  bool is_pod = false;
  std::string name;
  std::string primitive;          // the first one that it holds, as "widget db"
  kube::WallTime since{};         // its last grant or its start, whichever is later
  bool is_exempt = true;          // it has started a container, waits on purpose, or was not found
  std::int64_t active_pods = 0;   // according to the Job's status
  std::int64_t pending_pods = 0;  // how many of its Pods were seen in the phase Pending
  jobs::PodSurvey pods = {};      // of those Pods
};

/// Call add_claim() for each object of held_claims(), then add_job() for lists_of_jobs(), then add_pod() for
/// lists_of_pods().
struct HolderEvidence {
  std::map<kube::NamespacedName, Holder> by_uid;  // by namespace and UID
  ListGaps claim_gaps;
  ListGaps work_gaps;  // in the lists of Jobs and Pods

  void add_claim(const nlohmann::json& claim, const core::KindDeclaration& kind);
  [[nodiscard]] std::vector<ObjectList> lists_of_jobs(kube::WallTime now) const;
  void add_job(const nlohmann::json& job);
  [[nodiscard]] std::vector<ObjectList> lists_of_pods(kube::WallTime now) const;
  void add_pod(const nlohmann::json& pod);
};

/// Returns nothing for a kind whose grants nobody keeps. An empty `ns` means all namespaces.
[[nodiscard]] std::optional<ObjectList> held_claims(const core::KindDeclaration& kind, const std::string& ns);

}  // namespace konductor::kondctl
