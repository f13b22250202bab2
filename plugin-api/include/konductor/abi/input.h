/* Part of konductor/plugin.h: the input of a decision. */
#ifndef KONDUCTOR_ABI_INPUT_H
#define KONDUCTOR_ABI_INPUT_H

#include <konductor/abi/observe.h>
#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

/* The state of a claim. Treat an unknown value as holding. */
typedef int32_t konductor_claim_state;
enum {
  KONDUCTOR_WAITING = 1,  /* requests `units`, and holds nothing */
  KONDUCTOR_GRANTED = 2,  /* holds `units`; includes a recorded grant that is not published yet */
  KONDUCTOR_REVOKING = 3, /* holds `units`, and was asked to give them back */
  KONDUCTOR_ENDED = 4     /* terminal, holds nothing; only kinds of mode KONDUCTOR_MODE_COUNTED see it */
};

/* The state of the Pod that a claim names. Treat an unknown value as alive. */
typedef int32_t konductor_pod_state;
enum {
  KONDUCTOR_POD_NONE = 0, /* the claim names no Pod */
  KONDUCTOR_POD_ALIVE = 1,
  KONDUCTOR_POD_SUCCEEDED = 2,
  KONDUCTOR_POD_FAILED = 3,
  KONDUCTOR_POD_GONE = 4, /* deleted; or finished, and the host did not ask how */
  KONDUCTOR_POD_UNKNOWN = 5
};

/* GROWS. One claim. The host sorts claims by priority (highest first), age and name. If spec.fairness is "Namespace",
 * the namespace that holds the least is next among equal priorities, with its oldest claim. Waiting claims that have
 * expired, or that live with a Pod that has ended, are left out; a holder stays until its end is written. Last may come
 * holders whose objects the host lacks, unsorted, with `created` 0 and without fields. */
typedef struct konductor_claim {
  uint32_t struct_size;
  konductor_claim_state state;
  konductor_str uid;
  konductor_str key;    /* "namespace/name" */
  konductor_str holder; /* shown to people */
  int64_t units;        /* of the field that the kind names in `units_field`; 1 without such a field */
  int64_t priority;
  int64_t created;  /* since when the claim's work waits; the host's order breaks ties */
  int64_t deadline; /* for a holder, the host's estimate of when its TTL is over; otherwise 0 */
  int64_t token;    /* fencing token; 0 while waiting */
  int32_t no_wait;  /* 1: the host denies it after this decide unless it is granted */
  konductor_pod_state pod_state;
  konductor_str controller_kind; /* of the Pod, for example "Job"; reserved: not filled by this host */
  konductor_str controller_uid;  /* reserved: not filled by this host */
  int64_t completion_index;      /* of an Indexed Job; reserved: not filled by this host, -1 */
  /* Since minor 3, for kinds with KONDUCTOR_HOLDERS_REPORT. How the holder's work has ended: "Succeeded" or "Failed".
   * Absent while it works. A claim with an outcome holds until decide gives it the verdict KONDUCTOR_FINISH.
   * Since minor 4, for kinds with KONDUCTOR_HEARS_UNUSED: "Unused". `units` is then what the claim had asked for.
   * Since minor 7, for kinds with KONDUCTOR_COUNTS_FAILURES: "Succeeded", "Failed" or "Unknown", if it was reported. */
  konductor_str outcome;
  const konductor_value* fields; /* one for each declared claim field, in the order of the declaration */
  size_t field_count;
  /* Identifies the participant across Pods, if the kind has a `participant_field`. Two claims with the same value are a
   * retry. It is that field's value, or else what the host has found and stored on the claim: "UID/INDEX" for an
   * Indexed Job, the UID of a Job with one completion, the UID of the Pod, or without a Pod the claim's own UID. */
  konductor_str participant;
  /* When the claim was granted; 0 while it waits, or until its grant is published. Since minor 1. */
  int64_t granted_at;
  /* If this holder hands over: the name of the claim to follow it, or "*" for whichever is next. Since minor 1. */
  konductor_str successor;
  /* For spec.fairness "Namespace": the newest token that this primitive gave to the claim's namespace, or 0 if it gave
   * none recently. If namespaces hold the same, the lowest value is next. Since minor 2. */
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
  /* 0: `work_created` is exact. Otherwise `work_created` is a whole second, and this number orders work within it:
   * higher is newer. KONDUCTOR_NO_SEQUENCE: the order is unknown. */
  int64_t work_sequence;
  int32_t is_announced; /* 1: the work first waits for another primitive. Granting the claim is a breach */
  int32_t is_overtaken; /* 1: newer work of its identity has started, and may have no claim any more */
  /* 1: the work ignores a revocation, because it cannot be stopped, such as a gated Pod. Since minor 4. */
  int32_t is_irrevocable;
  int32_t reserved;
} konductor_claim;

#define KONDUCTOR_NO_SEQUENCE (-1)

/* FROZEN. A partition is all claims with the same value in the kind's first claim field, a string. `units` is the sum
 * over its holders, each counted as at least 1. See KONDUCTOR_SHOW_PARTITIONS. Since minor 4. */
typedef struct konductor_partition {
  konductor_str value;
  int64_t units;
} konductor_partition;

/* GROWS. Everything that a decision may depend on. kondctl also calls decide, to show queue positions. Then nothing is
 * observed, `deadline` is 0, and `max_grants` is huge, so do not allocate by it. `now` may be earlier than in the
 * previous call. */
typedef struct konductor_input {
  uint32_t struct_size;
  uint32_t max_grants; /* may be 0; a decide that reaches it is called again after the grants are recorded */
  konductor_str namespace_name;
  konductor_str name;
  konductor_str uid;
  int64_t generation;
  konductor_str spec;  /* JSON object */
  konductor_str state; /* JSON object: the last stored output of sink.state; "{}" at first */
  /* The API server's time, never before the time stored with `state`. While the host looks up a claim's participant, it
   * holds this time just before that claim's creation. */
  int64_t now;
  const konductor_claim* const* claims;
  size_t claim_count;
  const konductor_observed* const* observed;
  size_t observed_count;
  int64_t created; /* since minor 1: when the primitive was created, a whole second */
  /* The claims that KONDUCTOR_SEES_FIRST omits from `claims`: the units of holders, each counted as at least 1, and the
   * number of waiting claims. Since minor 2. */
  int64_t left_out_units;
  int64_t left_out_waiting;
  /* If `left_out_waiting` is not 0: how many of `claims` precede the first omitted waiting claim. Later waiting claims
   * are passed only because they need a verdict. Granting one of them is a breach. */
  size_t left_out_from;
  /* Since minor 4. 1: this input is the answer to KONDUCTOR_SHOW_PARTITIONS, or for KONDUCTOR_SEES_FIRST_OF_EACH. */
  int32_t is_partitioned;
  uint32_t padding;
  const konductor_partition* partitions; /* their units are part of `left_out_units` */
  size_t partition_count;
  /* Since minor 7, for kinds with KONDUCTOR_COUNTS_FAILURES. How many holders have failed since the last success,
   * including those that the host stores with this decision. 0 in kondctl. */
  int64_t failures_in_a_row;
} konductor_input;

#endif
