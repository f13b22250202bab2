/* Part of konductor/plugin.h, which says the rules: what a plugin declares of its kinds. */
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

/* FROZEN. Of a custom resource. */
typedef struct konductor_names {
  konductor_str kind;       /* "Semaphore" */
  konductor_str plural;     /* "semaphores" */
  konductor_str singular;   /* "semaphore": also the word in kondctl's commands */
  konductor_str short_name; /* "sem"; may be absent */
} konductor_names;

/* Which of a kind's two resources something is about. */
typedef int32_t konductor_place;
enum { KONDUCTOR_OF_PRIMITIVE = 1, KONDUCTOR_OF_CLAIM = 2 };

/* FROZEN. A CEL rule at the root of an object: `self`, `oldSelf` (transition rules) as Kubernetes defines them.
 * Since minor 4 a rule with the text "oldSelf.hasValue()" gets optionalOldSelf, and so checks new objects too. */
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

/* How a kind's claims are served. */
typedef int32_t konductor_mode;
enum {
  KONDUCTOR_MODE_GRANTED = 1, /* claims are granted: a ledger records them, and each is told on its own status */
  KONDUCTOR_MODE_COUNTED = 2, /* claims are only counted: one status write of the primitive serves them all */
  KONDUCTOR_MODE_OBSERVED = 3 /* no claims at all: `claim` has no names */
};

/* With whom a claim goes. */
typedef int32_t konductor_lifetime;
enum { KONDUCTOR_WITH_POD = 1, KONDUCTOR_WITH_PRIMITIVE = 2 };

/* Which claims a decision is given. */
typedef int32_t konductor_sight;
enum {
  KONDUCTOR_SEES_ALL = 0,
  /* Since minor 2; a host that is older gives all. Of mode KONDUCTOR_MODE_GRANTED. Claims that hold are left out, and
   * so are claims that wait far behind in the order: `left_out_units` and `left_out_waiting` say what they come to. A
   * decision then costs the same however many claims there are. What decide says of a claim that waits may depend only
   * on this claim and the spec: one that is left out keeps the answer that it had. */
  KONDUCTOR_SEES_FIRST = 1
};

/* FROZEN. A type of objects that decide asks to see by `need`: the operator's role then allows it to read them. One
 * that is not declared may be asked for too, and is KONDUCTOR_FORBIDDEN unless somebody gives the operator that right.
 */
typedef struct konductor_observes {
  konductor_str group; /* absent: the core group */
  konductor_str plural;
} konductor_observes;

/* GROWS. How somebody who watches a primitive knows that the wait for it is over, by its status. `phase` is one of the
 * kind's own status fields. With rounds, who waits for round N is served as soon as `served_round_field` is at least N,
 * and in vain once the phase is `failed_phase` and N is not served.
 * A waiting Job gets the conditions Stalled, Missing (after 30 s), Outdated and Guessed as Warnings, if True. */
typedef struct konductor_wait {
  uint32_t struct_size;
  uint32_t reserved;
  konductor_str open_phase;   /* serves all who wait: "Open" */
  konductor_str failed_phase; /* serves nobody any more; the condition of that name says why. May be absent */
  /* Of primitives that serve in rounds, counted from 1; all three or none. */
  konductor_str rounds_field;       /* the boolean in the primitive's spec that says so; where it is not true there is
                                       one round, and claims name none */
  konductor_str round_field;        /* the integer in a claim's spec that names its round, and part of its identity */
  konductor_str served_round_field; /* the integer in the primitive's status: the last round that was served */
} konductor_wait;

/* GROWS. Since minor 3. Lets a Job ask for a primitive of its own, of mode KONDUCTOR_MODE_OBSERVED: `konductor jobs`
 * creates it from the Job's annotation sync.konductor.io/WORD, which is a list, and the Job waits for it. The Job owns
 * the primitive. If the primitive fails, so does the Job. */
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
  /* A holder says in spec.outcome how its work has ended, and does not delete its claim. */
  KONDUCTOR_HOLDERS_REPORT = 1,
  /* kondctl waits for the grant, also without --wait. */
  KONDUCTOR_ALWAYS_WAITS = 2,
  /* Since minor 4; not with `use_within`. A grant that goes back before any work began has the outcome "Unused". */
  KONDUCTOR_HEARS_UNUSED = 4,
  /* Since minor 4. Claims with an `identity_field` have the members from `work_created` on, and can be announced. */
  KONDUCTOR_ORDERS_WORK = 8,
  KONDUCTOR_LIMITS_STARTS = 16 /* since minor 4; a Pod may give its grant back when it is ready, and go on running */
};

/* FROZEN. Since minor 4. An optional ability of a kind. A host asks for those that it knows by their names, and ignores
 * all others. So a kind that cannot work without one states the minor that has it. The name begins with a domain, and
 * says which struct `data` points to. */
typedef struct konductor_extension {
  konductor_str name;
  const void* data;
} konductor_extension;

/* GROWS. A kind: its two resources, its commands, its decision.
 *
 * The host composes both CustomResourceDefinitions: the metadata of the API, the ledger, conditions,
 * observedGeneration, the common fields of claims (pod, holder, requestedAt; phase; where they are granted ttl,
 * priority, wait, renewTime, token, units, ...; participant), of granted primitives (ttl), immutability and finality
 * are the host's. Schemas here are JSON objects
 * {"properties": {...}, "required": [...]} of the kind's *own* fields, OpenAPI v3 as a structural schema wants it, each
 * with a description; absent: none. */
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
  konductor_str primitive_field;     /* the member of a claim's spec that names its primitive: "semaphore" */
  konductor_str units_field; /* the member of a claim's spec that holds its units; absent: each claim is one unit */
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
  /* Of a primitive that `kubectl scale` and autoscalers may change: the integer of its spec that they set, and the
   * integer of its status that says what is in force; dotted, "spec.size" and "status.size". The host then adds
   * status.selector, without which autoscalers do nothing. Both absent: it has no scale. */
  konductor_str scale_spec_path;
  konductor_str scale_status_path;
  /* Of mode KONDUCTOR_MODE_COUNTED, where claims stand for participants that may come again in another Pod: the member
   * of a claim's spec by which one names itself, a string. Absent: each claim is one. */
  konductor_str participant_field;
  const konductor_wait* wait; /* null: nobody waits for a phase */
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
   * each value, and each command finds the claim by it. It has at most 253 bytes. May be absent. */
  konductor_str identity_field;
  /* Since minor 3. A lower-case word for the value that grants carry, such as "item". The holder then finds the value
   * in status.given, in the variable KONDUCTOR_ITEM, and in the annotation sync.konductor.io/item of a Job's Pods.
   * Absent: grants carry no value. */
  konductor_str given_word;
  /* Since minor 3. Not 0: all grants are KONDUCTOR_GRANT_CONSUME, and are void if their work has not started so long
   * after the decision; from 2 s to an hour. The owner of a void grant asks again. The host deletes the claim after
   * twice this time. A Job asks for such a kind last. Work with several such needs reserves them first: the host then
   * drops the state of a decide that grants a reserving claim, and calls decide again without that claim. */
  int64_t use_within;
  uint64_t traits;                       /* since minor 3: KONDUCTOR_HOLDERS_REPORT and the bits beside it */
  const konductor_extension* extensions; /* since minor 4; later additions to a kind go here */
  size_t extension_count;
} konductor_kind;

#ifdef __cplusplus
}
#endif
#endif
