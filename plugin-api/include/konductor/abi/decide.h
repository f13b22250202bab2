/* Part of konductor/plugin.h: the output of a decision. */
#ifndef KONDUCTOR_ABI_DECIDE_H
#define KONDUCTOR_ABI_DECIDE_H

#include <konductor/abi/input.h>
#include <konductor/abi/observe.h>
#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Before C++17, noexcept cannot be part of a function's type. */
#ifdef __cpp_noexcept_function_type
#define KONDUCTOR_NOEXCEPT noexcept
#else
#define KONDUCTOR_NOEXCEPT
#endif

typedef int32_t konductor_verdict_kind;
enum {
  /* The claim keeps waiting. `reason` and `message` say why, also in the denial of a `no_wait` claim. The reason
   * "ExceedsLimit" tells the host that the current spec can never grant the claim; it is denied or given up. */
  KONDUCTOR_WAIT = 1,
  KONDUCTOR_GRANT = 2, /* a waiting claim gets its units and holds them */
  /* A waiting claim gets its units and holds nothing; `state` must account for them. Later decisions see the claim as
   * granted with 0 units. kondctl never uses such a grant twice. */
  KONDUCTOR_GRANT_CONSUME = 3,
  /* A waiting claim is refused for good. The reason "Superseded", here or in a revocation, tells the host that a newer
   * claim replaces this claim, so its owner does not retry. */
  KONDUCTOR_DENY = 4,
  /* A holder is asked to leave. It holds until it is released, its Pod ends, or its TTL is over. Renewals no longer
   * extend the TTL. It never holds together with its successor, so do not grant its units yet. Only the first
   * revocation of a claim sets the reason and the grace. */
  KONDUCTOR_REVOKE = 5,
  /* A waiting counted claim is no longer needed. The host deletes it once this decision's state is stored, and the
   * claim has existed for as long as ended claims are kept, by default 10 minutes. */
  KONDUCTOR_DISCARD = 6,
  /* FINISH and SATISFIED need KONDUCTOR_HOLDERS_REPORT; FINISH also works with KONDUCTOR_HEARS_UNUSED. They apply
   * only once the state is stored, so decide must repeat the verdict when it sees that state. Since minor 3. */
  KONDUCTOR_FINISH = 7,    /* ends a holder that has an outcome, in the phase Finished */
  KONDUCTOR_SATISFIED = 8, /* ends a waiting claim whose work is done already: Denied, with the reason DoneAlready.
                                `kondctl KIND run` then exits with 0, and a Job is complete without a Pod */
  /* KONDUCTOR_WAIT with a promise: until the spec or a claim of its partition changes, this verdict stays and the
   * claim delays no other partition. See KONDUCTOR_SHOW_PARTITIONS. Since minor 4. */
  KONDUCTOR_PARK = 9
};

/* Reasons that `konductor jobs` acts on, since minor 4. A wait with ORDER_UNKNOWN: it is unknown which of two
 * claims has the newer work, and both Jobs get a Warning. A denial with KEY_UNEXPECTED: this primitive takes no
 * `identity_field`, so a Job whose value is meant for another primitive retries without it. */
#define KONDUCTOR_ORDER_UNKNOWN "OrderUnknown"
#define KONDUCTOR_KEY_UNEXPECTED "KeyUnexpected"

/* KONDUCTOR_WAIT with the reason "Surplus", for a counted claim: the primitive has opened for other claims. The claim
 * passes, and its owner gets the message as a warning. A hint that hosts before minor 5 ignore. */

/* GROWS. */
typedef struct konductor_verdict {
  uint32_t struct_size;
  konductor_verdict_kind kind;
  konductor_str reason;  /* CamelCase word, for a condition; may be absent */
  konductor_str message; /* a sentence */
  int64_t grace;         /* for KONDUCTOR_REVOKE: how long the holder's work may continue, 0 to 366 days */
  /* The value that a grant carries, if the kind has a `given_word`: at most KONDUCTOR_LONGEST_GIVEN bytes, without
   * control characters. It is recorded with the grant and never changes. Since minor 3. */
  konductor_str given;
} konductor_verdict;

#define KONDUCTOR_LONGEST_GIVEN 2048

typedef int32_t konductor_event_type;
enum { KONDUCTOR_EVENT_NORMAL = 1, KONDUCTOR_EVENT_WARNING = 2 };

typedef int32_t konductor_condition_status;
enum { KONDUCTOR_FALSE = 0, KONDUCTOR_TRUE = 1, KONDUCTOR_UNKNOWN = 2 };

/* GROWS. Receives the output of decide, and is valid only during that call. Every function takes `context` first, and
 * copies its arguments. [main-thread]
 *
 * Breaking a rule of this header is a breach, whatever decide returns: the primitive is not decided again until its
 * spec changes. An unknown enumerator is a breach. So is NUL or invalid UTF-8, except where user input may be quoted:
 * messages are shown on one line with escapes such as \x00, and a need is reported as malformed, unless the fault is in
 * its id. Reasons are CamelCase words of at most 128 bytes. Messages are cut at 1024 bytes. JSON has at most 64 KiB and
 * 64 levels. A decision gives at most 64 conditions, 64 events and 128 needs (64 before minor 3). */
