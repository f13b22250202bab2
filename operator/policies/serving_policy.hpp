#pragma once

#include "core/decision/decision.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/in_flight.hpp"

#include <optional>
#include <string>

namespace konductor::engine {

/// The part of a reconcile that depends on the kind's core::Mode.
class ServingPolicy {
 public:
  virtual ~ServingPolicy() = default;

  /// Called before prepare() is called for all claims of the primitive, and not only for those that are due.
  virtual void begin_resync(const Entry& entry) = 0;
  /// Called for each due claim, before serve(). Returns false if the claim needs no further work in this reconcile.
  virtual bool prepare(Entry& entry, core::KnownClaim& known, kube::Now now) = 0;
  /// Gets a decision from the plugin and sends its writes, or first takes a step that the decision has to wait for.
  virtual void serve(Entry& entry, kube::Now now) = 0;
  /// Returns the decision that a leader would make. The primitive must exist.
  [[nodiscard]] virtual Result<core::Decision> preview(const Entry& entry, kube::Now now) const = 0;
  /// Returns what blocks the next decision, if that is known. The primitive must exist.
  [[nodiscard]] virtual std::optional<std::string> find_stall_cause(const Entry& /*entry*/, kube::Now /*now*/) const {
    return std::nullopt;
  }
  /// Handles the response to a lookup that this policy has sent.
  virtual void on_response(const InFlight& context, const Result<kube::Response>& response, kube::Now now) = 0;
  virtual void forget(const kube::NamespacedName& primitive) = 0;

 protected:
  ServingPolicy() = default;
  ServingPolicy(const ServingPolicy&) = default;
  ServingPolicy& operator=(const ServingPolicy&) = default;
};

}  // namespace konductor::engine
