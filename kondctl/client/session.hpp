#pragma once

#include "kondctl/client/console.hpp"
#include "kondctl/client/identity.hpp"
#include "kondctl/client/orphan_sweeper.hpp"
#include "kondctl/client/read_ahead.hpp"
#include "kondctl/commands/options.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/values/api_messages.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {

template <class Value, class Target>
boost::asio::awaitable<void> store_result(boost::asio::awaitable<Value> work, Target& target) {
  Value value = co_await std::move(work);
  target = std::move(value);
}

/// Session::options of a command that is not an action on a kind, such as `why` or `check`.
inline const ActionOptions no_action;

/// How many connections a command may use besides those of its watches. Each connection costs a TLS handshake.
enum class Connections : std::size_t {
  for_lists = 8,   // `status` and the graph of waits send up to about 30 requests
  for_check = 16,  // `check` sends more than 100 requests
  for_claims = 32
};

/// The context of one command: its options and console, the connection to the API server, and the holder's identity.
class Session {
  struct Cluster {                  // the state that sibling() shares
    boost::asio::io_context io{1};  // for one thread
    std::unique_ptr<kube::KubeClient> client;
    ProcessEnvironment process_environment;
    std::unique_ptr<OrphanSweeper> orphans;
    std::unique_ptr<ReadAhead> reads;
    std::string default_ns;  // the kubeconfig's namespace
    std::string exec_plugin;
    bool withholds_credentials = false;
  };
  std::shared_ptr<Cluster> cluster_;

 public:
  enum class Prompts { allowed, never };
  /// Reads the kubeconfig and its credentials, but does not connect yet. All arguments must outlive the session.
  /// `prompts` says whether a credential plugin may use the terminal.
  static Result<std::unique_ptr<Session>> open(const GlobalOptions& global, const ActionOptions& options,
                                               Console& console, kube::MonoTime started,
                                               Prompts prompts = Prompts::allowed,
                                               Connections connections = Connections::for_claims);

  /// Returns a session for another command, with the same event loop and connections. Only one may run the loop.
  [[nodiscard]] std::unique_ptr<Session> sibling(const GlobalOptions& its_global, const ActionOptions& its_options,
                                                 Console& its_console, kube::MonoTime start) const;

  void run_until_done(boost::asio::awaitable<void> work);
  /// Like run_until_done(), but a termination signal closes the connections and then ends the process.
  void run_interruptibly(boost::asio::awaitable<void> work);

  /// Runs the kubeconfig's exec plugin, if it names one, for as long as that takes or --timeout allows. If the plugin
  /// fails, the first request reports it.
  void log_in();

  /// Sends a request and returns the body of the response. Retries transient errors until `until`. Each error message
  /// begins with `operation`, such as "get widgets team/a".
  Result<nlohmann::json> send(const kube::Request& request, const std::string& operation, kube::MonoTime until);
  boost::asio::awaitable<Result<nlohmann::json>> async_send(kube::Request request, std::string operation,
                                                            kube::MonoTime until);
  /// Lets the first attempt of a later send() start now, together with other requests: see ReadQueue.
  void read_ahead(kube::Request request, kube::MonoTime until = kube::MonoTime::max()) const;
  [[nodiscard]] ReadAhead& reads() const { return *cluster_->reads; }
  /// Returns the first request of list().
  [[nodiscard]] static kube::Request first_page(const kube::Resource& resource, const std::string& ns,
                                                const std::string& field_selector = {});
  /// Returns all objects of a list, which it reads page by page.
  Result<std::vector<nlohmann::json>> list(const kube::Resource& resource, const std::string& ns,
                                           const std::string& field_selector, kube::MonoTime until);

  /// If RBAC has refused a request, prints the command that grants the permission. Call this before printing the error,
  /// because `kubectl describe pod` may show only the first lines.
  void print_permission_fix(const Result<kube::Response>& response);

  /// Returns the holder in whose name claims are made. Fails if the environment contradicts itself.
  Result<Identity> identity() const;
  [[nodiscard]] OrphanSweeper& orphans() const { return *cluster_->orphans; }
  /// Returns the advice to unset POD_NAME and the like, if they may have caused the errors so far. Otherwise empty.
  [[nodiscard]] std::string advice_on_pod() const;
  /// Returns whether POD_NAMESPACE is probably wrong: the refusal was in that namespace, but kondctl's service account
  /// is of another one, and so is not the Pod's. A role for that account would be the wrong fix.
  [[nodiscard]] bool is_wrong_pod_namespace(const kube::MissingPermission& permission) const;
  /// The namespace that the command is about: -n, else the Pod's, else the kubeconfig's.
  [[nodiscard]] const std::string& ns() const { return ns_; }
  /// Returns the primitive of the command line. It is in ns(), unless NAMESPACE/NAME was given.
  [[nodiscard]] kube::NamespacedName primitive() const;
  /// Returns whether both `-n NS` and NAMESPACE/NAME were given. The claims are then in NS.
  [[nodiscard]] bool has_explicit_claim_ns() const { return options.name_ns && !global.ns.empty(); }
  /// Returns the namespace of the holder's claim, or that of the claim which the command line names.
  [[nodiscard]] Result<std::string> claim_ns(const Identity& holder) const;
  /// The kubeconfig's exec plugin, for messages. Empty if there is none.
  [[nodiscard]] const std::string& exec_plugin() const { return cluster_->exec_plugin; }

  /// When the login ended. Default timeouts count from here.
  [[nodiscard]] kube::MonoTime ready_at() const { return ready_at_.value_or(started); }
  /// Returns when to give up: `started` plus --timeout, or without that flag ready_at() plus `fallback`.
  [[nodiscard]] kube::MonoTime deadline(kube::Duration fallback) const;
  [[nodiscard]] MachineSettings machine_settings() const;
  static constexpr kube::Duration default_timeout = std::chrono::seconds{10};       // for a get, a list or a write
  static constexpr kube::Duration claim_update_timeout = std::chrono::seconds{30};  // with retries after conflicts
  /// Returns whether the kubeconfig's credentials are not sent, because the server is http://.
  [[nodiscard]] bool withholds_credentials() const { return cluster_->withholds_credentials; }

  const GlobalOptions& global;
  const ActionOptions& options;  // may be no_action
  Console& console;
  const kube::MonoTime started;
  boost::asio::io_context& io;
  kube::KubeClient* const client;
  bool command_exited = false;  // the exit code comes from the user's command, which exited without a signal

 private:
  Session(std::shared_ptr<Cluster> cluster, const GlobalOptions& its_global, const ActionOptions& its_options,
          Console& its_console, kube::MonoTime start);

  std::string ns_;
  std::optional<kube::MonoTime> ready_at_;
  std::set<std::string> printed_fixes_;
};

}  // namespace konductor::kondctl