typedef struct konductor_sink {
  uint32_t struct_size;
  uint32_t reserved;
  void* context;
  /* Gives a verdict on the claim at `index` of the input, at most once. A claim without a verdict stays as it is. At
   * most `max_grants` verdicts grant. Counted claims can only wait, be denied or be discarded; other claims cannot be
   * discarded. Give waiting claims their verdicts in queue order, because kondctl shows positions by that order. */
  void (*verdict)(void* context, size_t index, const konductor_verdict* verdict) KONDUCTOR_NOEXCEPT;
  /* Sets the durable state, a JSON object, at most once. It is stored in the same write as the grants. Store an
   * integer that may not fit into int64_t as a string, because the API server rounds it: decide would never find the
   * value again, and would rewrite its state for ever. To correct a published plugin, put the string in a new field. */
  void (*state)(void* context, konductor_str json) KONDUCTOR_NOEXCEPT;
  /* Sets the kind's own status fields, at most once. The host owns ledger, state, stateTime, conditions,
   * observedGeneration and holders. `json` is a merge patch: at every depth, omitted fields stay, null removes a field,
   * and lists are replaced. A changed `phase` is written at once, the rest a few times a second. For
   * KONDUCTOR_MODE_GRANTED, describe the primitive *after* the grants of this decision. After a burst of 5, the host
   * writes one change of the phase or the conditions a second. If the API server refuses the status, the host stores
   * the grants and the state without it, sets the condition StatusStored to False, and retries every 30 s. */
  void (*status)(void* context, konductor_str json) KONDUCTOR_NOEXCEPT;
  /* Sets a condition of the primitive, each type at most once. `type` and `reason` are required and CamelCase. The host
   * keeps the times. If Ready is False and will not recover by itself, also set Stalled, so that Flux stops waiting. */
  void (*condition)(void* context, konductor_str type, konductor_condition_status status, konductor_str reason,
                    konductor_str message) KONDUCTOR_NOEXCEPT;
  void (*need)(void* context, const konductor_need* need) KONDUCTOR_NOEXCEPT;
  /* Requests another decision at this time, which is above 0, even if nothing changes. The earliest time counts. The
   * host waits at least 5 ms and at most 24 h. */
  void (*look_again_at)(void* context, int64_t time) KONDUCTOR_NOEXCEPT;
  /* Emits a Kubernetes Event on the primitive. `reason` is required. Emit it in every decision in which it is true: the
   * host drops repetitions, and writes it only with a decision that changes something. */
  void (*event)(void* context, konductor_event_type type, konductor_str reason,
                konductor_str message) KONDUCTOR_NOEXCEPT;
  /* Returns the data of the host's extension with this name, or null. The function pointer may be null. Since minor 5,
   * but a plugin that checks `struct_size` first, and works without the extension, does not need that minor. */
  const void* (*extension)(void* context, konductor_str name)KONDUCTOR_NOEXCEPT;
} konductor_sink;

/* A return value of decide: it needs more waiting claims. The output is dropped, and decide is called again with more.
 * Valid only while `left_out_waiting` is not 0. Since minor 2. */
#define KONDUCTOR_SHOW_MORE 2

/* A return value of decide: it needs all claims, despite KONDUCTOR_SEES_FIRST. The output is dropped, and decide is
 * called again with all. Valid only while `left_out_units` or `left_out_waiting` is not 0. Since minor 3. */
#define KONDUCTOR_SHOW_ALL 3

/* Like KONDUCTOR_SHOW_ALL, for a kind whose claims have keys or modes: see konductor_partition. Since minor 4. decide
 * is called again with `is_partitioned`, and may then still return KONDUCTOR_SHOW_ALL. That input has:
 *  - all waiting claims, except in partitions where every one is parked. Any of them may be granted;
 *  - the holders of their partitions, and of all partitions if there are at most KONDUCTOR_FEW. If a partition has more
 *    holders than that, their sum is in `partitions` instead;
 *  - holders whose objects the host lacks. All other holders are only in `left_out_units`. */
#define KONDUCTOR_SHOW_PARTITIONS 4
#define KONDUCTOR_FEW 16

/* Returns 0, or non-zero if it cannot understand the spec or the state. The output is then dropped, and the primitive
 * grants nothing and shows the message of the last condition that decide gave. Must be pure, and return within a
 * second. It may run in another process than the one that read the declarations, and in a new process at any time.
 * [main-thread] */
typedef int32_t (*konductor_decide)(const konductor_input* input, const konductor_sink* sink) KONDUCTOR_NOEXCEPT;

#ifdef __cplusplus
}
#endif

#endif
