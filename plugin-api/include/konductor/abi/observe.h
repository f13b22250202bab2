/* Part of konductor/plugin.h: how a decision observes other objects. */
#ifndef KONDUCTOR_ABI_OBSERVE_H
#define KONDUCTOR_ABI_OBSERVE_H

#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

/* GROWS. A need is decide's request to observe objects; later decisions get them as konductor_observed. It has an id, a
 * type, and one of `object_name`, `label_selector` and `owner`. The type is group, version and plural, or `kind`. A
 * malformed need gives KONDUCTOR_MALFORMED (before minor 1, a breach). A missing or repeated id is a breach. The
 * operator never shows a Secret. kondctl shows its metadata and filled keys, no values, if the plugin needs minor 3.
 *
 * Repeat a need in every decision. The host delays the writes of a decision with a new need until the objects are
 * known, but for at most 5 s. So grant nothing that depends on an unknown result: only KONDUCTOR_PRESENT shows an
 * object as it is now. The operator looks for a type that is not installed again within 15 s. */
typedef struct konductor_need {
  uint32_t struct_size;
  uint32_t padding;    /* never read: older plugins may have any bytes here */
  konductor_str id;    /* of the plugin's choice, unique in one decide */
  konductor_str group; /* absent: the core group */
  konductor_str version;
  konductor_str plural;
  /* Absent: the primitive's namespace. In another namespace the host shows only a named object whose
   * spec.allowedNamespaces admits the primitive's namespace; otherwise the object is KONDUCTOR_ABSENT. Types without
   * that field are KONDUCTOR_FORBIDDEN there. Must be absent if `kind` is cluster-scoped, which needs minor 3. The
   * operator shows such a type only if its administrator has listed it; otherwise it is KONDUCTOR_FORBIDDEN. */
  konductor_str namespace_name;
  konductor_str object_name; /* lower-case letters, digits, '-' and '.'; at most 253 bytes */
  konductor_str label_selector;
  /* The fields to observe; each is a key of `json` in the result. A dotted camelCase path, "status.phase", gives its
   * value. A JSONPath as in kubectl, "{.status.conditions[?(@.type=='Ready')].status}" or "{.data['a.b/c']}", gives the
   * list of all matches, cut after 1000 values or 1 MiB. JSONPath needs minor 1, and minor 3 for one "..". Several keys
   * in one bracket, and "range", are not supported. */
  const konductor_str* fields;
  size_t field_count; /* at most 64 */
  /* Instead of `plural`: the type's kind, singular, plural or short name, in any letter case. With a version, the type
   * is in that group and version. Without version and group, the host searches sync.konductor.io, then Kubernetes' own
   * groups, and then (from minor 3) all others, where the name must be unique. Since minor 1. */
  konductor_str kind;
  /* Selects the objects with this KIND/NAME among their ownerReferences: "CronJob/load". Since minor 3. */
  konductor_str owner;
  /* 1: if the object is a primitive, its plugin says whether a wait for it and `value` is over. Since minor 4. */
  int64_t asks_availability;
  konductor_str value;
} konductor_need;

/* An observed object's state. An unknown one is treated as KONDUCTOR_UNSYNCED. */
typedef int32_t konductor_observed_state;
enum {
  KONDUCTOR_PRESENT = 1,
  KONDUCTOR_ABSENT = 2,
  KONDUCTOR_UNSYNCED = 3, /* not known yet: decide is called again when it is */
  KONDUCTOR_FORBIDDEN = 4,
  KONDUCTOR_NOT_INSTALLED = 5,
  KONDUCTOR_TOO_MANY = 6, /* more than 1000 objects of one need, or more watches than the kind may have */
  /* Since minor 1, and given only to plugins that need it: */
  KONDUCTOR_MALFORMED = 7, /* the need itself: no such name, selector or path is possible */
  /* The object is gone or no longer selected. Its last state is shown until a decision that saw it is stored. An object
   * that was deleted while no operator ran is KONDUCTOR_ABSENT at once. A new leader may show the same deletion again,
   * so count deletions by UID. */
  KONDUCTOR_DELETED = 8
};

/* Whether a wait for a primitive is over. Treat an unknown value as KONDUCTOR_NOT_YET. Since minor 4. */
typedef int32_t konductor_availability;
enum {
  KONDUCTOR_NOT_ASKED = 0, /* the need does not ask, or the host has no plugin for this type */
  KONDUCTOR_AVAILABLE = 1,
  KONDUCTOR_NOT_YET = 2,
  KONDUCTOR_NEVER = 3,       /* it has failed */
  KONDUCTOR_WRONG_VALUE = 4, /* the user must change the value or the primitive */
  KONDUCTOR_NOT_STATED = 5,  /* the kind does not answer this question */
  KONDUCTOR_NO_ANSWER = 6    /* the kind's plugin has failed to answer */
};

/* GROWS. One object for a need of an earlier decision. A selector gives one entry for each object. If there is no
 * object, or none can be shown, a single entry without UID and fields says so by its state. */
typedef struct konductor_observed {
  uint32_t struct_size;
  konductor_observed_state state;
  konductor_str need_id;
  konductor_str object_name;
  konductor_str object_uid;
  konductor_str json; /* the projected fields: {"status.phase": ..., ...} */
  /* For people: why no object is shown, such as the missing RBAC rule (since minor 1), or that the matches of a
   * JSONPath were cut (since minor 3). */
  konductor_str message;
  /* Since minor 3. The type that the `kind` of the need was found to be, also in an entry without an object. All three
   * are absent or 0 while it is not found, and for a need with `plural`. */
  konductor_str type_group; /* "apps"; absent: the core group */
  konductor_str type_kind;  /* "Deployment" */
  int32_t type_has_status;  /* 1: the type has the subresource status */
  int32_t has_status;       /* since minor 3; 1: the object has a status that is not empty */
  /* Since minor 4, for a need with `asks_availability`. abi/facts.h explains the members. */
  konductor_availability availability;
  uint32_t padding;
  konductor_str availability_message;
  konductor_str available_since;
  konductor_str phases;
  int64_t changes_at; /* when to decide again; 0: only a change of the object changes its availability */
} konductor_observed;

#endif
