#include "kube/config/kubeconfig.hpp"
#include "kube/values/base64.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace konductor::kube {
namespace {

Error bad_config(std::string_view what, const std::string& why) {
  return {Errc::bad_config, std::string(what) + ": " + why};
}

template <class T>
std::string names_in(const KubeconfigFile::ByName<T>& entries) {
  std::string names;
  for (const auto& [name, entry] : entries) {
    if (names.size() > 500) return names + ", ...";
    if (!names.empty()) names += ", ";
    names += one_line(name, /*limit=*/80);
  }
  return names.empty() ? "it has none" : "it has " + names;
}

/// Like kubectl, prefers `data` to `file`. `field` names the kubeconfig's field in messages.
Result<PemSource> pem_source(const std::string& data, const std::string& file, const std::string& field) {
  if (data.empty()) return PemSource{.data = {}, .file = file, .field = field};
  const std::string data_field = field + "-data";
  std::optional<std::string> decoded = decode_base64(data);
  if (!decoded || decoded->empty()) return std::unexpected(bad_config(data_field, "this is not base64"));
  return PemSource{.data = std::move(*decoded), .file = {}, .field = data_field};
}

/// `what` names the kubeconfig's entry in errors, here and in the functions below.
Result<void> check_user(const KubeconfigFile::User& user, const std::string& what) {
  if (!user.unsupported.empty()) {
    const std::string_view verb = user.unsupported.size() == 1 ? "is" : "are";
    return std::unexpected(bad_config(
        what, fmt::format("{} {} not supported: use a client certificate, a token, a tokenFile or an exec plugin",
                          fmt::join(user.unsupported, ", "), verb)));
  }
  if (user.exec_problem) return std::unexpected(bad_config(what, *user.exec_problem));
  const bool has_certificate = !user.client_certificate_data.empty() || !user.client_certificate_file.empty();
  const bool has_key = !user.client_key_data.empty() || !user.client_key_file.empty();
  if (has_certificate && !has_key)
    return std::unexpected(bad_config(what, "it has a client-certificate and no client-key"));
  if (has_key && !has_certificate)
    return std::unexpected(bad_config(what, "it has a client-key and no client-certificate"));
  // The token becomes part of an HTTP header.
  if (!std::ranges::all_of(user.token, is_visible_ascii))
    return std::unexpected(bad_config(what, "its token has white space or control characters"));
  return {};
}

Result<void> apply_cluster(const KubeconfigFile::Cluster& cluster, const std::string& what, ClusterAccess& access) {
  if (cluster.server.empty()) return std::unexpected(bad_config(what, "it has no server"));
  if (cluster.insecure_skip_tls_verify && (!cluster.ca_data.empty() || !cluster.ca_file.empty()))
    return std::unexpected(bad_config(what, "insecure-skip-tls-verify and a certificate-authority exclude each other"));
  Result<ServerUrl> server = parse_server_url(cluster.server, what);
  if (!server) return std::unexpected(server.error());
  Result<PemSource> ca = pem_source(cluster.ca_data, cluster.ca_file, what + ": certificate-authority");
  if (!ca) return std::unexpected(ca.error());
  if (!cluster.proxy_url.empty()) {
    Result<Proxy> proxy = parse_proxy_url(cluster.proxy_url, what + ": proxy-url");
    if (!proxy) return std::unexpected(proxy.error());
    access.proxy = std::move(*proxy);
    access.proxy_text = cluster.proxy_url;
  }
  access.server = std::move(*server);
  access.server_text = cluster.server;
  access.exec_config = cluster.exec_config;
  access.ca = std::move(*ca);
  access.tls_server_name = cluster.tls_server_name;
  access.insecure_skip_tls_verify = cluster.insecure_skip_tls_verify;
  return {};
}

Result<void> apply_user(const KubeconfigFile::User& user, const std::string& what, ClusterAccess& access) {
  if (auto checked = check_user(user, what); !checked) return checked;
  Result<PemSource> certificate =
      pem_source(user.client_certificate_data, user.client_certificate_file, what + ": client-certificate");
  if (!certificate) return std::unexpected(certificate.error());
  Result<PemSource> key = pem_source(user.client_key_data, user.client_key_file, what + ": client-key");
  if (!key) return std::unexpected(key.error());
  access.client_certificate = std::move(*certificate);
  access.client_key = std::move(*key);
  access.token = user.token;
  access.token_file = user.token_file;
  // Like kubectl, run the exec plugin only if the user has no other credentials.
  if (user.exec && user.token.empty() && user.token_file.empty() && access.client_certificate.empty()) {
    access.exec = user.exec;
    access.exec->field = what;
  }
  return {};
}

}  // namespace

Result<ClusterAccess> resolve(const KubeconfigFile& file, std::string_view context) {
  const std::string prefix = "kubeconfig " + file.path;
  const std::string_view wanted = context.empty() ? std::string_view{file.current_context} : context;
  if (wanted.empty()) {
    if (file.contexts.empty())
      return std::unexpected(bad_config(prefix, "no current-context is set, and it has no contexts; is it empty?"));
    return std::unexpected(bad_config(
        prefix,
        fmt::format(
            "no current-context is set; choose a context ({}), for example with kubectl config use-context NAME",
            names_in(file.contexts))));
  }
  const auto found = file.contexts.find(wanted);
  if (found == file.contexts.end())
    return std::unexpected(
        bad_config(prefix, fmt::format("no context {}; {}", kube::quoted(wanted), names_in(file.contexts))));
  const KubeconfigFile::Context& chosen = found->second;
  const auto cluster = file.clusters.find(chosen.cluster);
  if (cluster == file.clusters.end())
    return std::unexpected(
        bad_config(prefix, fmt::format("no cluster {}, which context {} names; {}", kube::quoted(chosen.cluster),
                                       kube::quoted(wanted), names_in(file.clusters))));
  ClusterAccess access;
  if (!chosen.ns.empty()) access.ns = chosen.ns;
  const std::string cluster_in_messages =
      fmt::format("kubeconfig {}: cluster {}", cluster->second.from, kube::quoted(chosen.cluster));
  const auto cluster_applied = apply_cluster(cluster->second, cluster_in_messages, access);
  if (!cluster_applied) return std::unexpected(cluster_applied.error());
  // Like kubectl, treat a context without a user as anonymous.
  if (chosen.user.empty()) return access;
  const auto user = file.users.find(chosen.user);
  if (user == file.users.end())
    return std::unexpected(
        bad_config(prefix, fmt::format("no user {}, which context {} names; {}", kube::quoted(chosen.user),
                                       kube::quoted(wanted), names_in(file.users))));
  // Like kubectl, send no credentials over http://, because everybody on the way could read them.
  access.withheld = !access.server.tls;
  if (access.withheld) return access;
  const std::string user_in_messages =
      fmt::format("kubeconfig {}: user {}", user->second.from, kube::quoted(chosen.user));
  const auto user_applied = apply_user(user->second, user_in_messages, access);
  if (!user_applied) return std::unexpected(user_applied.error());
  return access;
}

}  // namespace konductor::kube
