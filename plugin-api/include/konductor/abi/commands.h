/* Part of konductor/plugin.h: the commands that a kind adds to kondctl. */
#ifndef KONDUCTOR_ABI_COMMANDS_H
#define KONDUCTOR_ABI_COMMANDS_H

#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

/* What a command does. The host implements each action; a plugin only names it. If the host lacks an action, it refuses
 * the plugin, or drops that command if the plugin's `min_host_minor` is 0.
 *
 * ACQUIRE, RUN, HOLD, RENEW, HAND_OVER and STEP_DOWN need KONDUCTOR_MODE_GRANTED. JOIN needs KONDUCTOR_MODE_COUNTED,
 * and RELEASE one of the two. JOIN, WAIT_FOR_PHASE and EVALUATE need the kind's `wait`. HAND_OVER and STEP_DOWN only
 * set the holder's `successor`: decide itself must revoke the holder, and grant the successor. */
typedef int32_t konductor_action;
enum {
  KONDUCTOR_ACQUIRE = 1,        /* gets a grant, and keeps it after kondctl has ended */
  KONDUCTOR_RUN = 2,            /* holds a grant while a command runs */
  KONDUCTOR_HOLD = 3,           /* holds a grant until kondctl is stopped */
  KONDUCTOR_RENEW = 4,          /* extends a grant; refuses a granted claim whose fields differ from the flags */
  KONDUCTOR_RELEASE = 5,        /* deletes a claim; refuses as RENEW does. Finds a counted claim by the flags of JOIN */
  KONDUCTOR_REPORT = 6,         /* reserved: no host implements it */
  KONDUCTOR_HAND_OVER = 7,      /* asks the holder to leave for the claim that --to names. Since minor 1 */
  KONDUCTOR_WAIT_FOR_PHASE = 8, /* waits for the kind's open phase: see konductor_wait */
  KONDUCTOR_SHOW = 9,
  KONDUCTOR_LIST = 10,
  KONDUCTOR_CREATE = 11,
  KONDUCTOR_DELETE = 12,
  KONDUCTOR_SET = 13,
  /* For KONDUCTOR_MODE_OBSERVED. With a NAME it is KONDUCTOR_WAIT_FOR_PHASE, except that a failure has its own exit
   * code. Without a NAME, kondctl itself decides, with the user's permissions, on a primitive that is not stored. The
   * flags make its spec, which no schema has checked, and it has neither name nor uid. kondctl prints its Warning
   * Events on standard error. Since minor 1. */
  KONDUCTOR_EVALUATE = 14,
  KONDUCTOR_JOIN = 15,      /* creates a counted claim; with --wait it continues as KONDUCTOR_WAIT_FOR_PHASE */
  KONDUCTOR_STEP_DOWN = 16, /* asks the holder to leave for the next claim. Since minor 1 */
  /* Resets the primitive, by setting the kind's `since_field` to the API server's time. Since minor 3.
   * With one flag that is bound to a string in a list's elements, "spec.resets[].key", it resets single values. It adds
   * an element for each value, with the time in `since_field`, and removes the elements that the operator has seen. It
   * refuses a value that the kind's facts call not available. The flag needs minor 4. */
  KONDUCTOR_RESET = 17,
  /* For kinds with KONDUCTOR_PAUSES. Since minor 7. */
  KONDUCTOR_PAUSE = 18, /* sets spec.pause; with --wait it then waits until no claim holds */
  KONDUCTOR_RESUME = 19 /* ends each pause, and resets the count of failures */
};

/* FROZEN. A flag of a command, bound to a field of the schema: "--permits" to "spec.permits". A boolean flag that is
 * bound to a string enum sets the value that equals its name in any letter case: "--read" sets "Read". Two such flags
 * of one field exclude each other. Boolean flags on enums need minor 3.
 *
 * Two names have a special meaning:
 *  - A duration flag "retry-after" that is bound to the field of an earlier flag takes the HTTP header Retry-After, and
 *    keeps it within the flag's range. If claims have the boolean spec.truncate, and decide denies one with a reason
 *    that ends in "TooLong", kondctl repeats the request with that field set, and still reports the first denial.
 *  - A command that requests no units itself, but has a flag with the name of the `units_field`, does nothing if that
 *    flag is 0. */
typedef struct konductor_flag {
  konductor_str name;        /* without dashes */
  konductor_str placeholder; /* "N" */
  konductor_str help;
  /* The dotted path of the field, in the object that the action creates or patches. If one name ends with "[]", as in
   * "spec.conditions[].for", the flag may be repeated, and each value adds an element. "[]" needs minor 1. */
  konductor_str path;
  konductor_value_type type;
  int32_t required;
  int64_t minimum; /* for integers and durations; kondctl checks the range before any request */
  int64_t maximum;
} konductor_flag;

/* FROZEN. A one-letter alias of a flag: "-l" for "--selector". Since minor 3. */
typedef struct konductor_short_flag {
  konductor_str name;   /* of one of the command's flags */
  konductor_str letter; /* a-z or A-Z, but none of the host's: A, h, n, o, q, v, w */
} konductor_short_flag;

/* FROZEN. A value that a command sets, unless one of its flags sets the same field. */
typedef struct konductor_fixed {
  konductor_str path;
  konductor_str json;
} konductor_fixed;

/* GROWS. The command `kondctl SINGULAR VERB NAME`. The host adds the flags that belong to the action (--wait,
 * --timeout, --ttl, --priority, --holder, --to, -o and so on), and refuses a kind that declares one of them. */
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
