#pragma once

#include "core/drivers/controller_options.hpp"
#include "core/manifests/guards.hpp"
#include "jobs/manifests/job_manifests.hpp"
#include "jobs/manifests/rule_manifests.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace konductor::engine {

/// What the command line selects. `run` is the operator itself; the others are subcommands.
enum class Task { run, jobs, pods, manifests, stage_bundle, stage_self, stage_copy, stage_check, version, help };

/// Not the operator's port, so that all three programs can run on one host.
inline constexpr const char* default_jobs_metrics_address = "127.0.0.1:9473";
inline constexpr const char* default_pods_metrics_address = "127.0.0.1:9475";

struct Options : core::ControllerOptions {
  Task task = Task::run;
  std::string help;                              // the text to print for Task::help
  std::vector<std::string> plugin_dirs;          // empty: $KONDUCTOR_PLUGIN_DIR, or else beside the program
  std::vector<std::string> trusted_plugin_dirs;  // more directories, whose owner and mode are not checked
  std::uint32_t metrics_objects = 1000;          // max. objects of each kind with series of their own
  std::string log_level = "info";
  std::string log_format = "text";
  kube::Duration withhold_grants{0};              // nothing is granted for this long after the start
  std::vector<std::string> cluster_types;         // the cluster-scoped types that decisions may see
  std::vector<std::string> workloads;             // comma-separated lists of built-in types
  std::vector<std::string> workload_files;        // paths of files with more types
  bool allow_unconfined = false;                  // for Task::pods: start without its admission policy
  std::vector<std::string> later_gates;           // for Task::pods: scheduling gates that are removed after ours
  std::optional<kube::Duration> pending_timeout;  // for Task::jobs: the default for Jobs without the annotation
  std::optional<core::GuardLevel> guards;         // for Task::manifests: print the policies that protect claims instead
  std::optional<jobs::JobManifests> jobs;         // for Task::manifests: print what `konductor jobs` needs instead
  bool pods = false;                              // for Task::manifests: print what `konductor pods` needs instead
  std::optional<std::string> plugin;              // for Task::manifests: print only what this plugin needs
  std::optional<jobs::RuleFlags> rule;            // for Task::manifests: print this rule instead
  bool pod_label = false;                         // for Task::manifests: print the policy for the Pod label instead
  std::string admission_version = "v1";           // for Task::manifests: the API version of mutating policies
  std::string stage_from;                         // for `konductor stage`
  std::string stage_to;                           // for `konductor stage`
};

/// Parses the operator's command line. If it is wrong, the error is Errc::bad_config with one sentence.
Result<Options> parse_options(int argc, const char* const* argv);

}  // namespace konductor::engine
