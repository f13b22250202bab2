/* Part of konductor/plugin.h, which says the rules: what a decision says. */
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
  KONDUCTOR_WAIT = 1,          /* stay; `reason` and `message` say why (for people and for no_wait's denial). The reason
                                  "ExceedsLimit" is known to the host: the claim asks for more than could ever be
                                  granted as things stand; it is then denied, or given up, as a refusal */
  KONDUCTOR_GRANT = 2,         /* a waiting claim gets its units and holds them */
  KONDUCTOR_GRANT_CONSUME = 3, /* a waiting claim gets its units and holds nothing: they are used up in `state`. Later
                                  decisions see it as granted with 0 units. kondctl never uses such a grant twice */
  KONDUCTOR_DENY = 4,          /* a waiting claim is refused for good. The reason "Superseded", also of a revocation, is
                                  known to the host: a newer claim takes its place, so its owner does not ask again */
  KONDUCTOR_REVOKE = 5,        /* a claim that holds is asked to give its place back. It holds until it is released, its
                                  Pod ends, or its TTL is over, which renewals extend no longer: never beside the next */
  KONDUCTOR_DISCARD = 6, /* a waiting claim that is only counted is needed no longer: the host deletes it once it has
                           been there for as long as ended claims are kept, and the state of this decide is stored */
  /* Since minor 3, for kinds with KONDUCTOR_HOLDERS_REPORT; the first also with KONDUCTOR_HEARS_UNUSED. The host
   * carries out both only when the state of this decide is stored. So decide is called again first, with that state,
   * and must repeat the verdict. */
  KONDUCTOR_FINISH = 7,    /* ends a holder that has an outcome, in the phase Finished */
  KONDUCTOR_SATISFIED = 8, /* ends a waiting claim whose work is done already: Denied, with the reason DoneAlready.
                              `kondctl KIND run` then exits with 0, and a Job is complete without a Pod */
  /* Since minor 4. As KONDUCTOR_WAIT, with a promise: this verdict stays, and the claim delays no other partition,
   * until the spec or a claim of its partition changes. See KONDUCTOR_SHOW_PARTITIONS. */
  KONDUCTOR_PARK = 9
};

/* Since minor 4, `konductor jobs` knows these reasons. With the first, KONDUCTOR_WAIT says that it is not known which
 * of two claims has the newer work: both Jobs get a Warning. With the second, KONDUCTOR_DENY says that this primitive
 * takes no `identity_field`: a Job whose value is for another of its needs then asks without it. */
#define KONDUCTOR_ORDER_UNKNOWN "OrderUnknown"
#define KONDUCTOR_KEY_UNEXPECTED "KeyUnexpected"

/* Since minor 5 the operator knows the reason "Surplus" of KONDUCTOR_WAIT for a claim that is only counted: the
 * primitive has opened for others. The claim passes, and its owner gets the message as a warning. An older host ignores
 * the reason, so it needs no minor. */

/* GROWS. */
typedef struct konductor_verdict {
  uint32_t struct_size;
  konductor_verdict_kind kind;
  konductor_str reason;  /* CamelCase word, for a condition; may be absent */
  konductor_str message; /* a sentence */
  int64_t grace;         /* of KONDUCTOR_REVOKE, 0 to 366 days: how long the holder's work may go on within that */
  /* Since minor 3, for a grant of a kind with a `given_word`. The value that the holder gets: text without control
   * characters, at most KONDUCTOR_LONGEST_GIVEN bytes. It is recorded with the grant and never changes. */
  konductor_str given;
} konductor_verdict;

#define KONDUCTOR_LONGEST_GIVEN 2048

typedef int32_t konductor_event_type;
enum { KONDUCTOR_EVENT_NORMAL = 1, KONDUCTOR_EVENT_WARNING = 2 };

typedef int32_t konductor_condition_status;
enum { KONDUCTOR_FALSE = 0, KONDUCTOR_TRUE = 1, KONDUCTOR_UNKNOWN = 2 };

/* GROWS. Where decide puts its output. Every function copies what it is given before it returns; `context` is its first
 * argument. Only to be called during the decide that received it. [main-thread]
 *
 * To break a rule said here is a breach, whatever decide returns: the primitive is not decided again until its spec
 * changes. An unknown enumerator is one; so is NUL, or what is not UTF-8, in any text but messages: those may quote
 * users, and are shown on one line with \x00 in its place. So may the members of a need but for
 * its id: what cannot be is answered. Reasons are CamelCase words of at most 128 bytes. Messages are cut at 1024 bytes.
 * JSON has at most 64 KiB, nested at most 64 deep. Of conditions and events there are at most 64 each.
 * Of needs there are at most 128; before minor 3, 64. */
