/* Part of konductor/plugin.h: how a plugin declares its kinds. */
#ifndef KONDUCTOR_ABI_DECLARE_H
#define KONDUCTOR_ABI_DECLARE_H

#include <konductor/abi/commands.h>
#include <konductor/abi/decide.h>
#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* FROZEN. The names of a custom resource. */
typedef struct konductor_names {
  konductor_str kind;       /* "Semaphore" */
  konductor_str plural;     /* "semaphores" */
  konductor_str singular;   /* "semaphore": also the word in kondctl's commands */
  konductor_str short_name; /* "sem"; may be absent */
} konductor_names;

/* Which of a kind's two resources something is about. */
typedef int32_t konductor_place;
enum { KONDUCTOR_OF_PRIMITIVE = 1, KONDUCTOR_OF_CLAIM = 2 };

/* FROZEN. A CEL rule at the root of an object, with `self` and `oldSelf` as in Kubernetes. A rule that contains
 * "oldSelf.hasValue()" gets optionalOldSelf, and so checks new objects too; that needs minor 4.
 *
 * Here and in a schema: the API server refuses a rule as too expensive if it reads a string without maxLength, or a
 * list without maxItems. Escape a field whose name is reserved in CEL: "self.__for__". Validate a duration as in
 * "duration(self) >= duration('1s')". */
typedef struct konductor_rule {
  konductor_place place;
  int32_t reserved;
  konductor_str rule;
  konductor_str message;
} konductor_rule;

/* FROZEN. A printer column, after the name and before the host's AGE. */
typedef struct konductor_column {
  konductor_place place;
  int32_t priority; /* 0: always shown; above: only with -o wide */
  konductor_str name;
  konductor_str type;      /* "integer", "number", "string", "boolean", "date" */
  konductor_str json_path; /* begins with a dot */
  konductor_str description;
} konductor_column;

/* How a kind's claims are served. Counted claims have no ttl, priority, wait and renewTime. */
typedef int32_t konductor_mode;
enum {
  KONDUCTOR_MODE_GRANTED = 1, /* claims are granted: a ledger records each grant, and the claim's status shows it */
  KONDUCTOR_MODE_COUNTED = 2, /* claims are only counted: one status write of the primitive serves them all */
  KONDUCTOR_MODE_OBSERVED = 3 /* no claims at all: `claim` has no names */
};

/* The object with which a claim is deleted. */
typedef int32_t konductor_lifetime;
enum { KONDUCTOR_WITH_POD = 1, KONDUCTOR_WITH_PRIMITIVE = 2 };

/* Which claims a decision is given. */
typedef int32_t konductor_sight;
enum {
  KONDUCTOR_SEES_ALL = 0,
  /* For KONDUCTOR_MODE_GRANTED: holders, and claims far back in the queue, are only summed in `left_out_units` and
   * `left_out_waiting`. A decision then costs the same for any number of claims. A left-out claim keeps its last
   * verdict, so a wait verdict may depend only on its claim and the spec. Since minor 2; older hosts pass all. */
  KONDUCTOR_SEES_FIRST = 1,
  /* Like KONDUCTOR_SEES_FIRST, but for each partition: see konductor_partition. The claims without a value count as one
   * more partition. Since minor 7. The input has `is_partitioned`, and decide may return KONDUCTOR_SHOW_ALL. It has:
   *  - the first KONDUCTOR_FEW claims of each partition that may wait, and later claims that need a verdict. The host
   *    lets decide grant any of them, so decide must take care that none overtakes a left-out claim;
   *  - all holders, except that a value with more than KONDUCTOR_FEW holders has their sum in `partitions`. */
  KONDUCTOR_SEES_FIRST_OF_EACH = 2
};

/* FROZEN. A type that decide observes by `need`. The operator's role gets permission to read it. An undeclared type is
 * KONDUCTOR_FORBIDDEN, unless an administrator grants the operator that permission. */
typedef struct konductor_observes {
  konductor_str group; /* absent: the core group */
  konductor_str plural;
} konductor_observes;

/* GROWS. Tells a client from a primitive's status when its wait is over. `phase` is one of the kind's own status
 * fields. A wait for round N succeeds once `served_round_field` is at least N. It fails if the phase is `failed_phase`
 * first. A waiting Job gets the conditions Stalled, Missing (after 30 s), Outdated and Guessed as Warnings, if True. */
typedef struct konductor_wait {
  uint32_t struct_size;
  uint32_t reserved;
  konductor_str open_phase;   /* the phase that ends all waits with success: "Open" */
  konductor_str failed_phase; /* the phase that fails all waits; the condition of that name says why. Optional */
  /* For primitives that open in rounds, counted from 1. Set all three or none. */
  konductor_str rounds_field;       /* the boolean in the primitive's spec that enables rounds */
  konductor_str round_field;        /* the integer in a claim's spec with its round; part of the claim's identity */
  konductor_str served_round_field; /* the integer in the primitive's status: the last round that was served */
} konductor_wait;

