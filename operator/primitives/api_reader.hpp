#pragma once

#include "core/decision/claim_view.hpp"
#include "core/model/ledger.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/journal.hpp"
#include "operator/primitives/primitive_view.hpp"
#include "operator/primitives/unknown_fields.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>

namespace konductor::engine {

/// Reads a primitive or its claims directly from the API server, when the watch caches ("views") may be stale, and
/// remembers what each read has proved. At most one request is in flight for each primitive.
class ApiReader {
 public:
  using OnChange = std::function<void(const core::ClaimView::Change&)>;

  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    core::ClaimView& claims;
    PrimitiveView& primitives;
    UnknownFields& fields;
    Outbox& outbox;
    BackOff back_off;
  };
  explicit ApiReader(const Uses& uses) : use_(uses) {}

  /// Call this when a write of the primitive has succeeded.
  void on_stored(const Entry& entry) {
    states_[entry].retry = {};
    states_[entry].last_error.reset();
  }
  /// Call this when a write of the primitive has failed or met a conflict. The primitive must then be read again.
  void on_write_failed(const Entry& entry) { states_[entry].must_reread = true; }
  /// Delays the next request about the primitive.
  void back_off(const Entry& entry, const Error& error, kube::Now now) {
    states_[entry].last_error = error.detail;
    use_.back_off.after(states_[entry].retry, error, now);
  }

  /// Reads the primitive again after a write that has failed. Returns false if that request has to wait. A result of
  /// true does not mean that the read is complete: next_write() holds back the next write until it is.
  bool reread_after_failure(Entry& entry, kube::Now now);
  /// Sends a GET of the primitive, unless a request is in flight. Returns false if the Outbox had no free slot.
  bool get_primitive(Entry& entry, Priority priority, kube::Now now);
  /// Returns true if a GET that was sent at `since` or later did not find the primitive. Otherwise arranges such a GET.
  bool confirm_absence(Entry& entry, kube::MonoTime since, kube::Now now);
  /// Begins a consistent list of the primitive's claims. It will contain all claims that were created before `time`.
  /// The caller must have checked that the Outbox has a free slot.
  void list_claims(const Entry& entry, kube::WallTime time) { request_page(entry, {entry.name, time}); }

  void on_response(const SentReread& sent, const Result<kube::Response>& response, kube::Now now);
  /// Calls `on_change` for each change that the page makes in the ClaimView.
  void on_response(SentPage page, const Result<kube::Response>& response, const OnChange& on_change, kube::Now now);
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

  [[nodiscard]] bool is_reading(const Entry& entry) const { return states_[entry].reading; }
  /// Returns whether requests about the primitive have failed many times in a row, and are still being repeated.
  [[nodiscard]] bool keeps_failing(const Entry& entry, kube::MonoTime now) const {
    const auto& retry = states_[entry].retry;
    constexpr int idle_pauses = 6;  // a retry that is overdue by this many of the longest pauses was given up
    return retry.failures >= kube::many_failures && now < retry.not_before + idle_pauses * use_.back_off.max_delay();
  }
  /// Returns when the primitive may be written. max(): a read must complete first.
  [[nodiscard]] kube::MonoTime next_write(const Entry& entry) const;
  /// Returns the cached claims, and the rv up to which the watch or a list has shown them. The primitive must exist.
  [[nodiscard]] core::LedgerView ledger_view(const Entry& entry) const;
  /// Returns the rv of the newest claim that was known when the last successful GET of the primitive was sent. So the
  /// cached primitive is at least as new as each claim up to this rv. 0: no GET has found the current UID.
  [[nodiscard]] std::uint64_t claims_rv_at_last_get(const Entry& entry) const;
  /// Returns the rv of the last list of claims, or 0 if the primitive has changed since that list was sent.
  [[nodiscard]] std::uint64_t list_version(const Entry& entry) const;
  /// Returns why the last read or write of the primitive failed, unless a list or a write has succeeded since.
  [[nodiscard]] const std::optional<std::string>& last_error(const Entry& entry) const {
    return states_[entry].last_error;
  }
  /// Returns a time such that the last consistent list has all claims that were created before it.
  [[nodiscard]] kube::WallTime listed_at(const Entry& entry) const { return states_[entry].listed_at; }
  /// Returns the error if lists of the claims keep failing.
  [[nodiscard]] std::optional<std::string> find_list_failure(const Entry& entry) const;

 private:
  struct State {
    bool must_reread = false;
    bool reading = false;  // a GET of the primitive, or a list of its claims, is in flight
    kube::Retry retry;
    std::optional<std::string> last_error;
    std::optional<kube::MonoTime> sent_at;    // when the last GET of the primitive was sent
    std::optional<kube::MonoTime> absent_at;  // when a GET was sent that did not find the primitive
    std::string uid_at_last_get;              // the UID that the last successful GET found
    std::uint64_t claims_rv_at_last_get = 0;
    std::uint64_t list_rv = 0;               // of the last list of claims, in one namespace or in all
    std::uint64_t cluster_list_rv = 0;       // of the last list of claims in all namespaces
    std::uint64_t primitive_rv_at_list = 0;  // of the primitive, when the last list was sent
    kube::WallTime listed_at{};
    std::optional<std::string> list_error;  // why the last list of the claims failed
    std::set<std::string> listed;           // UIDs of the claims on the received pages of a list in progress
  };

  void request_page(const Entry& entry, SentPage page);
  void finish_list(const Entry& entry, const SentPage& page, std::uint64_t rv, const OnChange& on_change);

  Uses use_;
  PerPrimitive<State> states_;
};

}  // namespace konductor::engine