typedef struct konductor_sink {
  uint32_t struct_size;
  uint32_t reserved;
  void* context;
  /* About the claim at `index` of the input. At most one for each; without one a waiting claim waits and another stays.
   * At most `max_grants` grant. Claims that are only counted wait, are denied or discarded; others are not discarded.
   * A kind that serves in another order than the input's gives waiting claims their verdicts in that order: by it
   * people are shown their places in the queue. */
  void (*verdict)(void* context, size_t index, const konductor_verdict* verdict) KONDUCTOR_NOEXCEPT;
  /* The durable state, a JSON object, at most once; committed in the same write as the grants. Else it stays. */
  void (*state)(void* context, konductor_str json) KONDUCTOR_NOEXCEPT;
  /* The kind's own status fields, a JSON object, at most once, shown to people. Not ledger, state, stateTime,
   * conditions, observedGeneration and holders, which are the host's. It is a JSON merge patch: at every depth, a
   * member that it does not name is left as it is, and null removes one. Lists are replaced. A changed `phase` is
   * written at once, the rest a few times a second. Of a kind of mode KONDUCTOR_MODE_GRANTED describe the state *after*
   * the grants of this decide. */
  void (*status)(void* context, konductor_str json) KONDUCTOR_NOEXCEPT;
  /* A condition of the primitive; the host keeps the times. Each type, a word as a reason is, once, with a reason. */
  void (*condition)(void* context, konductor_str type, konductor_condition_status status, konductor_str reason,
                    konductor_str message) KONDUCTOR_NOEXCEPT;
  void (*need)(void* context, const konductor_need* need) KONDUCTOR_NOEXCEPT;
  /* Call decide again at this time, above 0, even if nothing changes. The earliest one counts; the host looks again at
   * least 5 ms, and at most 24 h, after this decide. */
  void (*look_again_at)(void* context, int64_t time) KONDUCTOR_NOEXCEPT;
  /* A Kubernetes Event on the primitive, never without a reason. The host leaves out repetitions. */
  void (*event)(void* context, konductor_event_type type, konductor_str reason,
                konductor_str message) KONDUCTOR_NOEXCEPT;
  /* Since minor 5, and may be null; later additions to the sink go here. Returns the data of the host's extension with
   * this name, or null. A plugin that checks `struct_size` first, and works without the extension, needs no minor 5. */
  const void* (*extension)(void* context, konductor_str name)KONDUCTOR_NOEXCEPT;
} konductor_sink;

/* What decide returns if the claims that it was given are not enough: then nothing of the output is used, and it is
 * called again with more of those that wait. Since minor 2, and only while `left_out_waiting` is not 0. */
#define KONDUCTOR_SHOW_MORE 2

/* Since minor 3. decide returns this if it needs all claims of this primitive, although its kind declares
 * KONDUCTOR_SEES_FIRST. Nothing of the output is used, and it is called again with all. Only while `left_out_units` or
 * `left_out_waiting` is not 0. */
#define KONDUCTOR_SHOW_ALL 3

/* Since minor 4. As KONDUCTOR_SHOW_ALL, for a kind whose claims have keys or modes: see konductor_partition. decide is
 * called again with `is_partitioned`, and may then still return KONDUCTOR_SHOW_ALL. That input has:
 *  - all waiting claims, but for partitions in which each has the verdict KONDUCTOR_PARK. Any of them may be granted;
 *  - the holders of their partitions, and of all partitions if there are at most KONDUCTOR_FEW. If a partition has more
 *    holders than that, their sum is in `partitions` instead;
 *  - holders whose objects the host lacks. All other holders are only in `left_out_units`. */
#define KONDUCTOR_SHOW_PARTITIONS 4
#define KONDUCTOR_FEW 16

/* Returns 0, or anything else where the spec or the state cannot be understood: then nothing of the output is used, the
 * primitive grants nothing and shows a condition, with the message of the last condition given before. Pure: the same
 * input gives the same output. Must return within a second. It may run in another process than the one that read
 * the declarations, and in a new one at any time. [main-thread] */
typedef int32_t (*konductor_decide)(const konductor_input* input, const konductor_sink* sink) KONDUCTOR_NOEXCEPT;

#ifdef __cplusplus
}
#endif

#endif
