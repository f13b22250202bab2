#pragma once

#include "kondctl/client/console.hpp"
#include "kondctl/client/identity.hpp"
#include "kondctl/client/orphan_sweeper.hpp"
#include "kondctl/commands/options.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/values/api_messages.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {

/// Stores the result of a coroutine, for Session::complete().
template <class Value, class Target>
boost::asio::awaitable<void> keep(boost::asio::awaitable<Value> work, Target& target) {
  Value value = co_await std::move(work);
  target = std::move(value);
}

/// The options of a session whose command is no action on a kind.
inline const ActionOptions no_action;

/// The context of an action: the command line, the API server, and the holder's identity.
class Session {
  /// Shared with the siblings.
  struct Cluster {
    boost::asio::io_context io{1};
    std::unique_ptr<kube::KubeClient> client;
    ProcessEnvironment surroundings;
    std::unique_ptr<OrphanSweeper> orphans;
    std::string default_ns;  // of the kubeconfig
    std::string exec_plugin;
    bool withholds_credentials = false;
  };
  std::shared_ptr<Cluster> cluster_;

 public:
  enum class Asks { the_user, nothing };
  /// Finds the cluster and reads its credentials, but does not connect yet. All arguments must outlive the session.
  /// `asks` says whether a credential plugin may ask the user at the terminal.
  static Result<std::unique_ptr<Session>> open(const GlobalOptions& global, const ActionOptions& options,
                                               Console& console, kube::MonoTime started, Asks asks = Asks::the_user);

  /// Returns a session for another command, with the same event loop and connections. Only one may run that loop.
  [[nodiscard]] std::unique_ptr<Session> sibling(const GlobalOptions& its_global, const ActionOptions& its_options,
                                                 Console& its_console, kube::MonoTime start) const;

  /// Runs the event loop until `work` has ended.
  void complete(boost::asio::awaitable<void> work);
  /// Like complete(). An ending signal closes the connections, and then ends the process.
  void complete_unless_signalled(boost::asio::awaitable<void> work);

  /// Runs the kubeconfig's exec plugin, if it names one, for as long as that takes or --timeout allows. If the plugin
  /// fails, the first request reports it.
  void log_in();

  /// Sends a request, waits for the answer and classifies it. Errors start with `doing`. While the server cannot be
  /// reached, it tries again until `until`.
  Result<nlohmann::json> ask(const kube::Request& request, const std::string& doing, kube::MonoTime until);
  /// Like ask(), in a coroutine on the event loop.
  boost::asio::awaitable<Result<nlohmann::json>> async_ask(kube::Request request, std::string doing,
                                                           kube::MonoTime until);
  /// Returns all objects of a list, which it reads page by page.
  Result<std::vector<nlohmann::json>> list(const kube::Resource& resource, const std::string& ns,
                                           const std::string& field_selector, kube::MonoTime until);

  /// If RBAC has refused a request, prints the command that grants the permission. It comes before the error, because
  /// `kubectl describe pod` may show only the first lines.
  void learn_rights(const Result<kube::Response>& answer);

  /// Returns the holder in whose name claims are made. Fails if the environment contradicts itself.
  Result<Identity> identity() const;
  [[nodiscard]] OrphanSweeper& orphans() const { return *cluster_->orphans; }
  /// Returns advice_on_pod_variables() for the errors so far, or an empty text if the variables do not count.
  [[nodiscard]] std::string advice_on_pod() const;
  /// Returns whether only POD_NAMESPACE has led another namespace's service account to where it lacks this right. That
  /// account is not the Pod's, so a role for it would be the wrong cure.
  [[nodiscard]] bool is_misled_by_pod(const kube::MissingPermission& right) const;
  /// The namespace that the command is about: -n, else the Pod's, else the kubeconfig's.
  [[nodiscard]] const std::string& ns() const { return ns_; }
  /// Returns the primitive of the command line. It is in ns(), unless NAMESPACE/NAME was typed.
  [[nodiscard]] kube::NamespacedName primitive() const;
  /// Returns whether both `-n NS` and NAMESPACE/NAME were typed. The claims are then in NS.
  [[nodiscard]] bool tells_claim_ns() const { return !options.name_ns.empty() && !global.ns.empty(); }
  /// Returns the namespace of the holder's claim, or that of the claim which the command line names.
  [[nodiscard]] Result<std::string> claim_ns(const Identity& holder) const;
  /// The command that gives the credentials, for messages. Empty if there is none.
  [[nodiscard]] const std::string& exec_plugin() const { return cluster_->exec_plugin; }

  /// Our own time limits start here, because the time for a login does not count.
  [[nodiscard]] kube::MonoTime ready() const { return ready_.value_or(started); }
  /// Returns when to give up: after --timeout, which counts from the start of the program, or else `usual` after
  /// ready().
  [[nodiscard]] kube::MonoTime limit(kube::Duration usual) const;
  /// Returns the settings for a state machine: --timeout, a random seed, and the interval of progress messages.
  [[nodiscard]] MachineSettings machine_settings() const;
  static constexpr kube::Duration for_objects = std::chrono::seconds{10};  // to read or write one object, or to list
  static constexpr kube::Duration for_claims = std::chrono::seconds{30};   // to change a claim that others change
  /// Returns whether the kubeconfig's credentials are not sent, because the server is http://.
  [[nodiscard]] bool withholds_credentials() const { return cluster_->withholds_credentials; }

  const GlobalOptions& global;
  const ActionOptions& options;  // no_action for commands such as `why` and `check`
  Console& console;
  const kube::MonoTime started;
  boost::asio::io_context& io;
  kube::KubeClient* const client;
  bool command_exited = false;  // the exit code is that of the user's command, which ended without a signal

 private:
  Session(std::shared_ptr<Cluster> cluster, const GlobalOptions& its_global, const ActionOptions& its_options,
          Console& its_console, kube::MonoTime start);

  std::string ns_;
  std::optional<kube::MonoTime> ready_;
  std::set<std::string> printed_fixes_;
};

}  // namespace konductor::kondctl
