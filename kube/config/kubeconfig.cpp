#include "kube/config/kubeconfig.hpp"

#include "kube/config/yaml_json.hpp"
#include "kube/values/text.hpp"

#include <yaml-cpp/yaml.h>

#include <cstddef>
#include <exception>
#include <fmt/format.h>
#include <utility>

namespace konductor::kube {
namespace {

constexpr std::size_t max_size = std::size_t{4} << 20U;

/// An error at a position in a kubeconfig. Only this file throws and catches it, like the exceptions of yaml-cpp.
struct ParseError : std::exception {
  ParseError(const YAML::Mark& at, std::string why) : mark(at), text(std::move(why)) {}
  [[nodiscard]] const char* what() const noexcept override { return text.c_str(); }

  YAML::Mark mark;
  std::string text;
};

std::string position_of(const YAML::Mark& mark) {
  if (mark.is_null()) return {};
  return fmt::format("line {}, column {}: ", mark.line + 1, mark.column + 1);
}

bool is_set(const YAML::Node& node) {
  return node.IsDefined() && !node.IsNull();
}

void expect_map(const YAML::Node& node, const std::string& what) {
  if (!node.IsMap()) throw ParseError{node.Mark(), what + " must be a mapping"};
}

std::string string_at(const YAML::Node& map, const std::string& key) {
  const YAML::Node value = map[key];
  if (!is_set(value)) return {};
  if (!value.IsScalar()) throw ParseError{value.Mark(), key + " must be a string"};
  return value.Scalar();
}

bool flag_at(const YAML::Node& map, const std::string& key) {
  const YAML::Node value = map[key];
  if (!is_set(value)) return false;
  bool flag = false;
  if (!value.IsScalar() || !YAML::convert<bool>::decode(value, flag))
    throw ParseError{value.Mark(), key + " must be true or false"};
  return flag;
}

class PathResolver {
 public:
  explicit PathResolver(std::string_view file) {
    const std::size_t slash = file.rfind('/');
    if (slash != std::string_view::npos) prefix_ = file.substr(0, slash + 1);
  }

  [[nodiscard]] std::string file_at(const YAML::Node& map, const std::string& key) const {
    const std::string name = string_at(map, key);
    return name.empty() || name.front() == '/' ? name : prefix_ + name;
  }

  /// A command without a slash is looked up on PATH, and is not relative to the kubeconfig.
  [[nodiscard]] std::string command_at(const YAML::Node& map, const std::string& key) const {
    const std::string name = string_at(map, key);
    return !name.contains('/') ? name : file_at(map, key);
  }

