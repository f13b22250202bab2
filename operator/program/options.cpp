#include "operator/program/options.hpp"

#include "core/observe/resolved_dependency.hpp"
#include "jobs/claims/wait_options.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kube/client/elector.hpp"
#include "kube/config/pasted_content.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace konductor::engine {
namespace {

using kube::Duration;
using namespace std::chrono_literals;

constexpr int max_per_second = 1'000'000;
constexpr std::uint32_t max_objects = 100'000;

Error usage_error(const std::string& why) {
  return {Errc::bad_config, why + " (see konductor --help)", 0};
}

/// The texts of all flags that have a duration as value. They are parsed after CLI11 has read the whole command line.
struct DurationFlags {
  static constexpr const char* lease = "--leader-elect-lease-duration";
  static constexpr const char* renew = "--leader-elect-renew-deadline";
  static constexpr const char* retry = "--leader-elect-retry-period";
  static constexpr const char* withhold = "--withhold-grants";

  std::string lease_duration = kube::to_string(kube::ElectorSettings{}.lease_duration);
  std::string renew_deadline = kube::to_string(kube::ElectorSettings{}.renew_deadline);
  std::string retry_period = kube::to_string(kube::ElectorSettings{}.retry_period);
  std::string withhold_grants = "0s";
};

Result<void> parse_duration(const char* flag, const std::string& text, Duration& into) {
  const auto parsed = kube::parse_duration_with_days(text);
  if (!parsed) return std::unexpected(usage_error(std::string(flag) + ": " + parsed.error().detail));
  into = *parsed;
  return {};
}

/// CLI11 requires that a validator returns its error message, or an empty string for a valid value.
std::string validate_other_gates(const std::string& list) {
  const auto is_name_char = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.' || c == '/';
  };
  for (const std::string& name : jobs::split_list(list)) {
    if (jobs::parse_gate_name(name) || !std::ranges::all_of(name, is_name_char))
      return fmt::format(
          "{} is not the name of another controller's scheduling gate. Copy it from the Pod's spec.schedulingGates",
          kube::quoted(name));
  }
  return {};
}

Result<void> check_election(const Options& options) {
  const auto flag_with_value = [](const char* flag, Duration value) {
    return fmt::format("{} {}", flag, kube::to_string(value));
  };
  const std::string lease = flag_with_value(DurationFlags::lease, options.lease_duration);
  const std::string renew = flag_with_value(DurationFlags::renew, options.renew_deadline);
  const std::string retry = flag_with_value(DurationFlags::retry, options.retry_period);
  if (options.lease_duration < 1s || options.lease_duration > 1h || options.lease_duration % 1s != 0s)
    return std::unexpected(
        usage_error(fmt::format("{} must be whole seconds from 1s to 1h, because the lock stores seconds", lease)));
  if (options.renew_deadline >= options.lease_duration)
    return std::unexpected(usage_error(
        fmt::format("{} must be shorter than {}: a leader must stop before another replica takes over", renew, lease)));
  if (options.retry_period >= options.renew_deadline)
    return std::unexpected(usage_error(fmt::format(
        "{} must be shorter than {}: a leader needs several attempts to renew in that time", retry, renew)));
  if (options.retry_period < 100ms)
    return std::unexpected(
        usage_error(fmt::format("{} must be at least 100ms, because each renewal is a write", retry)));
  return {};
}

Result<void> parse_flags(const DurationFlags& flags, Options& options) {
  Result<void> done = parse_duration(DurationFlags::withhold, flags.withhold_grants, options.withhold_grants);
  if (done) done = parse_duration(DurationFlags::lease, flags.lease_duration, options.lease_duration);
  if (done) done = parse_duration(DurationFlags::renew, flags.renew_deadline, options.renew_deadline);
  if (done) done = parse_duration(DurationFlags::retry, flags.retry_period, options.retry_period);
  if (done) done = check_election(options);
  return done;
}

void add_election(CLI::App& app, Options& options, DurationFlags& durations) {
  app.add_flag("--leader-elect", options.leader_elect,
               "Elect a leader with a coordination.k8s.io lock. Needed for two or more replicas");
  app.add_option("--leader-elect-namespace", options.leader_elect_namespace, "Namespace of the leader election lock");
  app.add_option("--identity", options.identity, "Name of this replica in the leader election lock");
  app.add_option(DurationFlags::lease, durations.lease_duration,
                 "A standby takes over when the lock was not renewed for this long")
      ->capture_default_str();
  app.add_option(DurationFlags::renew, durations.renew_deadline,
                 "A leader stops when it could not renew the lock for this long")
      ->capture_default_str();
  app.add_option(DurationFlags::retry, durations.retry_period, "Time between two attempts to renew the lock")
      ->capture_default_str();
}

