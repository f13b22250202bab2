/* Part of konductor/plugin.h, which says the rules: what a decision is given. */
#ifndef KONDUCTOR_ABI_INPUT_H
#define KONDUCTOR_ABI_INPUT_H

#include <konductor/abi/observe.h>
#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

/* What a claim is to its primitive. An unknown one counts as holding. */
typedef int32_t konductor_claim_state;
enum {
  KONDUCTOR_WAITING = 1,  /* asks, and has nothing */
  KONDUCTOR_GRANTED = 2,  /* holds `units`; also what was recorded and perhaps not told yet */
  KONDUCTOR_REVOKING = 3, /* holds `units`, and was asked to give them back */
  KONDUCTOR_ENDED = 4     /* terminal, holds nothing; only kinds of mode KONDUCTOR_MODE_COUNTED see it */
};

/* Of the Pod that a claim names. An unknown one counts as alive. */
typedef int32_t konductor_pod_state;
enum {
  KONDUCTOR_POD_NONE = 0, /* the claim names no Pod */
  KONDUCTOR_POD_ALIVE = 1,
  KONDUCTOR_POD_SUCCEEDED = 2,
  KONDUCTOR_POD_FAILED = 3,
  KONDUCTOR_POD_GONE = 4, /* deleted; or finished, and the host did not ask how */
  KONDUCTOR_POD_UNKNOWN = 5
};

/* GROWS. One claim. The host sorts claims by priority (higher first), then age, then name. If spec.fairness is
 * "Namespace", the waiting ones of one priority come by namespace in turn, and by age within a namespace. Waiting ones
 * whose time or, where claims live with their Pods, whose Pod is over are left out; a holder stays until its end is
 * written. The last ones may be holders whose objects the host lacks. Their `created` is 0, their fields are absent,
 * and they are not in order. */
typedef struct konductor_claim {
  uint32_t struct_size;
  konductor_claim_state state;
  konductor_str uid;
  konductor_str key;    /* "namespace/name" */
  konductor_str holder; /* shown to people */
  int64_t units;        /* of the field that the kind names in `units_field`; 1 without such a field */
  int64_t priority;
  int64_t created;  /* when it asked: by age, ties are broken by the host's order */
  int64_t deadline; /* of a holder: the host's estimate of when its TTL is over; 0 of one that waits */
  int64_t token;    /* fencing token; 0 while waiting */
  int32_t no_wait;  /* 1: the host denies it after this decide unless it is granted */
  konductor_pod_state pod_state;
  konductor_str controller_kind; /* of the Pod, for example "Job"; reserved: not filled by this host */
  konductor_str controller_uid;  /* reserved: not filled by this host */
  int64_t completion_index;      /* of an Indexed Job; reserved: not filled by this host, -1 */
  /* Since minor 3, for kinds with KONDUCTOR_HOLDERS_REPORT. How the holder's work has ended: "Succeeded" or "Failed".
   * Absent while it works. A claim with an outcome holds until decide gives it the verdict KONDUCTOR_FINISH.
   * Since minor 4, for kinds with KONDUCTOR_HEARS_UNUSED: "Unused". `units` is then what the claim had asked for. */
  konductor_str outcome;
  const konductor_value* fields; /* one for each declared claim field, in the order of the declaration */
  size_t field_count;
  /* Who this is, whatever Pod it came in; of kinds with a `participant_field`, else absent. Two claims with the same
   * one are one that came again. The field's value, or what the host found out and keeps on the claim: "UID/INDEX" of
   * an Indexed Job, the UID of a Job with one completion, the UID of the Pod; without a Pod the claim's own UID. */
  konductor_str participant;
  /* Since minor 1. When it was granted; 0 while it waits, and of a grant that is recorded and not told yet. */
  int64_t granted_at;
  /* Since minor 1. Of a holder that gives its place up for another: the name of the claim that is to follow it, or "*"
   * for whichever is next. Absent: it does not. */
  konductor_str successor;
  /* Since minor 2, and only of use if spec.fairness is "Namespace". The newest token that this primitive gave to the
   * claim's namespace; 0 if it gave none, or only long ago. The namespace with the lowest one is next. */
  int64_t last_served;
  /* Since minor 3. The value that the claim was granted with. Absent while it waits, and for a holder whose claim was
   * deleted with its namespace. A kind that gives values must assume that such a holder has any of them. */
  konductor_str given;
  /* Since minor 3. For a waiting claim: the reason that its status shows, from an earlier KONDUCTOR_WAIT or from the
   * host. Absent if it shows none yet. The host writes a reason when a claim has waited for 250 ms. */
  konductor_str reason;
  /* Since minor 4, for kinds with KONDUCTOR_ORDERS_WORK. When the work was created that this claim is for. It is never
   * after `created`. 0: the work is as old as the claim. */
  int64_t work_created;
  /* 0: `work_created` is exact. Otherwise that is a whole second, and this orders the work within it: a higher number
   * is newer. KONDUCTOR_NO_SEQUENCE: nobody saw that order. */
  int64_t work_sequence;
  int32_t is_announced; /* 1: the claim waits, but its work lacks another need. To grant it is a breach */
  int32_t is_overtaken; /* 1: newer work of its identity has started, and may have no claim any more */
  /* Since minor 4. 1: nobody can end this work, as with a Pod behind a scheduling gate. It ignores a revocation. */
  int32_t is_irrevocable;
  int32_t reserved;
} konductor_claim;

#define KONDUCTOR_NO_SEQUENCE (-1)

/* FROZEN. Since minor 4. A partition is all claims with one value in the kind's first claim field, which is a string.
 * This is the sum of its holders, each at least 1. See KONDUCTOR_SHOW_PARTITIONS. */
typedef struct konductor_partition {
  konductor_str value;
  int64_t units;
} konductor_partition;

/* GROWS. Everything that a decision may depend on. `kondctl` calls decide too, to show places: there nothing is
 * observed, `deadline` is 0 and `max_grants` has no bound, so size nothing by it. `now` may be earlier than at the call
 * before. */
typedef struct konductor_input {
  uint32_t struct_size;
  uint32_t max_grants; /* of this round, may be 0; a decide that reaches it is called again after these are recorded */
  konductor_str namespace_name;
  konductor_str name;
  konductor_str uid;
  int64_t generation;
  konductor_str spec;  /* JSON object */
  konductor_str state; /* JSON object: what an earlier decide gave to sink.state and was committed; "{}" at first */
  int64_t now;         /* the API server's time, never before the last time committed with `state`; just before a claim
                          whose participant is not known yet, for a while */
  const konductor_claim* const* claims;
  size_t claim_count;
  const konductor_observed* const* observed;
  size_t observed_count;
  int64_t created; /* since minor 1: when the primitive was created, a whole second */
  /* Since minor 2, and 0 unless the kind declares KONDUCTOR_SEES_FIRST. What `claims` does not have: the units of
   * claims that hold, each at least 1, and how many claims wait. */
  int64_t left_out_units;
  int64_t left_out_waiting;
  /* If `left_out_waiting` is not 0: so many of `claims` come before the first waiting claim that is left out. Waiting
   * claims behind them are shown because they need an answer. To grant one of these is a breach. */
  size_t left_out_from;
  /* Since minor 4. 1: this input is the answer to KONDUCTOR_SHOW_PARTITIONS. */
  int32_t is_partitioned;
  uint32_t padding;
  const konductor_partition* partitions; /* their units are part of `left_out_units` */
  size_t partition_count;
} konductor_input;

#endif
