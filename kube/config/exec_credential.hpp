#pragma once

#include "kube/values/error.hpp"
#include "kube/values/time.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The protocol of exec credential plugins (client.authentication.k8s.io, v1 and v1beta1).
namespace konductor::kube {

/// The kubeconfig's interactiveMode: whether the program may ask a person at the terminal.
enum class Interaction {
  never,
  if_available,  // it also works without a terminal
  always         // it needs a terminal
};

/// The section `exec` of a kubeconfig's user.
struct ExecPlugin {
  std::string api_version;
  std::string command;  // a path, or a name without a slash, which is looked up on PATH
  std::vector<std::string> args;
  std::vector<std::string> env;  // "NAME=value"; these override the environment of the process
  std::string install_hint;
  Interaction interaction = Interaction::if_available;
  bool provide_cluster_info = false;
  std::string field = {};  // file and user that it comes from, for messages
};

/// The credential that an exec plugin gives: a token, or a client certificate with its key, or both.
struct ExecCredential {
  std::string token;
  std::string certificate;  // PEM
  std::string key;
  std::optional<WallTime> expiry;
};

/// The cluster, as exec plugins with provideClusterInfo get it.
struct ExecCluster {
  std::string server;
  std::string tls_server_name;
  bool insecure_skip_tls_verify = false;
  std::string authority;  // PEM
  std::string proxy_url;
  std::string config;  // JSON from the cluster's extension for exec plugins, or empty
};

/// The result of one run of an exec plugin.
struct ExecRun {
  int exit_code = 0;
  int signal = 0;  // the signal that killed it, or 0
  std::string out;
  std::string err;         // the beginning of its stderr
  bool err_shown = false;  // its stderr went to our own stderr instead
  bool out_too_long = false;
};

/// Returns the value of KUBERNETES_EXEC_INFO. It contains `cluster` only if the plugin has provideClusterInfo.
std::string exec_info(const ExecPlugin& plugin, const ExecCluster& cluster, bool interactive);

/// Returns the credential that a run printed. An error names the command, what went wrong, its stderr and its install
/// hint. It is Errc::unauthorized if the program failed, and Errc::bad_config if it printed something else.
Result<ExecCredential> parse_exec_result(const ExecRun& run, const ExecPlugin& plugin);

/// Returns an Errc::bad_config that names the plugin and has its install hint. `why` is "was not found" or similar.
Error plugin_error(const ExecPlugin& plugin, const std::string& why);

/// Returns "kubeconfig FILE: user "u": the exec plugin gke-auth". Each message about the plugin starts with it.
std::string name_of(const ExecPlugin& plugin);

}  // namespace konductor::kube
