#include "kube/config/kuberc.hpp"

#include "kube/config/yaml_json.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::kube {
namespace {

std::string policy_name_of(const nlohmann::json* policy) {
  if (policy == nullptr) return {};
  return policy->is_string() ? policy->get<std::string>() : policy->dump();
}

/// Each argument is null if its field is absent.
Result<Allowlist> allowlist_of(const nlohmann::json* policy, const nlohmann::json* entries) {
  const std::string type = policy_name_of(policy);
  if (!type.empty() && type != "AllowAll" && type != "DenyAll" && type != "Allowlist")
    return std::unexpected(Error{Errc::bad_config, "credentialPluginPolicy must be AllowAll, DenyAll or Allowlist"});
  if (type != "Allowlist") {
    if (entries != nullptr)
      return std::unexpected(
          Error{Errc::bad_config, "credentialPluginAllowlist needs credentialPluginPolicy: Allowlist"});
    return type == "DenyAll" ? Allowlist(std::in_place) : Allowlist();  // an empty list, or no restriction
  }
  if (entries == nullptr || !entries->is_array() || entries->empty())
    return std::unexpected(Error{Errc::bad_config, "credentialPluginAllowlist must be a list with at least one entry"});
  std::vector<std::string> commands;
  for (const nlohmann::json& entry : *entries) {
    const std::string& command = text_at(entry, "command");
    const std::string& name = text_at(entry, "name");  // what kubectl 1.35 calls the command
    commands.push_back(command.empty() ? name : command);
    const bool has_two_commands = !command.empty() && !name.empty() && name != command;
    if (commands.back().empty() || has_two_commands) {
      return std::unexpected(
          Error{Errc::bad_config,
                fmt::format("entry {} of credentialPluginAllowlist must have one command", commands.size())});
    }
  }
  return Allowlist(std::move(commands));
}

}  // namespace

Result<Allowlist> parse_kuberc(std::string_view text) {
  while (!text.empty()) {
    // A line with "---" begins the next YAML document. The search starts at 1 to skip this document's own separator.
    const std::string document(text.substr(0, text.find("\n---", 1)));
    text.remove_prefix(document.size());
    // Skip other documents unparsed, so that a mistake in kubectl's aliases or defaults is no error here.
    if (!document.contains("credentialPlugin")) continue;
    const auto json_text = yaml_to_json_text(document);
    if (!json_text) return std::unexpected(Error{Errc::bad_config, "the file is not valid YAML"});
    const auto preferences = nlohmann::json::parse(*json_text, nullptr, false);
    const nlohmann::json* const policy = find_field(preferences, "credentialPluginPolicy");
    const nlohmann::json* const entries = find_field(preferences, "credentialPluginAllowlist");
    if (policy != nullptr || entries != nullptr) return allowlist_of(policy, entries);
  }
  return Allowlist();
}

bool is_in_allowlist(const std::string& command, const std::vector<std::string>& allowlist,
                     const std::function<std::string(const std::string&)>& locate) {
  const std::string path = locate(command);
  return std::ranges::any_of(allowlist, [&](const std::string& entry) {
    return entry == command || (!path.empty() && locate(entry) == path);
  });
}

}  // namespace konductor::kube