/// Returns --metrics-address.
CLI::Option* add_reports(CLI::App& app, Options& options) {
  auto* metrics = app.add_option("--metrics-address", options.metrics_address,
                                 "Address for /metrics, /healthz and /readyz: IP:PORT, [IPv6]:PORT, :PORT, or \"off\"")
                      ->capture_default_str();
  app.add_option(
         "--metrics-objects", options.metrics_objects,
         "How many objects of each kind get their own metrics; the others are summed up. If it is repeated, the "
         "last value applies")
      ->take_last()  // the component `metrics` and Helm's `args` add this flag to a command that has it already
      ->check(CLI::Range(0U, max_objects))
      ->capture_default_str();
  app.add_option("--log-level", options.log_level, "Log level: debug, info, warning or error")
      ->check(CLI::IsMember({"debug", "info", "warning", "error"}))
      ->capture_default_str();
  app.add_option("--log-format", options.log_format, "Log format: text or json")
      ->check(CLI::IsMember({"text", "json"}))
      ->capture_default_str();
  return metrics;
}

/// The unparsed values of the flags of `konductor manifests`.
struct ManifestFlags {
  std::string guards;
  std::string jobs;
  bool pods = false;
  std::optional<std::string> plugin;
  bool imposes = false;
  jobs::RuleFlags rule;
  bool pod_label = false;
  std::optional<std::string> admission_version;
};

/// Adds --impose, which it returns, and the flags that describe the rule.
CLI::Option* add_rule(CLI::App& manifests, ManifestFlags& flags) {
  const auto take_name = [&flags](const std::string& name) {
    flags.imposes = true;
    flags.rule.name = name;
  };
  auto* impose = manifests.add_option_function<std::string>(
      "--impose", take_name,
      "Print a rule with this name instead: admission policies that make the selected Pods wait, from Kubernetes 1.36 "
      "on");
  // These flags use a callback, because CLI11 would otherwise treat an empty value as an absent flag.
  const auto add_text = [&](const char* flag, auto& into, const char* type, const char* help) {
    const auto take = [&into](const std::string& text) { into = text; };
    return manifests.add_option_function<std::string>(flag, take, help)->type_name(type)->needs(impose);
  };
  auto& rule = flags.rule;
  impose->needs(add_text("--selector", rule.selector, "SELECTOR", "The labels of the rule's Pods, as for kubectl -l"));
  impose->needs(add_text("--for", rule.list, "LIST", "What each Pod takes: KIND/[NAMESPACE/]NAME[=NUMBER], ..."));
  add_text("--namespace-selector", rule.namespace_selector, "SELECTOR", "The labels of their namespaces. Default: all");
  add_text("--key-from", rule.key_from, "namespace|label:KEY", "Where each Pod gets its key, for a limit per key");
  auto* until = manifests
                    .add_option_function<std::string>(
                        "--until", [&rule](const std::string& /*value*/) { rule.until_ready = true; },
                        "Release when the Pod is ready, and also limit Pods with restartPolicy Always")
                    ->check(CLI::IsMember({"Ready"}, CLI::ignore_case))
                    ->needs(impose);
  add_text("--ready-timeout", rule.ready_timeout, "DURATION",
           "Release anyway, if the Pod is not ready so long after its turn")
      ->needs(until);
  manifests.add_flag("--services", rule.services, "Also limit Pods with restartPolicy Always, for as long as they run")
      ->needs(impose);
  return impose->type_name("RULE");
}

CLI::App* add_manifests(CLI::App& app, ManifestFlags& flags) {
  auto* manifests = app.add_subcommand(
      "manifests", "Print the CRDs and roles of the plugins that are loaded, for kubectl apply -f -");
  manifests->fallthrough();
  auto* plugin = manifests
                     ->add_option_function<std::string>(
                         "--plugin", [&flags](const std::string& name) { flags.plugin = name; },
                         "Print only what this plugin needs: CRDs, roles, guards, and the "
                         "RBAC rules and policies of `konductor jobs` and `konductor pods`")
                     ->type_name("NAME");
  auto* guards = manifests
                     ->add_option("--guards", flags.guards,
                                  "Print admission policies instead: only the Pod or user that a claim names may "
                                  "change it. refuse: deny other requests. warn: only warn. With --plugin: the level "
                                  "of its guards, or off (default: refuse)")
                     ->check(CLI::IsMember({"refuse", "warn", "off"}));
  auto* jobs =
      manifests
          ->add_option("--jobs", flags.jobs,
                       "Print what `konductor jobs` needs instead. role: its role, and a policy for each type. "
                       "workloads: a role and a policy for each type that you add to an installation. "
                       "suspension: policies that suspend new Jobs and other workloads, from Kubernetes 1.36 on. "
                       "velero: resource modifiers that restore running Jobs as waiting ones")
          ->check(CLI::IsMember({"role", "workloads", "suspension", "velero"}))
          ->excludes(guards)
          ->excludes(plugin);
  auto* pods =
      manifests
          ->add_flag(
              "--pods", flags.pods,
              "Print what `konductor pods` needs instead: its service account, its role, and the admission policy "
              "that confines it")
          ->excludes(guards)
          ->excludes(plugin)
          ->excludes(jobs);
  auto* impose = add_rule(*manifests, flags);
  auto* label = manifests->add_flag("--pod-label", flags.pod_label,
                                    fmt::format("Print admission policies instead that turn the Pod label {} into a "
                                                "scheduling gate, from Kubernetes 1.36 on",
                                                jobs::pod_gate_label));
  for (auto* other : {plugin, guards, jobs, pods, impose}) label->excludes(other);
  for (auto* other : {plugin, guards, jobs, pods}) impose->excludes(other);
  manifests
      ->add_option("--admission-version", flags.admission_version,
                   "API version of MutatingAdmissionPolicy, for --impose, --pod-label and --jobs suspension. "
                   "Kubernetes 1.34 and 1.35 can turn on v1beta1. Default: v1")
      ->check(CLI::IsMember({"v1", "v1beta1"}));
  return manifests;
}

