#include "kube/config/exec_credential.hpp"

#include "kube/config/yaml_json.hpp"
#include "kube/values/base64.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <string>
#include <string_view>
#include <utility>

namespace konductor::kube {
namespace {

constexpr std::size_t words_of_stderr = 400;
constexpr std::size_t words_of_hint = 400;

std::string text_of(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

/// Appends the plugin's installHint, if the kubeconfig has one.
std::string with_hint(std::string sentence, const ExecPlugin& plugin) {
  const std::string hint = one_line(plugin.install_hint, words_of_hint);
  return hint.empty() ? sentence : std::move(sentence) + "; " + hint;
}

Error not_such_a_program(const ExecPlugin& plugin, const std::string& why) {
  return {Errc::bad_config, with_hint(name_of(plugin) + " " + why, plugin)};
}

/// Parses JSON or YAML, like kubectl. Returns null for any other text.
nlohmann::json read(const std::string& output) {
  auto answer = nlohmann::json::parse(output, nullptr, false);
  if (!answer.is_discarded()) return answer;
  const auto text = yaml_to_json_text(output);
  return text ? nlohmann::json::parse(*text, nullptr, false) : nlohmann::json();
}

Result<ExecCredential> parse(const std::string& output, const ExecPlugin& plugin) {
  // The output may contain a part of a secret, so no message quotes it.
  const auto answer = read(output);
  const std::string& kind = text_at(answer, "kind");
  const std::string& version = text_at(answer, "apiVersion");
  // Like kubectl, accept an answer without a kind, but not without an apiVersion.
  if (kind != "ExecCredential" && (!kind.empty() || version.empty())) {
    return not_such_a_program(plugin, fmt::format("printed {} bytes that are not an ExecCredential", output.size()));
  }
  if (version != plugin.api_version) {
    return not_such_a_program(plugin, "answered in " + kube::quoted(version) +
                                          ", and its apiVersion in the kubeconfig is " +
                                          kube::quoted(plugin.api_version));
  }
  ExecCredential credential{text_at(answer, "status.token"), text_at(answer, "status.clientCertificateData"),
                            text_at(answer, "status.clientKeyData"), std::nullopt};
  if (credential.certificate.empty() != credential.key.empty()) {
    return not_such_a_program(plugin, "gave only one of clientCertificateData and clientKeyData");
  }
  if (credential.token.empty() && credential.key.empty()) {
    return not_such_a_program(plugin, "gave neither a token nor a client certificate");
  }
  // The token becomes part of an HTTP header.
  if (!std::ranges::all_of(credential.token, [](char c) { return c > 0x20 && c < 0x7f; })) {
    return not_such_a_program(plugin, "gave a token with white space or control characters");
  }
  const std::string& expiry = text_at(answer, "status.expirationTimestamp");
  if (expiry.empty()) return credential;
  const auto time = parse_rfc3339(expiry);
  if (!time)
    return not_such_a_program(
        plugin, fmt::format("gave the expirationTimestamp {}, which is not a valid time", kube::quoted(expiry)));
  credential.expiry = *time;
  return credential;
}

}  // namespace

std::string name_of(const ExecPlugin& plugin) {
  return plugin.field + ": the exec plugin " + one_line(plugin.command, 200);
}

std::string exec_info(const ExecPlugin& plugin, const ExecCluster& cluster, bool interactive) {
  nlohmann::json spec = {{"interactive", interactive}};
  if (plugin.provide_cluster_info) {
    nlohmann::json& told = spec["cluster"];
    told["server"] = cluster.server;
    if (!cluster.tls_server_name.empty()) told["tls-server-name"] = cluster.tls_server_name;
    if (cluster.insecure_skip_tls_verify) told["insecure-skip-tls-verify"] = true;
    if (!cluster.authority.empty()) told["certificate-authority-data"] = encode_base64(cluster.authority);
    if (!cluster.proxy_url.empty()) told["proxy-url"] = cluster.proxy_url;
    if (!cluster.config.empty()) told["config"] = nlohmann::json::parse(cluster.config, nullptr, false);
  }
  return text_of({{"kind", "ExecCredential"}, {"apiVersion", plugin.api_version}, {"spec", std::move(spec)}});
}

Result<ExecCredential> parse_exec_result(const ExecRun& run, const ExecPlugin& plugin) {
  if (run.out_too_long) return not_such_a_program(plugin, "printed too much output for an ExecCredential");
  if (run.signal == 0 && run.exit_code == 0) return parse(run.out, plugin);
  const std::string said = one_line(run.err, words_of_stderr);
  std::string sentence = name_of(plugin) + " failed with ";
  sentence += run.signal != 0 ? "signal " + std::to_string(run.signal) : "exit code " + std::to_string(run.exit_code);
  if (!run.err_shown) sentence += said.empty() ? ", and said nothing on stderr" : ": " + said;
  return Error{Errc::unauthorized, with_hint(std::move(sentence), plugin)};
}

Error cannot_run(const ExecPlugin& plugin, const std::string& why) {
  return not_such_a_program(plugin, why);
}

}  // namespace konductor::kube