/* GROWS. Gives a Job its own primitive, of KONDUCTOR_MODE_OBSERVED. `konductor jobs` creates it from the list in the
 * Job's annotation sync.konductor.io/WORD. The Job owns it, waits for it, and fails with it. Since minor 3. */
typedef struct konductor_for_job {
  uint32_t struct_size;
  uint32_t reserved;
  konductor_str word;       /* "after" */
  konductor_str list_field; /* the list in the primitive's spec that gets an element for each item: "conditions" */
  konductor_str item_field; /* the string in such an element that gets the item: "for" */
  konductor_str job_field;  /* the string in the primitive's spec that gets the Job, as in "job/report" */
} konductor_for_job;

/* Since minor 3. Bits that say how claims of a kind of mode KONDUCTOR_MODE_GRANTED behave. A host refuses a kind with a
 * bit that it does not know. */
enum {
  /* A holder says in spec.outcome how its work has ended, and does not delete its claim. Use this and not
   * `pod_state`, because a claim can disappear before a decision has seen how its Pod finished. Record the outcome in
   * the state only once, although later decisions see it again. A claim that is deleted, expires or is withdrawn
   * reports nothing. A Job can name only one such primitive, and a gated Pod none. */
  KONDUCTOR_HOLDERS_REPORT = 1,
  /* kondctl waits for the grant, also without --wait. */
  KONDUCTOR_ALWAYS_WAITS = 2,
  /* Since minor 4; not with `use_within`. A grant that goes back before any work began has the outcome "Unused".
   * That happens if a Job gets this grant but not its other locks. Several decisions can see the outcome, so remember
   * the claim's token, and refund only once. */
  KONDUCTOR_HEARS_UNUSED = 4,
  /* Since minor 4. Claims with an `identity_field` have the members from `work_created` on, and can be announced. */
  KONDUCTOR_ORDERS_WORK = 8,
  /* Since minor 4. A Pod may give its grant back when it is ready, and go on running. So declare this only if the
   * grants limit load, and protect no data. */
  KONDUCTOR_LIMITS_STARTS = 16,
  /* Since minor 6; needs `use_within` and `wait`. The primitive is closed whenever its phase is not the open phase, and
   * decide grants nothing then. While it is closed, work that needs it holds no other grant and asks for none.
   * It also counts as closed while its spec is invalid or not decided yet. The kind has no failed phase and no rounds.
   * Pass the time of the next opening or closing to `look_again_at`, and publish it as status.until in RFC 3339, so
   * that waiting work can tell when no operator runs. The commands that create or set such a primitive refuse a spec
   * that decide does not understand, and a flag "until" whose time is in the past. */
  KONDUCTOR_CLOSES = 32,
  /* Since minor 6, and for kinds of any mode. If a kind of another API group has the same singular, that kind keeps the
   * short name in labels, scheduling gates and commands. This kind is then called SINGULAR.GROUP. If another
   * plugin has the same kind in the same group, that plugin stays in use, and the host refuses this one if all of its
   * kinds yield. If both kinds yield, the order of the directories decides. kondctl loads all plugins for each command
   * of such a kind. */
  KONDUCTOR_YIELDS_NAME = 64,
  /* Since minor 7; not with `use_within`. The host learns how each holder's work has ended, from kondctl, the SDKs,
   * Jobs and Pods. It counts the holders that have failed in a row, shows them in status.failures, and passes their
   * number to decide. A failed holder has the `outcome` "Failed", and holds until the host has counted and deleted its
   * claim. With KONDUCTOR_HOLDERS_REPORT, decide still finishes the claim. */
  KONDUCTOR_COUNTS_FAILURES = 128,
  /* Since minor 7; needs KONDUCTOR_COUNTS_FAILURES. The host adds spec.pause and spec.pauseAfterFailures to the
   * primitive. During a pause `max_grants` is 0, only a holder that hands over can be revoked, and the host gives
   * waiting claims one of the two reasons below. */
  KONDUCTOR_PAUSES = 256
};

#define KONDUCTOR_PAUSED_BY_USER "PausedByUser"
#define KONDUCTOR_PAUSED_AFTER_FAILURES "PausedAfterFailures"

/* FROZEN. An optional ability of a kind. A host ignores extensions that it does not know, so a kind that requires one
 * must require its minor. The name begins with a domain, and says which struct `data` points to. Since minor 4. */
typedef struct konductor_extension {
  konductor_str name;
  const void* data;
} konductor_extension;

