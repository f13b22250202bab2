#include "kube/config/exec_credential.hpp"

#include "kube/config/yaml_json.hpp"
#include "kube/values/base64.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::kube {
namespace {

constexpr std::size_t max_stderr_bytes = 400;
constexpr std::size_t max_hint_bytes = 400;

std::string text_of(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string with_hint(std::string sentence, const ExecPlugin& plugin) {
  const std::string hint = one_line(plugin.install_hint, max_hint_bytes);
  return hint.empty() ? sentence : std::move(sentence) + "; " + hint;
}

/// Like kubectl, accepts both JSON and YAML. Returns null for any other text.
nlohmann::json parse_json_or_yaml(const std::string& output) {
  auto document = nlohmann::json::parse(output, nullptr, false);
  if (!document.is_discarded()) return document;
  const auto text = yaml_to_json_text(output);
  return text ? nlohmann::json::parse(*text, nullptr, false) : nlohmann::json();
}

Result<ExecCredential> parse_credential(const std::string& output, const ExecPlugin& plugin) {
  // The output may contain a part of a secret, so no message quotes it.
  const auto document = parse_json_or_yaml(output);
  const std::string& kind = text_at(document, "kind");
  const std::string& version = text_at(document, "apiVersion");
  // Like kubectl, accept output without a kind, but not without an apiVersion.
  const bool is_credential = kind == "ExecCredential" || (kind.empty() && !version.empty());
  if (!is_credential)
    return std::unexpected(
        plugin_error(plugin, fmt::format("printed {} bytes that are not an ExecCredential", output.size())));
  if (version != plugin.api_version) {
    return std::unexpected(
        plugin_error(plugin, fmt::format("answered in {}, and its apiVersion in the kubeconfig is {}",
                                         kube::quoted(version), kube::quoted(plugin.api_version))));
  }
  ExecCredential credential{text_at(document, "status.token"), text_at(document, "status.clientCertificateData"),
                            text_at(document, "status.clientKeyData"), std::nullopt};
  if (credential.certificate.empty() != credential.key.empty())
    return std::unexpected(plugin_error(plugin, "gave only one of clientCertificateData and clientKeyData"));
  if (credential.token.empty() && credential.key.empty())
    return std::unexpected(plugin_error(plugin, "gave neither a token nor a client certificate"));
  // The token becomes part of an HTTP header.
  if (!std::ranges::all_of(credential.token, is_visible_ascii))
    return std::unexpected(plugin_error(plugin, "gave a token with white space or control characters"));
  const std::string& expiry = text_at(document, "status.expirationTimestamp");
  if (expiry.empty()) return credential;
  const auto time = parse_rfc3339(expiry);
  if (!time)
    return std::unexpected(plugin_error(
        plugin, fmt::format("gave the expirationTimestamp {}, which is not a valid time", kube::quoted(expiry))));
  credential.expiry = *time;
  return credential;
}

std::string describe_failed_run(const ExecRun& run, const ExecPlugin& plugin) {
  const std::string cause =
      run.signal != 0 ? fmt::format("signal {}", run.signal) : fmt::format("exit code {}", run.exit_code);
  if (run.err_shown) return fmt::format("{} failed with {}", name_of(plugin), cause);
  const std::string stderr_text = one_line(run.err, max_stderr_bytes);
  if (stderr_text.empty()) return fmt::format("{} failed with {}, and said nothing on stderr", name_of(plugin), cause);
  return fmt::format("{} failed with {}: {}", name_of(plugin), cause, stderr_text);
}

}  // namespace

Error plugin_error(const ExecPlugin& plugin, const std::string& why) {
  return {Errc::bad_config, with_hint(name_of(plugin) + " " + why, plugin)};
}

std::string name_of(const ExecPlugin& plugin) {
  return fmt::format("{}: the exec plugin {}", plugin.field, one_line(plugin.command, 200));
}

std::string exec_info(const ExecPlugin& plugin, const ExecCluster& cluster, bool interactive) {
  nlohmann::json spec = {{"interactive", interactive}};
  if (plugin.provide_cluster_info) {
    nlohmann::json& info = spec["cluster"];
    info["server"] = cluster.server;
    if (!cluster.tls_server_name.empty()) info["tls-server-name"] = cluster.tls_server_name;
    if (cluster.insecure_skip_tls_verify) info["insecure-skip-tls-verify"] = true;
    if (!cluster.authority.empty()) info["certificate-authority-data"] = encode_base64(cluster.authority);
    if (!cluster.proxy_url.empty()) info["proxy-url"] = cluster.proxy_url;
    if (!cluster.config.empty()) info["config"] = nlohmann::json::parse(cluster.config, nullptr, false);
  }
  return text_of({{"kind", "ExecCredential"}, {"apiVersion", plugin.api_version}, {"spec", std::move(spec)}});
}

Result<ExecCredential> parse_exec_result(const ExecRun& run, const ExecPlugin& plugin) {
  if (run.out_too_long) return std::unexpected(plugin_error(plugin, "printed too much output for an ExecCredential"));
  if (run.signal == 0 && run.exit_code == 0) return parse_credential(run.out, plugin);
  return std::unexpected(Error{Errc::unauthorized, with_hint(describe_failed_run(run, plugin), plugin)});
}

}  // namespace konductor::kube
