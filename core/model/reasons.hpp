#pragma once

/// The reasons and conditions of claims that the host knows.
namespace konductor::core {

/// Reason of a waiting claim: the claim asks for more than its primitive can ever serve as
/// it stands. If the claim does not wait, it is denied with this reason instead of `not_now`. kondctl reports a
/// refusal, whether it waits or not.
inline constexpr const char* exceeds_limit = "ExceedsLimit";
/// Reason of a denial: the claim does not wait, and it is not its turn.
inline constexpr const char* not_now = "Unavailable";
/// Reason of a denial or a revocation: a newer claim takes the place of this one. Its owner must not ask again, because
/// the new claim would then be the newest.
inline constexpr const char* superseded = "Superseded";

/// Reason of a waiting claim whose turn has come: the primitive keeps its units until it asks for the grant.
inline constexpr const char* units_reserved = "UnitsReserved";
/// Reason of a waiting claim: it is not known whether its work or another claim's is newer.
inline constexpr const char* order_unknown = "OrderUnknown";
/// Reason of a denial: the claim has a value in its identity_field, and this primitive takes none.
inline constexpr const char* identity_unexpected = "KeyUnexpected";

/// Reason of a denial, for kinds whose holders report: somebody else has done this work.
inline constexpr const char* done_already = "DoneAlready";

/// Reason of a claim that waits, if the plugin gives none. A new claim may have it before the first decision, because
/// the operator binds it to its primitive then.
inline constexpr const char* queued = "Queued";
/// Reason of a claim that asks a primitive of another namespace. Either there is no such primitive, or it does not
/// allow the claim's namespace. Nobody learns which: a claim must not reveal what another namespace has.
inline constexpr const char* not_available = "NotAvailable";
/// A claim's condition that says how certain its participant is. It is absent if the participant is certain.
inline constexpr const char* participant_condition = "Participant";
/// Reason of that condition, and of a verdict on a claim that is only counted: the primitive has opened for others.
inline constexpr const char* surplus = "Surplus";
/// Marks a claim that is made for an open primitive. Its owner waits for the condition below, which comes with a
/// warning if there is one.
inline constexpr const char* late_annotation = "sync.konductor.io/late";
/// A claim's condition that says how its primitive of another namespace has decided: True if it has opened, False if it
/// has failed. The claim's owner needs no right there to read this. It is absent before.
inline constexpr const char* served_condition = "Served";
/// The reason of a claim whose primitive does not exist is the primitive's kind with this suffix.
inline constexpr const char* not_found_suffix = "NotFound";

}  // namespace konductor::core