Result<void> parse_flags(const ManifestFlags& flags, Options& options) {
  if (flags.guards == "off" && !flags.plugin) return std::unexpected(usage_error("--guards: off needs --plugin"));
  options.plugin = flags.plugin;
  options.pods = flags.pods;
  const bool has_guards = flags.plugin ? flags.guards != "off" : !flags.guards.empty();  // --plugin implies them
  if (has_guards) options.guards = flags.guards == "warn" ? core::GuardLevel::warn : core::GuardLevel::refuse;
  if (flags.jobs == "role") options.jobs = jobs::JobManifests::role;
  if (flags.jobs == "workloads") options.jobs = jobs::JobManifests::workloads;
  if (flags.jobs == "suspension") options.jobs = jobs::JobManifests::suspension;
  if (flags.jobs == "velero") options.jobs = jobs::JobManifests::velero;
  if (flags.imposes) options.rule = flags.rule;
  options.pod_label = flags.pod_label;
  if (flags.admission_version && !flags.imposes && !flags.pod_label && flags.jobs != "suspension")
    return std::unexpected(usage_error("--admission-version needs --impose, --pod-label or --jobs suspension"));
  options.admission_version = flags.admission_version.value_or(options.admission_version);
  return {};
}

CLI::App* add_jobs(CLI::App& app, Options& options) {
  auto* command = app.add_subcommand("jobs",
                                     "Start suspended Jobs when the claims that their labels ask for are granted. Runs "
                                     "beside the operator, with the same flags");
  command->fallthrough();
  const auto check_timeout = [](const std::string& text) {
    const auto timeout = jobs::parse_pending_timeout(text);
    return timeout ? std::string{} : fmt::format("{}, not {}", timeout.error().detail, kube::quoted(text));
  };
  const auto take_timeout = [&options](const std::string& text) {
    options.pending_timeout = *jobs::parse_pending_timeout(text);  // CLI11 has called check_timeout before
  };
  command
      ->add_option_function<std::string>(
          "--pending-timeout", take_timeout,
          "Fail a Job that holds a claim if none of its containers has started after this time, unless the Job's "
          "annotation pending-timeout says otherwise (default: never)")
      ->type_name("DURATION")
      ->check(check_timeout);
  return command;
}

void add_pods(CLI::App& app, Options& options, const CLI::Option* metrics) {
  auto* pods = app.add_subcommand("pods",
                                  "Remove the scheduling gates of Pods when the claims that they ask for are "
                                  "granted. Runs beside the operator, with the same flags");
  pods->fallthrough()->callback([&options, metrics] {
    options.task = Task::pods;
    if (metrics->count() == 0) options.metrics_address = default_pods_metrics_address;
  });
  pods->add_flag("--allow-unconfined", options.allow_unconfined,
                 "Start even if no admission policy confines this user's permission to patch Pods");
  const auto take_gates = [&options](const std::vector<std::string>& lists) {
    options.later_gates = jobs::split_list(fmt::to_string(fmt::join(lists, ",")));
  };
  pods->add_option_function<std::vector<std::string>>(
          "--later-gates", take_gates,
          "Scheduling gates that other controllers remove only after Konductor's, comma-separated; may be repeated")
      ->type_name("LIST")
      ->allow_extra_args(false)
      ->check(validate_other_gates);
}

