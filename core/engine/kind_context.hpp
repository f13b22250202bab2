#pragma once

#include "claims/claim_view.hpp"
#include "claims/pod_tracker.hpp"
#include "claims/statistics.hpp"
#include "engine/announcer.hpp"
#include "engine/entry.hpp"
#include "engine/journal.hpp"
#include "engine/kind_machine.hpp"
#include "engine/outbox.hpp"
#include "engine/withholding.hpp"
#include "model/claim_lifetime.hpp"
#include "model/namespace_view.hpp"
#include "observe/observed_view.hpp"
#include "observe/shared_objects.hpp"

namespace konductor::runtime {

/// Everything that the parts of a KindMachine share: the kind, the operator's views, and the requests that it sends.
struct KindContext {
  KindContext(KindDeclaration of, KindSettings with);
  KindContext(const KindContext&) = delete;
  KindContext& operator=(const KindContext&) = delete;

  /// Returns how long this claim holds, or would hold if it were granted now.
  [[nodiscard]] GrantTerm term_of(const Claim& claim, const std::optional<Primitive>& primitive) const;
  /// Returns whether the primitive serves this claim, by the claim's namespace. `primitive` is null if it does not
  /// exist. If spec.allowedNamespaces changes, claims that are already counted are still served, and so are claims with
  /// a recorded grant.
  [[nodiscard]] bool lets_in(const Claim& claim, const Primitive* primitive) const;
  /// Returns the view of this primitive's claims. If they were listed since the last event of the watch, the version of
  /// that list counts.
  [[nodiscard]] LedgerView ledger_view(const Entry& entry) const;
  /// The view rule for a primitive that exists. `ledger` counts if the API server has none yet.
  [[nodiscard]] bool covers_ledger(const Entry& entry, const Ledger& ledger) const;

  /// Returns why the claim cannot be written, if the API server refuses that or fails again and again. Otherwise
  /// returns an empty text.
  [[nodiscard]] std::string why_unwritten(const KnownClaim& known) const;

  /// Ends a claim: writes a terminal phase, and Events once that has succeeded.
  Attempt try_end(const Entry& entry, KnownClaim& known, const Ending& ending, Urgency urgency, Now now);
  /// Sends a GET of the primitive. `uid` is the UID that the operator knows; empty: none. Returns false if there was no
  /// room.
  bool ask_for_primitive(Entry& entry, const std::string& uid, Urgency urgency, Now now);
  /// Requests a page of a consistent list of the primitive's claims.
  void list_claims(Entry& entry, SentPage page);
  /// Call this when a request has failed. It delays the next request about the same object.
  void back_off(Retry& retry, const Error& error, Now now);

  const KindDeclaration kind;
  const KindSettings settings;
  ClaimView claims;
  PodTracker pods;
  NamespaceView namespaces;
  SharedObjects shared;
  ObservedView observed;
  Outbox outbox;
  Announcer announcer;
  Journal journal;
  Statistics statistics;
  Withholding withholding;
  MonoTime led_since{};  // when this process last became the leader
};

}  // namespace konductor::runtime
