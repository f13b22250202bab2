#include "kondctl/client/cluster_kinds.hpp"

#include "core/manifests/rbac.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/commands/arguments.hpp"
#include "kube/client/election_record.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/api_catalogue.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {

boost::asio::awaitable<MissingKinds> async_find_missing_kinds(Session& session,
                                                              std::span<const core::KindDeclaration> loaded) {
  auto asking = async_ask_once(session, kube::ApiCatalogue::requests().back(), "list the API groups");
  const auto groups = co_await std::move(asking);
  if (!groups) {
    session.console.detail(groups.error().detail);
    co_return MissingKinds();
  }
  MissingKinds missing(*groups, loaded);
  if (missing.empty()) co_return missing;
  // Ordinary users may read the operator's Lease, but no CRD.
  auto reading = async_read_election(session, {operator_namespace(), core::lock_name});
  const auto lock = co_await std::move(reading);
  if (lock) missing.name_plugins(core::parse_published(kube::leader_plugins(*lock)).value_or(core::PluginOrigins{}));
  auto listing = async_ask_once(session, core::list_our_crds(), "list customresourcedefinitions");
  const auto crds = co_await std::move(listing);
  if (crds) missing.name_plugins(core::origins_in(*crds));
  co_return missing;
}

MissingKinds find_missing_kinds(Session& session, std::span<const core::KindDeclaration> loaded) {
  MissingKinds missing;
  session.complete(keep(async_find_missing_kinds(session, loaded), missing));
  return missing;
}

std::string missing_kind_in(std::span<const std::string> args, std::span<const core::KindDeclaration> loaded) {
  const std::vector<std::string> words = unknown_kind_words(args, loaded);
  if (words.empty() || loaded.empty()) return {};  // without any plugin, the usual error has the better advice
  GlobalOptions global;
  for (const std::string& file : given_to("--kubeconfig", args)) global.kubeconfig = file;
  for (const std::string& context : given_to("--context", args)) global.context = context;
  Console silent([](const Note&) {}, global);
  const auto session = Session::open(global, no_action, silent, kube::mono_now(), Session::Asks::nothing);
  if (!session) return {};
  const MissingKinds missing = find_missing_kinds(**session, loaded);
  for (const std::string& word : words)
    if (const std::string lack = missing.sentence_about(word); !lack.empty())
      return lack + ". " + missing_plugin_advice;
  return {};
}

}  // namespace konductor::kondctl
