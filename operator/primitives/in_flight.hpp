#pragma once

#include "core/model/event_write.hpp"
#include "core/model/ledger.hpp"
#include "kube/client/paged_list.hpp"
#include "kube/values/request.hpp"
#include "kube/values/resource.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

/// Each Sent* struct is what the operator remembers about one type of request, in order to handle its response.
namespace konductor::engine {

/// A request that the caller has to send. The caller passes the response to on_response() with the same id.
struct Outgoing {
  std::uint64_t id = 0;
  kube::Request request;
};

struct SentStatusWrite {
  kube::NamespacedName primitive;
  std::string primitive_uid;
  std::string resource_version;  // version of the primitive that the write was based on
  std::optional<core::Ledger> ledger;
  bool covered = false;                      // the write is from a decision whose cache showed all earlier grants
  std::uint64_t observed_at = 0;             // the counter ObservedView::moment() at the decision
  std::size_t grants = 0;                    // number of new grants
  bool with_fields = false;                  // the write has status fields of the plugin
  std::vector<core::PlanEvent> events;       // the plugin's events, published after a successful write
  std::vector<core::Announcement> announce;  // the operator's own Events, published at the same time
};

/// A GET of a primitive whose cached state may be stale.
struct SentReread {
  kube::NamespacedName primitive;
  std::string primitive_uid;    // the UID that the operator knew; empty: none
  std::uint64_t claims_rv = 0;  // version of the newest claim that was known when it was sent
};

/// A GET of a primitive, before claims of other namespaces are denied or deleted.
struct SentAccessCheck {
  kube::NamespacedName primitive;
};

/// A page of a consistent list of one primitive's claims.
struct SentPage {
  static constexpr int page_size = 1000;  // claims; a larger response could exceed the size limit

  kube::NamespacedName primitive;
  kube::WallTime time{};  // the list has all claims that were created before this time
  kube::PagedList list{page_size, /*size_after_restart=*/page_size};
  bool everywhere = false;         // the list has the claims of all namespaces
  std::uint64_t primitive_rv = 0;  // version of the primitive when the first page was requested
};

/// A write of a claim's status, or a DELETE of the claim.
struct SentClaimWrite {
  kube::NamespacedName primitive;
  std::string claim_key;
  std::string claim_uid;
  std::string resource_version;  // version of the claim that the write was based on
  bool removes = false;
  bool ends = false;                         // the request counts towards the limit of Priority::end
  std::vector<core::Announcement> announce;  // Events to publish once the write has succeeded
};

/// A GET of a Pod, to see whether it is alive.
struct SentPodLookup {
  std::string pod;  // "namespace/name"
  std::string pod_uid;
};

/// A GET of a namespace to see whether it is terminating, or a LIST of its running Pods.
struct SentNamespaceLookup {
  kube::NamespacedName primitive;
  std::string ns;
  std::uint64_t number = 0;  // identifies the lookup, so that outdated responses are ignored
};

/// A GET of a Pod's metadata or of its Job, to find the identity under which the Pod's claim is counted.
struct SentParticipantLookup {
  kube::NamespacedName primitive;
  std::string claim_key;
  std::string claim_uid;
  kube::NamespacedName object;
  bool is_job = false;
};

/// A GET of a claim's Pod or of its Job, to see whether the Pod was replaced.
struct SentReplacementLookup : SentParticipantLookup {};

/// A GET of the Pod or the node of a holder with lifetime Pod, to see whether the holder is reachable.
struct SentLivenessCheck {
  std::string claim_key;
  std::string claim_uid;
  std::string name;
  bool is_node = false;
};

/// A write of an Event, which may fail.
struct SentEvent {};

using InFlight =
    std::variant<SentEvent, SentStatusWrite, SentReread, SentAccessCheck, SentPage, SentClaimWrite, SentPodLookup,
                 SentNamespaceLookup, SentParticipantLookup, SentReplacementLookup, SentLivenessCheck>;

}  // namespace konductor::engine
