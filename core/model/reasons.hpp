#pragma once

/// The reasons and conditions of claims that the operator and kondctl know. Plugins may use further ones.
namespace konductor::core {

/// Reason of a waiting claim: it asks for more than the primitive's current spec can ever grant. A claim with `wait:
/// false` is denied with this reason instead of `not_now`. kondctl reports a refusal in both cases.
inline constexpr const char* exceeds_limit = "ExceedsLimit";
/// Reason of a denial: the claim has `wait: false`, and cannot be granted at once.
inline constexpr const char* not_now = "Unavailable";
/// Reason of a denial or revocation: a newer claim replaces this one. Do not retry: the retry would be the newest.
inline constexpr const char* superseded = "Superseded";

/// Reason of a waiting claim with Intent::reserve: its units are set aside until it asks for the grant.
inline constexpr const char* units_reserved = "UnitsReserved";
/// Reason of a waiting claim: it is not known whether its work or another claim's is newer.
inline constexpr const char* order_unknown = "OrderUnknown";
/// Reason of a denial: the claim has a value in its identity_field, and this primitive takes none.
inline constexpr const char* identity_unexpected = "KeyUnexpected";

/// Reason of a denial, for kinds with `holders_report`: another holder has already done this work.
inline constexpr const char* done_already = "DoneAlready";

/// The default reason of a waiting claim. The operator also sets it when it writes a new claim's status.primitiveUID.
inline constexpr const char* queued = "Queued";
/// Reason of a claim whose primitive in another namespace does not exist, or does not allow the claim's namespace. Both
/// cases share one reason, so that it does not reveal the objects of another namespace.
inline constexpr const char* not_available = "NotAvailable";
/// A claim's condition: it is uncertain whom the claim counts for (its participant, such as a Job). Normally absent.
inline constexpr const char* participant_condition = "Participant";
/// Reason of that condition, for kinds that open after enough claims: the primitive opened without this claim.
inline constexpr const char* surplus = "Surplus";
/// Marks a claim that was created after its primitive opened. Its client then waits for the condition Served, so that
/// it does not miss a warning that the claim was surplus.
inline constexpr const char* late_annotation = "sync.konductor.io/late";
/// A claim's condition: True once its primitive in another namespace has opened, False once it has failed, and absent
/// before. So the claim's owner needs no permission in that namespace.
inline constexpr const char* served_condition = "Served";
/// The reason of a claim whose primitive does not exist is the primitive's kind with this suffix.
inline constexpr const char* not_found_suffix = "NotFound";

}  // namespace konductor::core
