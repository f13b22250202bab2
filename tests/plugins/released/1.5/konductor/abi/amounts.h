/* Part of konductor/plugin.h, which says the rules: the extension of the sink by which a verdict gives a number to the
 * owner of its claim. Since minor 5. */
#ifndef KONDUCTOR_ABI_AMOUNTS_H
#define KONDUCTOR_ABI_AMOUNTS_H

#include <konductor/abi/decide.h>

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define KONDUCTOR_AMOUNTS "sync.konductor.io/amounts"

/* FROZEN. The data of the extension KONDUCTOR_AMOUNTS. Only a kind with `use_within` may call these, and not if its
 * `claim_status_schema` has one of the fields below. `context` is that of the sink. Each call is about the latest
 * verdict, which takes at most one. No number is negative, and 0 says nothing. [main-thread] */
typedef struct konductor_amounts {
  /* After KONDUCTOR_WAIT: time alone would serve the claim after this duration. If the claim is denied because it does
   * not wait, it shows that in status.retryAfterSeconds, rounded up. */
  void (*retry_after)(void* context, int64_t duration) KONDUCTOR_NOEXCEPT;
  /* After KONDUCTOR_GRANT_CONSUME: the claim has reported units, and so many of them were not counted. The number is
   * recorded with the grant, and the claim shows it in status.remainder. */
  void (*remainder)(void* context, int64_t units) KONDUCTOR_NOEXCEPT;
} konductor_amounts;

#ifdef __cplusplus
}
#endif

#endif
