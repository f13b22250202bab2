/* The confirmation of a late grant (docs/internals/design.md#a-waiter-that-has-died).
 *
 * One claim waits, and two processes of its holder share it. Either process may die at any step. The claim's TTL never
 * runs out here, and the 45 seconds for the confirmation may run out at any moment. So the only question is whether the
 * operator can expire the grant early while a process works under it.
 *
 * -DNO_... leaves a rule out:
 *   CONFIRM     a process renews a grant that has the promise before it works
 *   MEMORY      the operator expires early only if it has seen the grant and no renewal since
 *   END_CAS     the operator's write has the resourceVersion that it has seen
 *   SAME_RULES  both processes know the promise. Without this rule, process 1 is a client of 0.6.0
 */
#define PENDING 0
#define GRANTED 1
#define EXPIRED 2

#define NOTHING 0
#define RENEWAL 1
#define PROMISE 2 /* a renewal that repeats the promise */

#ifdef NO_SAME_RULES
#define KNOWS_PROMISE(p) ((p) == 0)
#else
#define KNOWS_PROMISE(p) true
#endif

typedef Claim {
  byte phase;
  byte renewals; /* stands for spec.renewTime */
  byte promise   /* the value of `renewals` that the annotation repeats */
};
#define HAS_PROMISE(claim) (claim.promise == claim.renewals)
#define IS_SAME(one, other) (one.phase == other.phase && one.renewals == other.renewals)

Claim stored;
Claim of_operator;
bit is_unconfirmed; /* the operator's memory */

Claim of_process[2];
byte sent[2]; /* a request on its way. It may be lost, or arrive after its sender has died */
bit is_recent[2]; /* the process knows a time from which it may count the TTL */
bit works[2];

inline copy(to, from) {
  to.phase = from.phase; to.renewals = from.renewals; to.promise = from.promise
}

inline operator_looks() {
  if
  :: !IS_SAME(of_operator, stored) ->
     is_unconfirmed = (of_operator.phase == PENDING && stored.phase == GRANTED && of_operator.renewals == stored.renewals)
  :: else
  fi;
  copy(of_operator, stored)
}

#ifdef NO_MEMORY
#define MAY_EXPIRE (of_operator.phase == GRANTED && HAS_PROMISE(of_operator))
#else
#define MAY_EXPIRE (of_operator.phase == GRANTED && HAS_PROMISE(of_operator) && is_unconfirmed)
#endif
#ifdef NO_END_CAS
#define TAKES_EXPIRY (stored.phase == GRANTED)
#else
#define TAKES_EXPIRY IS_SAME(of_operator, stored)
#endif

active proctype operator() {
  do
  :: d_step { true -> printf("operator sees the claim\n"); operator_looks() }
  :: d_step { true -> printf("operator crashes, and starts with a list\n"); copy(of_operator, stored); is_unconfirmed = 0 }
  :: d_step { of_operator.phase == PENDING && IS_SAME(of_operator, stored) ->
       printf("operator grants the claim\n"); stored.phase = GRANTED; operator_looks() }
  :: d_step { MAY_EXPIRE && TAKES_EXPIRY -> printf("operator expires the grant early\n"); stored.phase = EXPIRED }
  :: d_step { stored.phase == EXPIRED ->
       assert(!works[0] && !works[1]) /* no process works under a grant that has expired early */
     }
  od
}

#ifdef NO_CONFIRM
#define MUST_CONFIRM(p) false
#else
#define MUST_CONFIRM(p) (KNOWS_PROMISE(p) && HAS_PROMISE(of_process[p]))
#endif

inline arrive() {
  stored.renewals++;
  if
  :: sent[me] == PROMISE -> stored.promise = stored.renewals
  :: else
  fi;
  sent[me] = NOTHING
}

/* A process that has died is one that takes no further step. */
proctype process(byte me) {
  do
  :: d_step { true ->
       printf("process %d reads the claim\n", me);
       copy(of_process[me], stored);
       is_recent[me] = is_recent[me] || stored.phase == PENDING }
  :: d_step { sent[me] == NOTHING ->
       printf("process %d sends a renewal\n", me);
       sent[me] = (KNOWS_PROMISE(me) && of_process[me].phase == PENDING -> PROMISE : RENEWAL) }
  :: d_step { sent[me] != NOTHING -> printf("process %d loses its renewal\n", me); sent[me] = NOTHING }
  :: d_step { sent[me] != NOTHING && stored.renewals < RENEWALS ->
       printf("process %d renews, and gets no response\n", me); arrive() }
  :: d_step { sent[me] != NOTHING && stored.renewals < RENEWALS ->
       printf("process %d renews\n", me); arrive(); copy(of_process[me], stored); is_recent[me] = 1 }
  :: d_step { of_process[me].phase == GRANTED && is_recent[me] && !MUST_CONFIRM(me) ->
       printf("process %d begins to work\n", me); works[me] = 1 }
  od
}

init {
  atomic { run process(0); run process(1) }
}