void add_stage(CLI::App& app, Options& options) {
  auto* stage =
      app.add_subcommand("stage", "For init containers: copy kondctl, or a plugin from its own image, into a Pod");
  stage->fallthrough()->require_subcommand(1);
  const auto add_step = [&](const char* name, Task task, const char* help) {
    return stage->add_subcommand(name, help)->callback([&options, task] { options.task = task; });
  };
  add_step("bundle", Task::stage_bundle, "Copy /konductor, whose kondctl runs in any image")
      ->add_option("DIRECTORY", options.stage_to, "A volume that other containers mount at /konductor")
      ->required();
  add_step("self", Task::stage_self, "Copy this program and its libraries, so that it runs in any image")
      ->add_option("DIRECTORY", options.stage_to, "An existing directory")
      ->required();
  auto* copy = add_step("copy", Task::stage_copy, "Copy a plugin");
  copy->add_option("FROM", options.stage_from, "Path of the plugin")->required();
  copy->add_option("TO", options.stage_to, "Path of the copy")->required();
  add_step("check", Task::stage_check, "Exit with 2 if a plugin in a directory of --trust-plugin-dir is refused");
}

void add_workloads(CLI::App& command, Options& options) {
  std::vector<std::string> names;
  // The built-in types begin with the default types, which are always on. The help names only the others.
  for (const auto& type : jobs::built_in_types().subspan(jobs::default_types().size())) names.push_back(type.singular);
  command
      .add_option("--workloads", options.workloads,
                  fmt::format("Types that wait like Jobs and JobSets, comma-separated; may be repeated: {}",
                              fmt::join(names, ", ")))
      ->type_name("LIST")
      ->allow_extra_args(false);
  command
      .add_option("--workload-types", options.workload_files,
                  "YAML file with your own types that wait like Jobs; may be repeated")
      ->type_name("FILE")
      ->allow_extra_args(false);
}

}  // namespace

Result<Options> parse_options(int argc, const char* const* argv) {
  Options options;
  DurationFlags durations;
  CLI::App app{"Konductor: synchronization primitives for Kubernetes, each loaded from a plugin", "konductor"};
  app.add_option("--plugin-dir", options.plugin_dirs,
                 "Directory of plugins; may be repeated (default: $KONDUCTOR_PLUGIN_DIR, else beside this program)");
  app.add_option("--trust-plugin-dir", options.trusted_plugin_dirs,
                 "Additional plugin directory, loaded without a check of its owner and permissions; may be repeated. "
                 "Its plugins get all permissions of this program");
  app.add_option(
      "--kubeconfig", options.kubeconfig,
      "Path of the kubeconfig file (default: $KUBECONFIG, else ~/.kube/config, else the Pod's service account)");
  app.add_option("--context", options.context, "Name of the kubeconfig context to use");
  add_election(app, options, durations);
  const auto* metrics = add_reports(app, options);
  app.add_option(
      DurationFlags::withhold, durations.withhold_grants,
      "Grant nothing for this long after startup. After a restore of etcd, set it to the longest TTL in use");
  app.add_option(core::cluster_types_flag, options.cluster_types,
                 "Cluster-scoped types that users of any namespace may wait for, comma-separated: nodes,namespaces. "
                 "Default: none")
      ->delimiter(',')
      ->allow_extra_args(false);
  app.add_option("--kube-api-qps", options.kube_api_qps,
                 "Maximum requests per second to the API server, not counting watches and leader election; 0: no limit")
      ->check(CLI::Range(0, max_per_second))
      ->capture_default_str();
  app.add_option("--kube-api-burst", options.kube_api_burst, "Maximum burst of requests to the API server")
      ->check(CLI::Range(1, max_per_second))
      ->capture_default_str();
  ManifestFlags manifest_flags;
  auto* manifests = add_manifests(app, manifest_flags);
  auto* jobs = add_jobs(app, options);
  add_pods(app, options, metrics);
  add_stage(app, options);
  const auto* version = app.add_subcommand("version", "Print the version");
  for (auto* command : {manifests, jobs}) add_workloads(*command, options);
  app.require_subcommand(0, 1);
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    options.task = Task::help;
    options.help = app.help();
    return options;
  } catch (const CLI::ParseError& error) {
    const std::vector<std::string> args(argv, argv + argc);
    // If --kubeconfig got a file's content instead of its path, CLI11's message would quote the credentials.
    if (kube::has_kubeconfig_content(args))
      return std::unexpected(usage_error(fmt::format("--kubeconfig: {}", kube::content_is_no_path)));
    return std::unexpected(usage_error(error.what()));
  }
  if (const auto parsed = parse_flags(durations, options); !parsed) return std::unexpected(parsed.error());
  if (*manifests) options.task = Task::manifests;
  if (*jobs) options.task = Task::jobs;
  if (*jobs && metrics->count() == 0) options.metrics_address = default_jobs_metrics_address;
  if (const auto parsed = parse_flags(manifest_flags, options); !parsed) return std::unexpected(parsed.error());
  if (*version) options.task = Task::version;
  return options;
}

}  // namespace konductor::engine
