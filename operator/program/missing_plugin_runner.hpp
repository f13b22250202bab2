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

/// Sets Ready=False on the objects of kinds that have no plugin: soon after this process becomes the leader, and then
/// every ten minutes. Client, pacer and executor must outlive this object. Keep it until the event loop has ended.
class MissingPluginRunner {
 public:
  /// `served` has the names of the loaded plugins' CRDs. Nothing is written while `may_lead` returns false.
  MissingPluginRunner(const boost::asio::any_io_executor& executor, kube::KubeClient& client, kube::Pacer& pacer,
                      std::set<std::string> served, std::function<bool()> may_lead);

  boost::asio::awaitable<void> run();
  void stop();

 private:
  boost::asio::awaitable<Result<void>> scan_all();
  /// `plurals` are the types of this group that are Konductor's. Null: all are.
  boost::asio::awaitable<Result<void>> scan_group(std::string group, const std::set<std::string>* plurals);
  boost::asio::awaitable<Result<void>> scan_type(const UnservedType& type);
  boost::asio::awaitable<Result<std::vector<core::Primitive>>> list(const UnservedType& type);
  boost::asio::awaitable<Result<nlohmann::json>> send(const kube::Request& request, const std::string& operation);

  kube::KubeClient& client_;
  kube::Pacer& pacer_;
  const std::set<std::string> served_;
  std::function<bool()> may_lead_;
  kube::BootTimer timer_;
  std::set<std::string> served_by_others_;  // names of CRDs; cleared when the leadership ends
  // By CRD: the UID of the object that got a probe in the latest scan, and in the scan before that one.
  std::map<std::string, std::string> probes_;
  std::map<std::string, std::string> earlier_probes_;
  std::string logged_error_;
  bool stopped_ = false;
};

}  // namespace konductor::engine
