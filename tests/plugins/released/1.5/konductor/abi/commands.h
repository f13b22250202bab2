/* Part of konductor/plugin.h, which says the rules: the commands that a kind gives to kondctl. */
#ifndef KONDUCTOR_ABI_COMMANDS_H
#define KONDUCTOR_ABI_COMMANDS_H

#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

/* What a command does. The host has the code; a plugin only names it. A plugin that needs minor 1 or later is refused
 * by a host that lacks one of its actions. Of a plugin that needs minor 0 such a command is left out. */
typedef int32_t konductor_action;
enum {
  KONDUCTOR_ACQUIRE = 1,
  KONDUCTOR_RUN = 2,
  KONDUCTOR_HOLD = 3,
  KONDUCTOR_RENEW = 4,
  KONDUCTOR_RELEASE = 5,   /* also of claims that are only counted: found by the same flags as KONDUCTOR_JOIN makes it.
                              Like KONDUCTOR_RENEW, it refuses a granted claim whose fields differ from its flags */
  KONDUCTOR_REPORT = 6,    /* reserved: no host has it yet */
  KONDUCTOR_HAND_OVER = 7, /* since minor 1: asks the holder back so that the claim named by --to follows it */
  KONDUCTOR_WAIT_FOR_PHASE = 8,
  KONDUCTOR_SHOW = 9,
  KONDUCTOR_LIST = 10,
  KONDUCTOR_CREATE = 11,
  KONDUCTOR_DELETE = 12,
  KONDUCTOR_SET = 13,
  /* Since minor 1. With a NAME as KONDUCTOR_WAIT_FOR_PHASE, but a failure has an exit code of its own. Without one,
   * decides in the client, with the user's own rights, on a primitive that exists nowhere: the flags make its spec, it
   * has neither name nor uid, and no schema has checked it. Of mode KONDUCTOR_MODE_OBSERVED. */
  KONDUCTOR_EVALUATE = 14,
  KONDUCTOR_JOIN = 15, /* creates a claim that is only counted; with --wait it then does as KONDUCTOR_WAIT_FOR_PHASE */
  KONDUCTOR_STEP_DOWN = 16, /* since minor 1: asks the holder back so that whoever is next follows it */
  /* Since minor 3: sets the kind's `since_field` to the API server's time. Since minor 4 it may have one flag, bound to
   * a string in the elements of a list: "spec.resets[].key". With that flag it adds an element for each value instead,
   * whose member `since_field` has the time. It refuses a value that is not available by the kind's facts, and removes
   * the elements that the operator has seen. */
  KONDUCTOR_RESET = 17
};

/* FROZEN. A flag of a command, bound to a declared field: "--permits" to "spec.permits" of the claim.
 * Since minor 3 a boolean flag may be bound to a string whose schema has an enum. It then sets the value that equals
 * its name in any letter case: "--read" sets "Read". Two such flags of one field exclude each other. */
typedef struct konductor_flag {
  konductor_str name;        /* without dashes */
  konductor_str placeholder; /* "N" */
  konductor_str help;
  /* Dotted, from the root of the object that the action creates or patches. Since minor 1 one member may end with "[]",
   * "spec.conditions[].for": then the flag may be repeated, and each value makes an element of that list. */
  konductor_str path;
  konductor_value_type type;
  int32_t required;
  int64_t minimum; /* of integers and durations; checked by the client before anything is sent */
  int64_t maximum;
} konductor_flag;

/* FROZEN. Since minor 3. A second name of a flag, one letter: "-l" for "--selector". */
typedef struct konductor_short_flag {
  konductor_str name;   /* of one of the command's flags */
  konductor_str letter; /* a-z or A-Z, but none of the host's: A, h, n, o, q, v, w */
} konductor_short_flag;

/* FROZEN. A value that a command sets, unless one of its flags sets the same field. */
typedef struct konductor_fixed {
  konductor_str path;
  konductor_str json;
} konductor_fixed;

/* GROWS. `kondctl SINGULAR VERB NAME`. Flags that belong to an action (--wait, --timeout, --ttl, --priority, --holder,
 * --to, -o and so on) are the host's and need no declaration; a kind that declares one is refused. */
typedef struct konductor_command {
  uint32_t struct_size;
  konductor_action action;
  konductor_str verb;
  konductor_str summary; /* one line for --help */
  const konductor_flag* flags;
  size_t flag_count;
  const konductor_fixed* fixed;
  size_t fixed_count;
  const konductor_short_flag* short_flags; /* since minor 3 */
  size_t short_flag_count;
} konductor_command;

#endif
