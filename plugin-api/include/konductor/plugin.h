/* The C ABI between Konductor's hosts (the operator `konductor`, the client `kondctl`) and plugins.
 *
 * This ABI is stable: a plugin that was built against it loads in every later host. docs/abi.md has the promise.
 *
 * A plugin is policy, a host is mechanism. A plugin declares kinds. Each kind has a primitive, such as a lock, and
 * usually claims, the objects that request it. Each kind has one pure function, `decide`, which reads one primitive and
 * its claims and gives verdicts. It has no I/O, clock, threads or client. Its input is in abi/input.h, its output in
 * abi/decide.h, and its view of other objects in abi/observe.h. The declarations are in abi/declare.h and
 * abi/commands.h. abi/facts.h, abi/hints.h, abi/amounts.h and abi/schedules.h are extensions.
 *
 * RULES OF THE BOUNDARY
 *  - A struct is FROZEN (its layout never changes) or GROWS (it is passed by pointer only, has its size in
 *    `struct_size`, and gains members at its end). A reader must not access a member beyond `struct_size`.
 *  - Enumerators are int32_t constants and are never renumbered. Each enum says how to treat an unknown value.
 *  - Set all unused members to zero, including those called `reserved`. A host refuses declarations and verdicts that
 *    have anything else there, or after the last member that it knows. So it never ignores something silently. A hint
 *    that an older host may ignore says so in its comment, and is a new value of an existing member, never a new
 *    member. Members called `padding` are never read.
 *  - If a later host gains a field, flag or name that a plugin already uses, the plugin's takes precedence.
 *  - Arguments are borrowed until the call returns. Nothing is allocated on one side and freed on the other.
 *  - A string is pointer and length, UTF-8, not terminated by NUL. Length 0 means absent; then the pointer may be null.
 *  - All times are microseconds since the Unix epoch by the API server's clock; all durations are microseconds.
 *  - No exception may leave a plugin's function. [main-thread]: the host calls it on one thread, never concurrently.
 *  - Declarations are constant-initialised data that live as long as the library, which is never unloaded. */
#ifndef KONDUCTOR_PLUGIN_H
#define KONDUCTOR_PLUGIN_H

#include <konductor/abi/amounts.h>
#include <konductor/abi/decide.h>
#include <konductor/abi/declare.h>
#include <konductor/abi/facts.h>
#include <konductor/abi/hints.h>
#include <konductor/abi/observe.h>
#include <konductor/abi/schedules.h>
#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The ABI version of this header. A host loads a plugin if the majors are equal and the plugin's `min_host_minor` is at
 * most the host's minor. Raise `min_host_minor` only to use a newer feature, not because the header is newer. "Since
 * minor N" marks what older hosts lack; a plugin that relies on it sets `min_host_minor` to N. */
#define KONDUCTOR_ABI_MAJOR 1
#define KONDUCTOR_ABI_MINOR 7

#define KONDUCTOR_EXPORT __attribute__((visibility("default")))

/* GROWS. */
typedef struct konductor_plugin {
  uint32_t struct_size;
  uint32_t abi_major;
  uint32_t min_host_minor;
  uint32_t reserved;
  konductor_str name;    /* as in the file name: "semaphore" for semaphore.so; a lower-case DNS label that begins with a
                            letter, at most 47 bytes */
  konductor_str version; /* semantic version of the plugin, at most 31 bytes */
  const konductor_kind* const* kinds;
  size_t kind_count;
} konductor_plugin;

/* The one symbol that a plugin exports. */
extern KONDUCTOR_EXPORT const konductor_plugin konductor_plugin_v1;

/* FROZEN. The descriptor of the ELF note "Konductor". It repeats the name and versions, so that the host can check them
 * before dlopen() runs any constructor. Strings are terminated by NUL. */
#define KONDUCTOR_NOTE_NAME "Konductor"
#define KONDUCTOR_NOTE_TYPE 1
typedef struct konductor_note {
  uint32_t abi_major;
  uint32_t min_host_minor;
  char name[48];
  char version[32];
} konductor_note;

/* The address sanitizer of clang would pad and realign the note, which makes it unreadable. */
#ifdef __clang__
#define KONDUCTOR_DETAIL_UNPADDED __attribute__((no_sanitize("address")))
#else
#define KONDUCTOR_DETAIL_UNPADDED
#endif

/* Emits the note. Once in a plugin, at file scope; name and version are string literals equal to those in
 * konductor_plugin_v1. */
#define KONDUCTOR_DECLARE_NOTE(plugin_name, plugin_version, oldest_host_minor)                 \
  struct konductor_note_section {                                                              \
    uint32_t name_size;                                                                        \
    uint32_t descriptor_size;                                                                  \
    uint32_t type;                                                                             \
    char owner[12];                                                                            \
    konductor_note descriptor;                                                                 \
  };                                                                                           \
  KONDUCTOR_DETAIL_UNPADDED                                                                    \
  __attribute__((section(".note.konductor"), used,                                             \
                 aligned(4))) static const struct konductor_note_section konductor_note_v1 = { \
      sizeof(KONDUCTOR_NOTE_NAME),                                                             \
      sizeof(konductor_note),                                                                  \
      KONDUCTOR_NOTE_TYPE,                                                                     \
      KONDUCTOR_NOTE_NAME,                                                                     \
      {KONDUCTOR_ABI_MAJOR, oldest_host_minor, plugin_name, plugin_version}}

#ifdef __cplusplus
}
#endif

#endif
