#include "kube/http/config_loader.hpp"

#include "kube/config/kuberc.hpp"
#include "kube/config/pasted_content.hpp"
#include "kube/os/child_process.hpp"
#include "kube/values/text.hpp"

#include <filesystem>
#include <fmt/format.h>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

// Errc::not_found means that no kubeconfig is configured. Only this code lets find_cluster() fall back to the service
// account. Users sometimes give the content of a kubeconfig where its path belongs. The error about such a value does
// not repeat it, because it may contain secrets.

namespace konductor::kube {

namespace {

const std::string service_account_directory = "/var/run/secrets/kubernetes.io/serviceaccount/";

Error content_error(std::string_view source) {
  return {Errc::bad_config, fmt::format("{}: {}", source, content_is_no_path)};
}

Result<KubeconfigFile> read_kubeconfig(const std::string& path, const Environment& environment) {
  auto text = environment.read_file(path);
  if (!text) return std::unexpected(prefixed("kubeconfig: ", text.error()));
  return parse_kubeconfig(*text, path);
}

/// Merges the files. The error is Errc::not_found if they configure nothing and no context is requested.
Result<KubeconfigFile> from_files(const std::vector<KubeconfigFile>& files, const std::string& context) {
  KubeconfigFile file = merge_kubeconfigs(files);
  const bool is_empty = context.empty() && file.current_context.empty() && file.contexts.empty() &&
                        file.clusters.empty() && file.users.empty();
  // resolve() always fails for an empty kubeconfig. Only its message is used.
  if (is_empty) return std::unexpected(Error{Errc::not_found, resolve(file, context).error().detail});
  return file;
}

Result<KubeconfigFile> from_list(std::string_view list, const std::string& context, const Environment& environment) {
  const std::string original_list(list);
  const bool is_content = looks_like_content(original_list);
  std::vector<KubeconfigFile> files;
  while (!list.empty()) {
    const auto colon = list.find(':');
    const std::string path(list.substr(0, colon));
    list.remove_prefix(colon == std::string_view::npos ? list.size() : colon + 1);
    if (path.empty()) continue;
    auto file = read_kubeconfig(path, environment);
    if (file) {
      files.push_back(std::move(*file));
    } else if (file.error().code != Errc::not_found) {
      return std::unexpected(is_content ? content_error("KUBECONFIG") : file.error());
    }
  }
  // A user who pasted a kubeconfig means a particular cluster. So this error must not be Errc::not_found, after which
  // the caller would fall back to the Pod's service account.
  if (files.empty() && is_content) return std::unexpected(content_error("KUBECONFIG"));
  if (files.empty())
    return std::unexpected(Error{Errc::not_found, fmt::format("KUBECONFIG={}: no such file", original_list)});
  return from_files(files, context);
}

/// Like kubectl, this prefers the upper-case name.
std::string variable_of(const Environment& environment, const std::string& upper, const std::string& lower) {
  const auto value = environment.variable(upper);
  if (value && !value->empty()) return *value;
  return environment.variable(lower).value_or("");
}

/// Returns the API server's URL that Kubernetes gives each Pod, or an empty string.
std::string server_of_pod(const Environment& environment) {
  const std::string host = environment.variable("KUBERNETES_SERVICE_HOST").value_or("");
  const std::string port = environment.variable("KUBERNETES_SERVICE_PORT").value_or("");
  return host.empty() || port.empty() ? "" : "https://" + with_brackets(host) + ":" + port;
}

Result<ClusterAccess> from_pod(const Environment& environment) {
  auto server = parse_server_url(server_of_pod(environment), "KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT");
  if (!server) return std::unexpected(server.error());
  ClusterAccess access;
  access.server = std::move(*server);
  access.token_file = service_account_directory + "token";
  access.ca = {.data = {}, .file = service_account_directory + "ca.crt", .field = "the service account of this pod"};
  if (const auto token = environment.read_file(access.token_file); !token)
    return std::unexpected(
        Error{Errc::bad_config, "this pod has no usable service account token: " + token.error().detail});
  if (auto ns = environment.read_file(service_account_directory + "namespace"); ns && !ns->empty()) {
    while (!ns->empty() && (ns->back() == '\n' || ns->back() == ' ')) ns->pop_back();
    access.ns = std::move(*ns);
  }
  return access;
}

Result<KubeconfigFile> from_default_files(const std::string& context, const Environment& environment) {
  const auto list = environment.variable("KUBECONFIG");
  if (list && !list->empty()) return from_list(*list, context, environment);
  const auto home = environment.variable("HOME");
  std::string tried = "~/.kube/config (HOME is not set)";
  if (home && !home->empty()) {
    const std::string path = *home + "/.kube/config";
    auto file = read_kubeconfig(path, environment);
    if (file) return from_files({std::move(*file)}, context);
    if (file.error().code != Errc::not_found) return std::unexpected(file.error());
    tried = path + " (no such file)";
  }
  const std::string_view pod_note = server_of_pod(environment).empty() ? " (KUBERNETES_SERVICE_HOST is not set)" : "";
  return std::unexpected(
      Error{Errc::not_found,
            fmt::format("no Kubernetes cluster is configured. Tried: --kubeconfig (not given), KUBECONFIG (not set), "
                        "{}, the service account of a pod{}",
                        tried, pod_note)});
}

Result<KubeconfigFile> find_kubeconfig(const ConfigOptions& options, const Environment& environment) {
  if (options.kubeconfig.empty()) return from_default_files(options.context, environment);
  auto file = read_kubeconfig(options.kubeconfig, environment);
  if (!file && looks_like_content(options.kubeconfig)) return std::unexpected(content_error("--kubeconfig"));
  // A file that the user has named must exist. Change the code, so that the service account is not used instead.
  if (!file && file.error().code == Errc::not_found)
    return std::unexpected(Error{Errc::bad_config, file.error().detail});
  return file;
}

Result<ClusterAccess> find_cluster(const ConfigOptions& options, const Environment& environment) {
  const auto file = find_kubeconfig(options, environment);
  if (file) return resolve(*file, options.context);
  if (file.error().code != Errc::not_found) return std::unexpected(file.error());
  const std::string& why_no_kubeconfig = file.error().detail;
  if (server_of_pod(environment).empty()) return std::unexpected(Error{Errc::bad_config, why_no_kubeconfig});
  if (!options.context.empty())
    return std::unexpected(
        Error{Errc::bad_config, fmt::format("--context {}: no kubeconfig was found", options.context)});
  auto by_account = from_pod(environment);
  if (!by_account)
    return std::unexpected(Error{Errc::bad_config, why_no_kubeconfig + "; " + by_account.error().detail});
  return by_account;
}

Result<void> add_proxy(ClusterAccess& access, const Environment& environment) {
  if (access.proxy) return {};
  ProxyVariables variables;
  variables.http_proxy = variable_of(environment, "HTTP_PROXY", "http_proxy");
  variables.https_proxy = variable_of(environment, "HTTPS_PROXY", "https_proxy");
  variables.no_proxy = variable_of(environment, "NO_PROXY", "no_proxy");
  variables.cgi = environment.variable("REQUEST_METHOD").has_value();
  auto proxy = proxy_for(access.server, variables);
  if (!proxy) return std::unexpected(proxy.error());
  access.proxy = std::move(*proxy);
  return {};
}

std::string path_of_command(const std::string& command) {
  const auto file = find_program(command);
  return file ? std::filesystem::path(*file).lexically_normal().string() : "";
}

/// This finds the user's kuberc like kubectl. It may also change `access`: it sets the warning, or makes the path of
/// the plugin absolute.
Result<void> apply_kuberc(ClusterAccess& access, const Environment& environment) {
  if (!access.exec) return {};
  const std::string explicit_path = environment.variable("KUBERC").value_or("");
  const std::string home = environment.variable("HOME").value_or("");
  const bool is_off =
      explicit_path == "off" || in_lower_case(environment.variable("KUBECTL_KUBERC").value_or("")) == "false";
  if (is_off || (explicit_path.empty() && home.empty())) return {};
  const std::string path = explicit_path.empty() ? home + "/.kube/kuberc" : explicit_path;
  const auto text = environment.read_file(path);
  if (!text) {
    if (!explicit_path.empty()) return std::unexpected(Error{Errc::bad_config, "KUBERC: " + text.error().detail});
    // The user of a container often has no permission for HOME. Like kubectl, continue without the file.
    if (text.error().code != Errc::not_found) access.warning = "kuberc is ignored: " + text.error().detail;
    return {};
  }
  const auto refuse = [&](std::string_view why) {
    return Error{Errc::bad_config, fmt::format("{} may not run: kuberc {}: {}", name_of(*access.exec), path, why)};
  };
  const auto allowlist = parse_kuberc(*text);
  if (!allowlist) return std::unexpected(refuse(allowlist.error().detail));
  if (!*allowlist) return {};
  if ((*allowlist)->empty())
    return std::unexpected(refuse("credentialPluginPolicy is DenyAll. If you trust the plugin, allow it in that file"));
  // Run exactly the path that was checked: after a symlink, ".." leads elsewhere than in the normalized path.
  std::string& command = access.exec->command;
  std::error_code ignored;
  if (command.contains('/')) command = std::filesystem::absolute(command, ignored).lexically_normal().string();
  if (is_in_allowlist(command, **allowlist, path_of_command)) return {};
  return std::unexpected(
      refuse("credentialPluginAllowlist does not have it. If you trust the plugin, add its command there"));
}

}  // namespace

Result<ClusterAccess> load_config(const ConfigOptions& options, const Environment& environment) {
  auto access = find_cluster(options, environment);
  if (!access) return access;
  const auto proxied = add_proxy(*access, environment);
  if (!proxied) return std::unexpected(proxied.error());
  const auto allowed = apply_kuberc(*access, environment);
  if (!allowed) return std::unexpected(allowed.error());
  return access;
}

std::string chosen_context(const ConfigOptions& options, const Environment& environment) {
  if (!options.context.empty()) return options.context;
  const auto file = find_kubeconfig(options, environment);
  return file ? file->current_context : std::string{};
}

}  // namespace konductor::kube