 private:
  std::string prefix_;
};

YAML::Node list_at(const YAML::Node& map, const std::string& key) {
  const YAML::Node value = map[key];
  if (is_set(value) && !value.IsSequence()) throw ParseError{value.Mark(), key + " must be a list"};
  return is_set(value) ? value : YAML::Node(YAML::NodeType::Sequence);
}

std::string read_exec_config(const YAML::Node& cluster) {
  for (const YAML::Node& extension : list_at(cluster, "extensions")) {
    if (!extension.IsMap() || string_at(extension, "name") != "client.authentication.k8s.io/exec") continue;
    const YAML::Node body = extension["extension"];
    if (!is_set(body)) return {};
    auto text = to_json_text(body);
    if (!text)
      throw ParseError{body.Mark(), "this extension cannot be passed to an exec plugin: it is not JSON, or too large"};
    return std::move(*text);
  }
  return {};
}

KubeconfigFile::Cluster read_cluster(const YAML::Node& node, const PathResolver& paths) {
  KubeconfigFile::Cluster cluster;
  cluster.server = string_at(node, "server");
  cluster.ca_data = string_at(node, "certificate-authority-data");
  cluster.ca_file = paths.file_at(node, "certificate-authority");
  cluster.tls_server_name = string_at(node, "tls-server-name");
  cluster.proxy_url = string_at(node, "proxy-url");
  cluster.insecure_skip_tls_verify = flag_at(node, "insecure-skip-tls-verify");
  cluster.exec_config = read_exec_config(node);
  return cluster;
}

std::vector<std::string> read_env(const YAML::Node& list) {
  std::vector<std::string> env;
  for (const YAML::Node& variable : list) {
    expect_map(variable, "an entry of env");
    const std::string name = string_at(variable, "name");
    if (name.empty() || name.contains('='))
      throw ParseError{variable.Mark(), "an entry of env has no name, or one with a '='"};
    env.push_back(name + "=" + string_at(variable, "value"));
  }
  return env;
}

/// If the exec plugin cannot be used, returns why. Such a problem does not fail the parsing, because a kubeconfig may
/// have old users that are never selected.
std::optional<std::string> find_exec_plugin_problem(const ExecPlugin& plugin, const std::string& mode) {
  if (plugin.command.empty()) return "exec has no command";
  const bool is_v1 = plugin.api_version == "client.authentication.k8s.io/v1";
  if (!is_v1 && plugin.api_version != "client.authentication.k8s.io/v1beta1") {
    return fmt::format(
        "exec has the apiVersion {}; known are client.authentication.k8s.io/v1 and "
        "client.authentication.k8s.io/v1beta1",
        kube::quoted(plugin.api_version));
  }
  if (mode.empty() && is_v1) return "exec has no interactiveMode: Never, IfAvailable or Always";
  if (mode.empty() || mode == "Never" || mode == "IfAvailable" || mode == "Always") return std::nullopt;
  return fmt::format("exec has the interactiveMode {}; known are Never, IfAvailable and Always", kube::quoted(mode));
}

void read_exec(const YAML::Node& node, const PathResolver& paths, KubeconfigFile::User& user) {
  expect_map(node, "exec");
  ExecPlugin plugin;
  plugin.api_version = string_at(node, "apiVersion");
  plugin.command = paths.command_at(node, "command");
  for (const YAML::Node& argument : list_at(node, "args")) {
    if (!argument.IsScalar()) throw ParseError{argument.Mark(), "an argument of exec must be a string"};
    plugin.args.push_back(argument.Scalar());
  }
  plugin.env = read_env(list_at(node, "env"));
  plugin.install_hint = string_at(node, "installHint");
  plugin.provide_cluster_info = flag_at(node, "provideClusterInfo");
  const std::string mode = string_at(node, "interactiveMode");
  if (mode == "Never") plugin.interaction = Interaction::never;
  if (mode == "Always") plugin.interaction = Interaction::always;
  user.exec_problem = find_exec_plugin_problem(plugin, mode);
  user.exec = std::move(plugin);
}

KubeconfigFile::User read_user(const YAML::Node& node, const PathResolver& paths) {
  KubeconfigFile::User user;
  user.client_certificate_data = string_at(node, "client-certificate-data");
  user.client_certificate_file = paths.file_at(node, "client-certificate");
  user.client_key_data = string_at(node, "client-key-data");
  user.client_key_file = paths.file_at(node, "client-key");
  user.token = string_at(node, "token");
  user.token_file = paths.file_at(node, "tokenFile");
  if (is_set(node["exec"])) read_exec(node["exec"], paths, user);
  if (is_set(node["auth-provider"])) user.unsupported.emplace_back("auth-provider");
  for (const char* key : {"username", "password", "as"}) {
    if (!string_at(node, key).empty()) user.unsupported.emplace_back(key);
  }
  return user;
}

KubeconfigFile::Context read_context(const YAML::Node& node, const PathResolver&) {
  return {.cluster = string_at(node, "cluster"), .user = string_at(node, "user"), .ns = string_at(node, "namespace")};
}

/// Reads a list such as `clusters: [{name: a, cluster: {...}}]` into a map.
template <class T>
KubeconfigFile::ByName<T> read_entries(const YAML::Node& root, const std::string& singular, const PathResolver& paths,
                                       T (*read)(const YAML::Node&, const PathResolver&)) {
  KubeconfigFile::ByName<T> entries;
  const YAML::Node list = root[singular + 's'];
  if (!is_set(list)) return entries;
  if (!list.IsSequence()) throw ParseError{list.Mark(), singular + "s must be a list"};
  for (const YAML::Node& element : list) {
    expect_map(element, fmt::format("an entry of {}s", singular));
    const std::string name = string_at(element, "name");
    if (name.empty()) throw ParseError{element.Mark(), fmt::format("an entry of {}s has no name", singular)};
    const YAML::Node body = element[singular];
    if (is_set(body)) expect_map(body, fmt::format("{} of {}", singular, kube::quoted(name)));
    const bool is_new_name = entries.emplace(name, is_set(body) ? read(body, paths) : T{}).second;
    if (!is_new_name)
      throw ParseError{element.Mark(), fmt::format("two {}s have the same name, {}", singular, kube::quoted(name))};
  }
  return entries;
}

KubeconfigFile read_file(std::string_view text, std::string_view path) {
  KubeconfigFile file;
  file.path = path;
  const YAML::Node root = YAML::Load(std::string(text));
  // Like kubectl, accept an empty file: KUBECONFIG may name others.
  if (!is_set(root)) return file;
  expect_map(root, "a kubeconfig");
  const std::string kind = string_at(root, "kind");
  if (!kind.empty() && kind != "Config")
    throw ParseError{root["kind"].Mark(),
                     fmt::format("this is of kind {}, a kubeconfig is of kind Config", kube::quoted(kind))};
  const PathResolver paths(path);
  file.current_context = string_at(root, "current-context");
  file.clusters = read_entries(root, "cluster", paths, read_cluster);
  file.users = read_entries(root, "user", paths, read_user);
  file.contexts = read_entries(root, "context", paths, read_context);
  for (auto& [name, cluster] : file.clusters) cluster.from = path;
  for (auto& [name, user] : file.users) user.from = path;
  return file;
}

}  // namespace

KubeconfigFile merge_kubeconfigs(const std::vector<KubeconfigFile>& files) {
  KubeconfigFile merged;
  for (const KubeconfigFile& file : files) {
    if (!merged.path.empty()) merged.path += ':';
    merged.path += file.path;
    if (merged.current_context.empty()) merged.current_context = file.current_context;
    merged.clusters.insert_range(file.clusters);
    merged.users.insert_range(file.users);
    merged.contexts.insert_range(file.contexts);
  }
  return merged;
}

Result<KubeconfigFile> parse_kubeconfig(std::string_view text, std::string_view path) {
  const auto parse_error = [path](const std::string& why) {
    return Error{Errc::bad_config, fmt::format("kubeconfig {}: {}", path, why)};
  };
  if (text.size() > max_size) return std::unexpected(parse_error("the file has more than 4 MiB"));
  try {
    return read_file(text, path);
  } catch (const ParseError& problem) {
    return std::unexpected(parse_error(position_of(problem.mark) + problem.text));
  } catch (const YAML::Exception& error) {
    return std::unexpected(
        parse_error(fmt::format("{}not YAML: {}", position_of(error.mark), one_line(error.msg, /*limit=*/200))));
  } catch (const std::exception& error) {
    return std::unexpected(parse_error(fmt::format("not YAML: {}", one_line(error.what(), /*limit=*/200))));
  }
}

}  // namespace konductor::kube
