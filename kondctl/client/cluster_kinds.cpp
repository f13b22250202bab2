#include "kondctl/client/cluster_kinds.hpp"

#include "core/manifests/rbac.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/commands/arguments.hpp"
#include "kube/client/election_record.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/api_catalogue.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {

kube::Request list_api_groups() {
  return kube::ApiCatalogue::requests().back();
}

void read_kinds_ahead(const Session& session) {
  read_once_ahead(session, list_api_groups());
}

boost::asio::awaitable<MissingKinds> async_find_missing_kinds(Session& session,
                                                              std::span<const core::KindDeclaration> loaded) {
  const auto groups = co_await async_send_once(session, list_api_groups(), "list the API groups");
  if (!groups) {
    session.console.detail(groups.error().detail);
    co_return MissingKinds();
  }
  MissingKinds missing(*groups, loaded);
  if (missing.empty()) co_return missing;
  // The operator's Lease and the CRDs both name the plugins. Ordinary users may read only the Lease.
  const auto lease = co_await async_read_election(session, {operator_namespace(), core::lock_name});
  if (lease) missing.name_plugins(core::parse_published(kube::leader_plugins(*lease)).value_or(core::PluginOrigins{}));
  const auto crds = co_await async_send_once(session, core::list_our_crds(), "list customresourcedefinitions");
  if (crds) missing.name_plugins(core::origins_in(*crds));
  co_return missing;
}

MissingKinds find_missing_kinds(Session& session, std::span<const core::KindDeclaration> loaded) {
  MissingKinds missing;
  session.run_until_done(store_result(async_find_missing_kinds(session, loaded), missing));
  return missing;
}

std::optional<std::string> find_missing_kind_error(std::span<const std::string> args,
                                                   std::span<const core::KindDeclaration> loaded) {
  const std::vector<std::string> unknown_kinds = unknown_kind_words(args, loaded);
  if (unknown_kinds.empty()) return std::nullopt;
  if (loaded.empty()) return std::nullopt;  // without any plugin, the usual error has the better advice
  GlobalOptions global;
  for (const std::string& file : given_to("--kubeconfig", args)) global.kubeconfig = file;
  for (const std::string& context : given_to("--context", args)) global.context = context;
  Console silent([](const Note&) {}, global);
  const auto session = Session::open(global, no_action, silent, kube::mono_now(), Session::Prompts::never);
  if (!session) return std::nullopt;
  const MissingKinds missing = find_missing_kinds(**session, loaded);
  for (const std::string& name : unknown_kinds)
    if (const auto message = missing.find_message_about(name))
      return fmt::format("{}. {}", *message, missing_plugin_advice);
  return std::nullopt;
}

}  // namespace konductor::kondctl