/* GROWS. A kind: its two custom resources, its commands and its decide function.
 *
 * The host composes both CustomResourceDefinitions. It adds the API's metadata, the ledger, conditions,
 * observedGeneration, the rules for immutability and finality, and the common fields: for claims pod, holder,
 * requestedAt, phase and participant; for granted claims ttl, priority, wait, renewTime, token, units and more; for
 * their primitives ttl. The schemas here have only the kind's *own* fields, each with a description, as structural
 * OpenAPI v3: {"properties": {...}, "required": [...]}. Each schema is optional, but every primitive needs a spec,
 * if only {}. Of the common fields a kind may declare these, which then have its own meaning: lifetime; priority,
 * fairness, allowedNamespaces and notReady of a primitive; successor and namespace of a claim. The fields of a claim's
 * spec are immutable. That rule cannot cover null, so the host refuses `nullable` there.
 *
 * Annotations of a Job or Pod can set each string of `claim_fields`. They can set an integer or a duration only if the
 * command with KONDUCTOR_RUN has a flag for it, or without such a command, if each command that creates a claim has. */
typedef struct konductor_kind {
  uint32_t struct_size;
  konductor_mode mode;
  konductor_lifetime claim_lifetime;
  uint32_t reserved;
  konductor_str description;
  konductor_str claim_description;
  konductor_names names;
  konductor_names claim;
  konductor_str spec_schema;
  konductor_str status_schema;
  konductor_str claim_spec_schema;
  konductor_str claim_status_schema; /* reserved: nothing writes these fields yet */
  konductor_str primitive_field;     /* the field of a claim's spec that names its primitive: "semaphore" */
  konductor_str units_field;         /* the field of a claim's spec with its units; absent: each claim is one unit */
  const konductor_field* claim_fields;
  size_t claim_field_count;
  const konductor_rule* rules;
  size_t rule_count;
  const konductor_column* columns;
  size_t column_count;
  const konductor_command* const* commands;
  size_t command_count;
  konductor_decide decide;
  const konductor_observes* observes;
  size_t observe_count;
  /* For `kubectl scale` and autoscalers: the integer in the spec that they set, and the integer in the status with the
   * applied value, such as "spec.size" and "status.size". The host then adds status.selector, which autoscalers
   * require. Both absent: the primitive has no scale subresource. */
  konductor_str scale_spec_path;
  konductor_str scale_status_path;
  /* For KONDUCTOR_MODE_COUNTED: the string in a claim's spec that names its participant, which may return in another
   * Pod. Absent: each claim is its own participant. For a claim of another namespace, decide sees the name after a
   * space and "NAMESPACE/", so let the schema refuse a name that begins with a space. */
  konductor_str participant_field;
  const konductor_wait* wait; /* null: the kind has no phase to wait for */
  konductor_sight sight;      /* since minor 2 */
  uint32_t padding;           /* never read: plugins of minor 2 may have any bytes here */
  /* Since minor 3. The string in the primitive's spec with the time, RFC 3339, from which the primitive counts.
   * KONDUCTOR_RESET sets it to the present, and `konductor jobs` to the time of the Job. May be absent. */
  konductor_str since_field;
  const konductor_for_job* for_job; /* since minor 3; null: a Job cannot have a primitive of its own */
  /* Since minor 3. The API group of both resources, a domain that the author controls: "locks.example.com". Absent:
   * sync.konductor.io. The groups of Kubernetes itself are refused. A published kind can never change its group. */
  konductor_str group;
  /* Since minor 3. A string in a claim's spec that is part of the claim's identity. One holder then has a claim for
   * each value, and each command finds the claim by it. So give its flag to each command that works on claims, also to
   * those that renew and release. It has at most 253 bytes. May be absent. */
  konductor_str identity_field;
  /* Since minor 3. A lower-case word for the value that grants carry, such as "item". The holder then finds the value
   * in status.given, in the variable KONDUCTOR_ITEM, and in the annotation sync.konductor.io/item of a Job's Pods.
   * Absent: grants carry no value. */
  konductor_str given_word;
  /* If not 0, all grants are KONDUCTOR_GRANT_CONSUME, and expire unless their work starts within this time of the
   * decision: 2 s to an hour. The owner of an expired grant claims again. The host deletes the claim after twice this
   * time. A Job claims such a kind last. Work that needs several such grants reserves them first: if decide grants a
   * reserving claim, the host drops that state, and calls decide again without that claim. Since minor 3. */
  int64_t use_within;
  uint64_t traits;                       /* since minor 3: KONDUCTOR_HOLDERS_REPORT and the bits beside it */
  const konductor_extension* extensions; /* since minor 4; later additions to a kind go here */
  size_t extension_count;
} konductor_kind;

#ifdef __cplusplus
}
#endif
#endif
