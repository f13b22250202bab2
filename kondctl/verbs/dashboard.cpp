#include "kondctl/os/secret.hpp"
#include "kondctl/verbs/graph_verbs.hpp"
#include "kondctl/verbs/output.hpp"
#include "kondctl/why/graph/build.hpp"
#include "kondctl/why/views/site.hpp"
#include "kube/http/config_loader.hpp"
#include "kube/http/probe_server.hpp"
#include "kube/values/text.hpp"

#include <fmt/format.h>
#include <memory>
#include <utility>

// The dashboard serves the graph of waits on localhost, under a secret path. It runs until a signal or an error:
// 1. `survey_` fills the inventory.
// 2. When the inventory is complete, and after later changes, on_change() builds the graph again. The first call also
//    starts the HTTP server, so the address is printed only when there is something to show.
// 3. respond() answers the browser's requests from `graph_` and `feed_`. Everything runs on one thread.

namespace konductor::kondctl {
namespace {

/// Returns the kubeconfig's context, or the server's address if there is none, as in a Pod.
std::string name_of_cluster(const Session& session) {
  const auto& flags = session.global;
  const std::string context = kube::chosen_context({flags.kubeconfig, flags.context}, kube::system_environment());
  return context.empty() ? session.client->origin() : kube::one_line(context);
}

class Dashboard {
 public:
  Dashboard(Session& session, const DashboardOptions& options, const Catalogue& catalogue)
      : session_(session),
        port_(options.port),
        feed_(name_of_cluster(session)),
        survey_(session, live_inventory_for(session, options.scope, catalogue), Survey::Mode::live,
                {.changed = [this] { on_change(); }, .failed = [this](const Error& error) { fail(error); }}) {}

  ExitCode run() { return survey_.run(); }

 private:
  void on_change() {
    const Snapshot cluster{survey_.inventory(), session_.client->server_now()};
    graph_ = Graph();  // free the old graph first, so that the new one reuses its memory
    graph_ = build_graph(cluster.inventory, Workers::involved, cluster.now);
    survey_.notify_at(graph_.valid_until);
    feed_.update(graph_, cluster);
    if (!server_) listen();
  }

  void listen() {
    auto secret = new_secret();
    if (!secret) return fail(secret.error());
    secret_ = std::move(*secret);
    auto server = kube::ProbeServer::listen_for_browsers(
        session_.io.get_executor(), port_, [this](const kube::ProbeRequest& request) { return respond(request); });
    if (!server) return fail(server.error());
    server_ = std::move(*server);
    session_.console.print(fmt::format("http://127.0.0.1:{}/{}/\n", server_->port(), secret_));
    if (session_.global.stderr_is_terminal)
      session_.console.note(
          "open this address in a browser. It shows your view of the cluster, so keep it secret; Ctrl-C ends the "
          "dashboard");
  }

  kube::ProbeResponse respond(const kube::ProbeRequest& request) {
    SiteResponse response = site_response({request.host, request.path, request.query}, secret_, feed_,
                                          {graph_, survey_.stale(), session_.client->server_now()});
    return {response.status, std::move(response.body), std::move(response.content_type), site_headers};
  }

  void fail(const Error& error) { survey_.finish(report(session_.console, error)); }

  Session& session_;
  std::uint16_t port_;
  std::string secret_;
  Graph graph_;
  Feed feed_;  // the data that the page polls
  std::unique_ptr<kube::ProbeServer> server_;
  Survey survey_;
};

}  // namespace

ExitCode dashboard(Session& session, const DashboardOptions& options, const Catalogue& catalogue) {
  return Dashboard(session, options, catalogue).run();
}

}  // namespace konductor::kondctl
