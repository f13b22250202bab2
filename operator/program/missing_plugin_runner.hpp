#pragma once

#include "kube/client/pacer.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/error.hpp"
#include "operator/program/missing_plugin.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace konductor::engine {

/// Says on objects whose kind has no plugin that no operator acts on them: soon after this process begins to lead, and
/// then every ten minutes, for new objects. Client, pacer and executor must outlive it. Keep it until the event loop
/// has ended.
class MissingPluginRunner {
 public:
  /// `served` are the names of all CRDs that the loaded plugins have. It writes nothing while `may_lead` returns
  /// false.
  MissingPluginRunner(const boost::asio::any_io_executor& executor, kube::KubeClient& client, kube::Pacer& pacer,
                      std::set<std::string> served, std::function<bool()> may_lead);

  /// Runs until stop().
  boost::asio::awaitable<void> run();
  void stop();

 private:
  boost::asio::awaitable<Result<void>> look_at_all();
  /// `plurals` are the types of this group that are Konductor's. Null: all are.
  boost::asio::awaitable<Result<void>> look_at_group(std::string group, const std::set<std::string>* plurals);
  boost::asio::awaitable<Result<void>> look_at(const UnservedType& type);
  boost::asio::awaitable<Result<std::vector<core::Primitive>>> list(const UnservedType& type);
  boost::asio::awaitable<Result<nlohmann::json>> send(const kube::Request& request, const std::string& doing);

  kube::KubeClient& client_;
  kube::Pacer& pacer_;
  const std::set<std::string> served_;
  std::function<bool()> may_lead_;
  kube::BootTimer timer_;
  std::set<std::string> served_by_others_;    // names of CRDs, since this process leads
  std::map<std::string, std::string> asked_;  // by CRD: UID of the object by which the operator has asked
  std::string trouble_;                       // the last error that was logged
  bool stopped_ = false;
};

}  // namespace konductor::engine
