/* The C ABI between Konductor's hosts (the operator `konductor`, the client `kondctl`) and plugins.
 *
 * This ABI is stable: a plugin that was built against it loads in every later host. docs/abi.md has the promise.
 *
 * A plugin is policy, a host is mechanism. A plugin declares kinds and, for each, one pure function `decide` that looks
 * at one primitive and its claims and says who gets what. It does no I/O, has no clock, no threads, no client. What
 * decide is given is in abi/input.h, what it says in abi/decide.h, how it sees other objects in abi/observe.h, what a
 * plugin declares in abi/declare.h and abi/commands.h. abi/facts.h and abi/amounts.h are extensions.
 *
 * RULES OF THE BOUNDARY
 *  - A struct is FROZEN (its layout never changes) or GROWS (it crosses by pointer only, carries its size in
 *    `struct_size`, and new members are added at its end). A reader must not look at a member beyond `struct_size`.
 *  - Enumerators are int32_t constants and are never renumbered. An unknown one is treated as the comment at its enum
 * says.
 *  - Set all members that you do not use to zero, also those called `reserved`. A host refuses a plugin whose
 *    declarations or verdicts have anything but zero there, or behind the last member that the host knows. So it never
 *    drops something in silence. A hint that an older host may ignore says so in its comment, and is a new value of an
 *    existing member, never a new member. Members called `padding` are never read.
 *  - A field, flag or word that the host gains later yields to a plugin that has one of the same name.
 *  - What a call receives is borrowed until that call returns. Nothing is allocated on one side and freed on the other.
 *  - A string is pointer and length, UTF-8, not terminated by NUL. Length 0 means absent; then the pointer may be null.
 *  - All times are microseconds since the Unix epoch by the API server's clock; all durations are microseconds.
 *  - No exception may leave a plugin's function. [main-thread]: the host calls it on its one thread, never
 * concurrently.
 *  - Declarations are constant-initialised data that live as long as the library, which is never unloaded.
 */
#ifndef KONDUCTOR_PLUGIN_H
#define KONDUCTOR_PLUGIN_H

#include <konductor/abi/amounts.h>
#include <konductor/abi/decide.h>
#include <konductor/abi/declare.h>
#include <konductor/abi/facts.h>
#include <konductor/abi/observe.h>
#include <konductor/abi/values.h>

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The ABI of this header. A host loads a plugin whose major is its own and whose oldest host minor is at most its own.
 * A plugin states the oldest host minor that it *needs*: raised on purpose, never by compiling against a newer header.
 * The minors 0 to 2 were released with the major 1001. Hosts load such plugins for ever, as the same ABI.
 * "Since minor N" at a member or enumerator: a host of an older minor does not have it. A plugin that relies on it
 * states N as its oldest host minor. */
#define KONDUCTOR_ABI_MAJOR 1
#define KONDUCTOR_ABI_FORMER_MAJOR 1001
#define KONDUCTOR_ABI_MINOR 5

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

/* FROZEN. The descriptor of the ELF note "Konductor" that states the same facts, read before the file is opened as a
 * library (constructors run inside dlopen). Strings are terminated by NUL. */
#define KONDUCTOR_NOTE_NAME "Konductor"
#define KONDUCTOR_NOTE_TYPE 1
typedef struct konductor_note {
  uint32_t abi_major;
  uint32_t min_host_minor;
  char name[48];
  char version[32];
} konductor_note;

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
