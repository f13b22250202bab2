/* Part of konductor/plugin.h, which says the rules: how a decision sees other objects. */
#ifndef KONDUCTOR_ABI_OBSERVE_H
#define KONDUCTOR_ABI_OBSERVE_H

#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

/* GROWS. Something that decide wants to see: an id, a type, and one of `object_name`, `label_selector` and `owner`. The
 * type is group, version and plural, or, since minor 1, `kind`. What is malformed is answered as KONDUCTOR_MALFORMED
 * (an older host took it for a breach); only an id that is missing or given twice is a breach. The operator never shows
 * a Secret. Since minor 3 `kondctl` shows metadata and filled keys, no values, to plugins that need that minor. */
typedef struct konductor_need {
  uint32_t struct_size;
  uint32_t padding;    /* never read: older plugins may have any bytes here */
  konductor_str id;    /* of the plugin's choice, unique in one decide */
  konductor_str group; /* absent: the core group */
  konductor_str version;
  konductor_str plural;
  /* Absent: the primitive's. In another namespace the host shows one object by its name, and only if its
   * spec.allowedNamespaces lets the primitive's in; otherwise it is KONDUCTOR_ABSENT. Types without that field are
   * KONDUCTOR_FORBIDDEN there. Since minor 3 `kind` may name a cluster-scoped type, and this must then be absent. The
   * operator shows such a type only if its administrator has named it; otherwise it is KONDUCTOR_FORBIDDEN. */
  konductor_str namespace_name;
  konductor_str object_name; /* lower-case letters, digits, '-' and '.'; at most 253 bytes */
  konductor_str label_selector;
  /* Dotted paths of camelCase names, "status.phase": the value stands under that name in `json`. Since minor 1 also
   * JSONPath as kubectl has it, in braces: "{.status.conditions[?(@.type=='Ready')].status}", "{.data['a.b/c']}": the
   * list of all values that it matches stands there, empty where it matches none. The list is cut after 1000 values
   * or 1 MiB. Since minor 3 a path may have one "..". Not supported are several keys in one bracket, and "range". */
  const konductor_str* fields;
  size_t field_count; /* at most 64 */
  /* Since minor 1, in place of `plural`: what people call the type, in any letter case: its kind, singular, plural or
   * short name. With a version it is of that group and version. Without one, and without a group, it is looked for
   * among the kinds of sync.konductor.io first, and then among those of Kubernetes itself. Since minor 3 a type of
   * another group is then found too, if no second group has that name. */
  konductor_str kind;
  /* Since minor 3. Selects the objects that have this owner among their ownerReferences, as KIND/NAME: "CronJob/load".
   */
  konductor_str owner;
  /* Since minor 4. 1: if the object is a primitive, the host asks its kind whether somebody who waits for it and for
   * `value` may go on. */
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
  /* It is gone, or no longer selected, and this is its last state: shown until a decision that saw it is stored. Then
   * it is absent, or the next object of that name is present. One that went while no operator ran is absent. */
  KONDUCTOR_DELETED = 8
};

/* Since minor 4. Whether somebody who waits for a primitive may go on. An unknown one is KONDUCTOR_NOT_YET. */
typedef int32_t konductor_availability;
enum {
  KONDUCTOR_NOT_ASKED = 0, /* the need does not ask, or the host has no plugin for this type */
  KONDUCTOR_AVAILABLE = 1,
  KONDUCTOR_NOT_YET = 2,
  KONDUCTOR_NEVER = 3,       /* it has failed */
  KONDUCTOR_WRONG_VALUE = 4, /* somebody must change the value or the primitive */
  KONDUCTOR_NOT_STATED = 5,  /* the kind does not answer this question */
  KONDUCTOR_NO_ANSWER = 6    /* the kind's plugin has failed to answer */
};

/* GROWS. Answers one `need` of an earlier decide, named by its id. A selector gives one entry for each object. Where
 * there is none, or nothing can be shown, one entry without UID and fields says so by its state. */
typedef struct konductor_observed {
  uint32_t struct_size;
  konductor_observed_state state;
  konductor_str need_id;
  konductor_str object_name;
  konductor_str object_uid;
  konductor_str json; /* the projected fields: {"status.phase": ..., ...} */
  /* Since minor 1. Why there is nothing to show, for people: the rule that is missing, what is malformed.
   * Since minor 3 an entry with an object has one if the list of a JSONPath was cut. */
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
  int64_t changes_at; /* look again then; 0: only a change of the object changes the answer */
} konductor_observed;

#endif
