/* Part of konductor/plugin.h: the extension by which a kind describes a primitive: its usage, its availability, and
 * what its claims wait for. Hosts show these facts and end waits by them, but never store them. Since minor 4.
 *
 * Without this extension, views show the phase, and recognize these conventions:
 *  - status.inUse, with a scale subresource or status.available, is the usage;
 *  - a column that reads "3/10", in a kind that grants nothing, is the progress;
 *  - status.results, a list with `condition` ("TYPE/NAME..."), `met` and `message`, has the awaited objects. */
#ifndef KONDUCTOR_ABI_FACTS_H
#define KONDUCTOR_ABI_FACTS_H

#include <konductor/abi/decide.h>
#include <konductor/abi/input.h>
#include <konductor/abi/observe.h>
#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define KONDUCTOR_FACTS "sync.konductor.io/facts"

/* GROWS. */
typedef struct konductor_question {
  uint32_t struct_size;
  /* 1: `input` has all claims: the holders, and then the waiting claims in queue order.
   * 0: `input` has no claims, so use the status and the state. */
  int32_t has_claims;
  const konductor_input* input; /* nothing is observed; `max_grants`, `created` and each `deadline` may be 0 */
  konductor_str status;         /* the stored JSON object; any field may be missing */
  konductor_str value;          /* the awaited value, as in KIND/NAME=VALUE; may be absent */
  konductor_str typed_time;     /* since minor 7, and usually absent: see `typed_time` of the sink */
} konductor_question;

typedef int32_t konductor_progress;
enum { KONDUCTOR_NOT_JUDGED = 0, KONDUCTOR_UNMET = 1, KONDUCTOR_MET = 2, KONDUCTOR_FAILED = 3 };

/* GROWS. Objects that a primitive waits for. They are named as in konductor_need. */
typedef struct konductor_dependency {
  uint32_t struct_size;
  konductor_progress progress;
  konductor_str group;
  konductor_str type; /* the kind or the plural; absent: the spec names no valid object */
  konductor_str namespace_name;
  konductor_str object_name; /* beside a selector or an owner: the selected object that decides at present, if any */
  konductor_str label_selector;
  konductor_str owner;
  konductor_str title;   /* for people: what the spec asks for */
  konductor_str message; /* for people: the current result, without the object's name */
  int32_t needs_no_run;  /* 1: a workload can meet it without running, for example by existing */
  int32_t reserved;
} konductor_dependency;

#define KONDUCTOR_NO_LIMIT (-1)
#define KONDUCTOR_MOST_BLOCKERS 64
#define KONDUCTOR_MOST_DEPENDENCIES 128
#define KONDUCTOR_MOST_REMARKS 8

/* GROWS. Receives the facts. Calling each function is optional, and each copies its arguments. Strings are cut at 1024
 * bytes. If a rule below is broken, the host drops all facts and says why. Decisions continue. [main-thread] */
typedef struct konductor_facts_sink {
  uint32_t struct_size;
  uint32_t reserved;
  void* context;
  /* `used` is at least 0, and `limit` at least 0 or KONDUCTOR_NO_LIMIT. A limit of 0 means paused. `summary` says both
   * in a few words: "7 of 10 arrived". Absent: "USED of LIMIT in use". */
  void (*usage)(void* context, int64_t limit, int64_t used, konductor_str summary) KONDUCTOR_NOEXCEPT;
  /* Whether a wait for the primitive and `value` is over: KONDUCTOR_AVAILABLE to KONDUCTOR_WRONG_VALUE. Other objects
   * store `message`, so it must not change with time alone. `since` is RFC 3339, and is absent unless the primitive has
   * stored when it became available. */
  void (*availability)(void* context, konductor_availability answer, konductor_str message,
                       konductor_str since) KONDUCTOR_NOEXCEPT;
  /* The waiting claim at `index` waits behind these other claims, and not behind all holders. The host reads the first
   * KONDUCTOR_MOST_BLOCKERS indexes. `until` is when time alone will serve it, or 0. At most once for each claim. */
  void (*blocked)(void* context, size_t index, const size_t* behind, size_t count, int64_t until) KONDUCTOR_NOEXCEPT;
  /* At most KONDUCTOR_MOST_DEPENDENCIES times. */
  void (*dependency)(void* context, const konductor_dependency* dependency) KONDUCTOR_NOEXCEPT;
  /* When a fact changes by time alone. The host calls describe again then. The earliest time after `now` counts. */
  void (*changes_at)(void* context, int64_t time) KONDUCTOR_NOEXCEPT;
  /* Explains the spec to its author: `kondctl KIND create` and `set` print it. The host keeps the first
   * KONDUCTOR_MOST_REMARKS. */
  void (*remark)(void* context, konductor_str text) KONDUCTOR_NOEXCEPT;
  /* Since minor 7. kondctl asks a kind with KONDUCTOR_CLOSES what the value of a flag "until" means, such as "18:00",
   * and stores the answer. Give either `time` in RFC 3339, or the `problem`, as a sentence without its subject.
   * kondctl uses no other fact of that call. Without an answer, the value must be RFC 3339 itself. */
  void (*typed_time)(void* context, konductor_str time, konductor_str problem) KONDUCTOR_NOEXCEPT;
} konductor_facts_sink;

/* Returns 0, or anything else if the spec or the state cannot be understood. It is as pure and as quick as decide, and
 * may run in another process too. After a crash or a hang, the operator does not call it for that primitive again until
 * the primitive changes. [main-thread] */
typedef int32_t (*konductor_describe)(const konductor_question* question,
                                      const konductor_facts_sink* sink) KONDUCTOR_NOEXCEPT;

/* GROWS. The data of the extension KONDUCTOR_FACTS. */
typedef struct konductor_facts {
  uint32_t struct_size;
  uint32_t reserved;
  konductor_describe describe;
  konductor_str phases;     /* all values of status.phase, space-separated; in KIND/NAME=PHASE they are no value */
  konductor_str value_word; /* what a value is, for people: "key". Absent: the host refuses every value */
  konductor_str limit_word; /* what a claim with the reason ExceedsLimit exceeds: "burst". Absent: "limit" */
} konductor_facts;

#ifdef __cplusplus
}
#endif

#endif
