#pragma once

#include "kube/config/exec_credential.hpp"
#include "kube/config/proxy.hpp"
#include "kube/config/server_url.hpp"
#include "kube/values/error.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kube {

/// A kubeconfig file, or several merged ones. Relative file names are already resolved against the file's directory.
struct KubeconfigFile {
  struct Cluster {
    std::string server;
    std::string ca_data;  // base64
    std::string ca_file;
    std::string tls_server_name;
    std::string proxy_url;
    bool insecure_skip_tls_verify = false;
    std::string exec_config;  // JSON for exec plugins, or empty
    std::string from;         // the file that has this cluster, for messages
  };
  struct User {
    std::string client_certificate_data;  // base64
    std::string client_certificate_file;
    std::string client_key_data;  // base64
    std::string client_key_file;
    std::string token;
    std::string token_file;
    std::optional<ExecPlugin> exec;
    std::optional<std::string> exec_problem;  // why `exec` cannot be used
    std::vector<std::string> unsupported;     // fields that are set and that Konductor cannot use
    std::string from;                         // the file that has this user, for messages
  };
  struct Context {
    std::string cluster;
    std::string user;
    std::string ns;
  };
  template <class T>
  using ByName = std::map<std::string, T, std::less<>>;

  std::string path;  // all paths with colons between them, if several files were merged
  std::string current_context;
  ByName<Cluster> clusters;
  ByName<User> users;
  ByName<Context> contexts;
};

/// PEM text, or the file that has it. Both are empty if there is none.
struct PemSource {
  std::string data;
  std::string file;
  std::string field = {};  // file, entry and field that it comes from, for messages
  [[nodiscard]] bool empty() const { return data.empty() && file.empty(); }
};

/// Everything that a client needs to talk to one API server.
struct ClusterAccess {
  ServerUrl server;
  std::string server_text;  // the kubeconfig's `server`, unchanged, for exec plugins
  std::string exec_config;  // JSON for exec plugins, or empty
  PemSource ca;             // empty: the CAs of the system
  PemSource client_certificate;
  PemSource client_key;
  std::string token;       // used until token_file has been read
  std::string token_file;  // read again from time to time
  std::optional<ExecPlugin> exec;
  std::optional<Proxy> proxy;
  std::string proxy_text;  // the kubeconfig's `proxy-url`, unchanged, for exec plugins
  std::string tls_server_name;
  bool insecure_skip_tls_verify = false;
  bool withheld = false;  // the user's credentials are not sent, because the server is http://
  std::string ns = "default";
  std::optional<std::string> warning;  // about the configuration, for the user
};

/// `path` is for messages, and is the base of relative file names. An error is Errc::bad_config, with line and column.
Result<KubeconfigFile> parse_kubeconfig(std::string_view text, std::string_view path);

/// Merges files like kubectl. A cluster, user or context comes as a whole from the first file that has it. The
/// current-context comes from the first file that sets it. `files` must not be empty.
KubeconfigFile merge_kubeconfigs(const std::vector<KubeconfigFile>& files);

/// Returns the access that `context` gives, or the current context if `context` is empty.
Result<ClusterAccess> resolve(const KubeconfigFile& file, std::string_view context);

}  // namespace konductor::kube
