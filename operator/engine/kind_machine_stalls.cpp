#include "core/model/stall.hpp"
#include "operator/claims/primitive_state.hpp"
#include "operator/engine/kind_machine_impl.hpp"

#include <fmt/format.h>
#include <string>

// This part of KindMachine::Impl reports stalls: claims wait for a primitive, but the leader has made no decision
// within core::stall_timeout.
namespace konductor::engine {

void KindMachine::Impl::expect_decision(Entry& entry, kube::Now now) const {
  const bool has_waiting_claims = entry.is_live() && !claims_.index(entry.name).waiting().empty();
  if (has_waiting_claims && !is_open_or_failed(kind_, *entry.primitive->object)) {
    entry.stall.start(now.mono);
  } else {
    entry.stall.stop();
  }
}

void KindMachine::Impl::report_stall(Entry& entry, kube::Now now) {
  if (!entry.stall.fire(now.mono) || !entry.is_live()) return;
  const auto message = fmt::format("claims wait, but the operator could not decide for {} s: {}",
                                   core::stall_timeout.count(), stall_cause(entry, now));
  journal_.log(Journal::Level::warning, kube::to_string(entry.name) + ": " + message);
  if (!status_.is_writing(entry))
    status_.report_not_ready(entry, /*ledger=*/nullptr, {core::decision_stalled, message}, now);
}

/// Returns the end of the message. In its strings, "its" refers to the operator.
std::string KindMachine::Impl::stall_cause(const Entry& entry, kube::Now now) const {
  if (!synced())
    return fmt::format("its list of {} is not complete. Its /readyz and its log say why",
                       pods_.is_synced() ? kind_.names.plural : "pods");
  if (const auto& error = reader_.last_error(entry)) return *error;
  if (auto cause = policy_->find_stall_cause(entry, now)) return std::move(*cause);
  return "its requests are slow or meet conflicts. Check the API server, its webhooks, and the operator's log";
}

}  // namespace konductor::engine
