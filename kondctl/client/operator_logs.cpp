#include "kondctl/client/operator_logs.hpp"

#include "kondctl/client/elections.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/json_fields.hpp"

#include <boost/asio/co_spawn.hpp>
#include <nlohmann/json.hpp>

#include <exception>
#include <fmt/format.h>
#include <optional>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr const char* operator_label = "app.kubernetes.io/name=konductor";
constexpr const char* operator_container = "konductor";
constexpr kube::Duration log_idle_timeout = std::chrono::seconds{15};

kube::Resource pod_resource() {
  return {"", "v1", "pods"};
}

/// No role of Konductor has these permissions, so the usual RBAC advice would be wrong.
Error log_forbidden(const char* permission, const std::string& ns) {
  return {Errc::forbidden,
          fmt::format(
              "you may not read the operator's log: you lack the permission to {} in namespace {}. The log shows all "
              "namespaces, so no role of Konductor has this permission. Ask an administrator for `list` on pods and "
              "`get` on pods/log there, or give an export of the log with --from FILE",
              permission, ns)};
}

/// Adds the previous and the current log of the operator's container. If the Pod has only one container, that container
/// counts whatever its name is.
void add_logs_of(const nlohmann::json& pod, const std::string& ns, std::vector<OperatorLog>& logs) {
  const nlohmann::json* containers = kube::find_path(pod, "status.containerStatuses");
  if (containers == nullptr || !containers->is_array()) return;
  const std::string& phase = kube::text_at(pod, "status.phase");
  const bool has_ended = phase == "Failed" || phase == "Succeeded";
  const bool is_deleted = !kube::text_at(pod, "metadata.deletionTimestamp").empty();
  for (const nlohmann::json& container : *containers) {
    const std::string& name = kube::text_at(container, "name");
    if (name != operator_container && containers->size() > 1) continue;
    const auto has = [&container](const char* path) { return kube::find_path(container, path) != nullptr; };
    const kube::NamespacedName pod_name{ns, kube::text_at(pod, "metadata.name")};
    const auto may_be_gone = [&](const char* reason_path) {
      return has_ended || is_deleted || kube::text_at(container, reason_path) == "ContainerStatusUnknown";
    };
    if (has("lastState.terminated"))
      logs.push_back(
          {pod_name, name, /*is_previous=*/true, /*is_running=*/false, may_be_gone("lastState.terminated.reason")});
    const bool is_running = has("state.running") && !has_ended;
    if (has("state.running") || has("state.terminated"))
      logs.push_back({pod_name, name, /*is_previous=*/false, is_running, may_be_gone("state.terminated.reason")});
  }
}

boost::asio::awaitable<void> stream_log(kube::KubeClient& client, const kube::Request& request,
                                        const kube::StreamSink& sink, std::optional<Result<void>>& out) {
  auto ended = co_await client.stream(request, sink, log_idle_timeout);
  out = std::move(ended);
}

}  // namespace

Result<std::vector<OperatorLog>> find_operator_logs(Session& session) {
  const std::string ns = operator_namespace();
  kube::ListOptions options;
  options.label_selector = operator_label;
  options.limit = 0;  // all Pods in one response
  const auto pods = session.send(kube::list(pod_resource(), ns, options), "list the operator's Pods in namespace " + ns,
                                 kube::mono_now() + Session::default_timeout);
  if (!pods && pods.error().code == Errc::forbidden) return std::unexpected(log_forbidden("list pods", ns));
  if (!pods) return std::unexpected(pods.error());
  std::vector<OperatorLog> logs;
  if (const nlohmann::json* items = kube::find_field(*pods, "items"); items != nullptr && items->is_array())
    for (const nlohmann::json& pod : *items) add_logs_of(pod, ns, logs);
  return logs;
}

Error no_operator_log() {
  return {Errc::unavailable,
          fmt::format("no Pod with the label {} has run in namespace {}, so there is no log to read. If the operator "
                      "is in another namespace, set {}. Otherwise give its log with --from FILE",
                      operator_label, operator_namespace(), operator_ns_variable)};
}

Result<void> read_operator_log(Session& session, const OperatorLog& log,
                               const std::function<bool(std::string_view)>& consume) {
  kube::Request request = kube::get(pod_resource(), log.pod);
  request.target += "/log?container=" + kube::percent_encode(log.container) + (log.is_previous ? "&previous=true" : "");
  request.accept = "application/json, */*";
  const std::string operation =
      fmt::format("get the {}log of pod {}", log.is_previous ? "previous " : "", kube::to_string(log.pod));
  session.console.detail("GET " + request.target);
  std::optional<kube::Response> refusal;
  kube::StreamStop stop;
  kube::StreamSink sink;
  sink.stop = &stop;
  sink.on_response = [&refusal](const kube::Response& response) {
    if (response.status != 200) refusal = response;
  };
  sink.on_bytes = [&](std::string_view bytes) {
    if (!consume(bytes)) stop.stop();
  };
  std::optional<Result<void>> ended;
  boost::asio::co_spawn(session.io, stream_log(*session.client, request, sink, ended),
                        [&session](const std::exception_ptr&) { session.io.stop(); });
  session.io.restart();
  session.io.run();
  if (refusal) {
    const auto classified = kube::classify(*refusal, operation);
    // classify() succeeds for each 2xx status, but only a response with 200 has the log.
    if (classified)
      return std::unexpected(Error{Errc::protocol_violation, fmt::format("{}: status {}", operation, refusal->status)});
    // Check the resource, because a 403 can also come from the kubelet, if the API server lacks nodes/proxy.
    const auto permission = kube::missing_permission(classified.error().cause);
    if (permission && permission->resource == "pods/log")
      return std::unexpected(log_forbidden("get pods/log", log.pod.ns));
    return std::unexpected(classified.error());
  }
  if (!ended) return std::unexpected(Error{Errc::cancelled, operation + ": interrupted"});
  if (*ended) return {};
  // A 403 can also arrive here instead of in `refusal`: the client turns it into a transient error at first, because a
  // starting API server can refuse wrongly.
  if (kube::missing_permission(ended->error().cause)) return std::unexpected(log_forbidden("get pods/log", log.pod.ns));
  return std::unexpected(prefixed(operation + ": ", ended->error()));
}

}  // namespace konductor::kondctl
