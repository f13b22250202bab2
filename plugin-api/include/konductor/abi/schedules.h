/* Part of konductor/plugin.h: a sink extension by which a consumed grant includes units for later. Since minor 7. */
#ifndef KONDUCTOR_ABI_SCHEDULES_H
#define KONDUCTOR_ABI_SCHEDULES_H

#include <konductor/abi/decide.h>

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define KONDUCTOR_SCHEDULES "sync.konductor.io/schedules"

/* FROZEN. The data of the extension KONDUCTOR_SCHEDULES. The rules of abi/amounts.h apply, and the kind must also have
 * the integer spec.upTo in `claim_fields`, with which a client requests a schedule. [main-thread] */
typedef struct konductor_schedules {
  /* After KONDUCTOR_GRANT_CONSUME: the client may use `units` more units, one after each interval. Both numbers are
   * above 0, and `state` must account for the units. The schedule is recorded with the grant, and the claim shows it in
   * status.schedule. */
  void (*schedule)(void* context, int64_t units, int64_t interval_nanoseconds) KONDUCTOR_NOEXCEPT;
} konductor_schedules;

#ifdef __cplusplus
}
#endif

#endif
