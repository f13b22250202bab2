# One line a fault (README.md). BOUND: seeds of each world that grants, or of
# the WORLD, or of each of that family. The regex names the invariants that may find it.
set(over_granted "grants too much|too much is held|records a claim (twice|that holds)")

konductor_fault(NAME view_rule_dropped SOURCE core/model/ledger.cpp BOUND 100 FINDS ${over_granted}
  MEANS "a leader that does not see the latest grants gives the same places away again")
konductor_fault(NAME seen_dropped SOURCE core/model/ledger.cpp BOUND 40 FINDS ${over_granted}
  MEANS "who takes over does not know how new its view must be, and gives places away again")
konductor_fault(NAME forgotten_before_published SOURCE core/model/ledger.cpp BOUND 5 FINDS "never published"
  MEANS "a grant is lost when the operator stops between recording and publishing it")
konductor_fault(NAME binding_left_out SOURCE operator/policies/binding.cpp BOUND 5 FINDS "${over_granted}|never recorded"
  MEANS "after a semaphore was re-created, an operator that woke up late publishes a grant of the earlier one")
konductor_fault(NAME bound_uid_not_compared SOURCE operator/policies/binding.cpp BOUND 5 FINDS "${over_granted}|never recorded"
  MEANS "the same, for claims that were bound to the earlier one")
konductor_fault(NAME creation_time_trusted SOURCE operator/policies/binding.cpp BOUND 5 FINDS "${over_granted}|never recorded"
  MEANS "the same, where the clock of the API server was set back meanwhile")
konductor_fault(NAME token_restarts SOURCE core/model/tokens.cpp BOUND 10 FINDS "does not grow"
  MEANS "fencing tokens start again with a re-created semaphore, so that what they protect lets an old holder in")
konductor_fault(NAME large_version_capped SOURCE core/model/tokens.cpp WORLD versions BOUND 100 FINDS "does not grow"
  MEANS "the same, where resourceVersions have 19 digits")
konductor_fault(NAME batch_outruns_versions SOURCE core/model/tokens.cpp WORLD versions BOUND 100 FINDS "is ahead of"
  MEANS "the same, if the semaphore is deleted while a batch of grants is half published")
konductor_fault(NAME rebase_skips_pending SOURCE operator/policies/ledger_rebase.cpp WORLD move BOUND 40 FINDS "still wait"
  MEANS "a semaphore that was copied to another cluster with a recorded grant grants nothing there")
konductor_fault(NAME rebase_resets_ledger SOURCE operator/policies/ledger_rebase.cpp WORLD move BOUND 20
  FINDS "does not grow|never published"
  MEANS "fencing tokens start again in the new cluster")
konductor_fault(NAME proxy_believed SOURCE kube/client/proxy_outage.cpp WORLD proxy BOUND 10 FINDS "404 of a proxy"
  MEANS "a short outage of an access proxy ends waits with the advice to install the CRDs")
konductor_fault(NAME record_without_cas SOURCE core/model/primitive_status.cpp BOUND 20
  FINDS "${over_granted}|never published|does not grow|never recorded"
  MEANS "two operators overwrite each other's grants")
konductor_fault(NAME publish_without_cas SOURCE core/model/claim_writes.cpp BOUND 20
  FINDS "${over_granted}|never recorded|token or units change"
  MEANS "a late publication makes a holder of a claim that has changed meanwhile, or of another one of its name")
konductor_fault(NAME end_without_cas SOURCE core/model/claim_writes.cpp BOUND 20
  FINDS "after the last sign|freed while its holder believes"
  MEANS "a renewal that came first does not save its holder")
konductor_fault(NAME published_before_recorded SOURCE operator/policies/granted_policy.cpp BOUND 5
  FINDS "${over_granted}|never recorded"
  MEANS "a workload runs on a grant that no other operator knows of")
konductor_fault(NAME denied_while_recorded SOURCE core/decision/decision.cpp WORLD aging BOUND 30 FINDS "at one stroke|that may wait"
  MEANS "kondctl without --wait says that nothing is available, although a place was given to it")
konductor_fault(NAME sent_away_from_the_last_place SOURCE plugins/semaphore/decide.cpp BOUND 60 FINDS "nobody else was there"
  MEANS "kondctl without --wait says that nothing is available, although the last place is free")
konductor_fault(NAME units_ignored SOURCE core/decision/decision.cpp BOUND 20 FINDS ${over_granted}
  MEANS "a recorded claim for three permits counts as one until it is published")
konductor_fault(NAME pending_not_counted SOURCE core/decision/decision.cpp BOUND 5 FINDS "${over_granted}|does not grow"
  MEANS "what is recorded and not published yet is given away again")
konductor_fault(NAME priority_inversion SOURCE core/model/claim.cpp BOUND 5 FINDS "is served before|comes first"
  MEANS "the least urgent is served first")
konductor_fault(NAME small_ones_overtake SOURCE plugins/semaphore/decide.cpp BOUND 10 FINDS "is served before|comes first"
  MEANS "who asks for much starves behind those that ask for little")
konductor_fault(NAME renewal_lost SOURCE core/model/upkeep.cpp BOUND 10 FINDS "after the last sign|holder believes"
  MEANS "a holder loses its place although it renews")
konductor_fault(NAME expiry_from_creation SOURCE core/model/upkeep.cpp BOUND 10 FINDS "after the last sign|holder believes"
  MEANS "who waited long holds for a short time only, whatever its TTL")
konductor_fault(NAME dead_pod_holds SOURCE core/model/upkeep.cpp WORLD aging BOUND 30 FINDS "Pod is gone, and it holds still"
  MEANS "the place of a Pod that has finished is free only when its TTL is over")
konductor_fault(NAME expiry_by_wall_clock SOURCE operator/engine/claim_reconciler.cpp BOUND 10
  FINDS "after the last sign|holder believes|longer than its TTL, and it holds still"
  MEANS "a holder whose machine's clock is behind loses its place, and one that is silent keeps it")
konductor_fault(NAME cold_start_expires SOURCE operator/engine/kind_machine.cpp BOUND 10
  FINDS "after the last sign|holder believes" MEANS "each restart of the operator takes the place of who holds")
konductor_fault(NAME silent_pod_holder_freed SOURCE operator/engine/claim_reconciler.cpp WORLD lasting BOUND 10
  FINDS "after the last sign|holder believes"
  MEANS "a Pod that works for longer than a TTL loses the place that it was given until its end")
konductor_fault(NAME expired_holder_forgotten SOURCE operator/engine/claim_reconciler.cpp BOUND 20 FINDS "the object is silent"
  MEANS "after the clean-up of its expired claim, a Pod works beyond the limit and nothing says so")
konductor_fault(NAME release_on_event_only SOURCE operator/claims/pod_tracker.cpp WORLD lasting BOUND 150
  FINDS "Pod is gone, and it holds still|at rest"
  MEANS "the place of a Pod that died while no operator watched is never given back, or late")
konductor_fault(NAME lease_taken_early SOURCE kube/client/elector.cpp BOUND 10
  FINDS "acts as the leader that it was elected" MEANS "two operators lead at the same time, and undo each other's work")
konductor_fault(NAME measured_from_answer SOURCE kondctl/protocol/acquire/grant_wait.cpp BOUND 30
  FINDS "would believe for|freed while its holder believes"
  MEANS "a workload goes on for as long after its TTL as its last answer was under way")
konductor_fault(NAME grant_not_confirmed SOURCE kondctl/protocol/acquire/grant_wait.cpp WORLD confirmed BOUND 60
  FINDS "freed while its holder believes"
  MEANS "a pipeline that has waited for its lock loses the lock after 45 s, and works on beside the next one")
konductor_fault(NAME dead_waiter_holds SOURCE core/model/upkeep.cpp WORLD confirmed BOUND 60 FINDS "nobody has confirmed"
  MEANS "a runner that died in the queue blocks the lock for its whole TTL")
konductor_fault(NAME renewal_measured_from_answer SOURCE kondctl/protocol/hold/renewals.cpp BOUND 30
  FINDS "would believe for|freed while its holder believes"
  MEANS "a workload goes on for as long after its TTL as the answer to its last renewal was under way")
konductor_fault(NAME killed_too_late SOURCE kondctl/protocol/hold/stop_machine.cpp WORLD leases BOUND 300 FINDS "left to its guard"
  MEANS "a command that hears no SIGTERM ends only because the guard is there")
konductor_fault(NAME command_stopped_late SOURCE kondctl/protocol/hold/stop_machine.cpp BOUND 30
  FINDS "would believe for|freed while its holder believes"
  MEANS "a command that does not stop at once works on when its claim is over")

# Of holders that are asked back for a claim of a higher priority.
konductor_fault(NAME freed_after_grace SOURCE core/model/upkeep.cpp WORLD leases BOUND 10
  FINDS "after the last sign|freed while its holder believes|still works by token"
  MEANS "a holder that is cut off does not hear that it is asked back, and works beside the next")
konductor_fault(NAME renewed_while_asked_back SOURCE kondctl/protocol/hold/hold_machine.cpp WORLD leases BOUND 60
  FINDS "would believe for|freed while its holder believes|still works by token"
  MEANS "a holder takes the answer that shows it asked back for a renewal, and works on after its deadline")

# Of claims of several namespaces that use one primitive.
konductor_fault(NAME deleted_namespace_is_free SOURCE operator/policies/terminating_namespaces.cpp WORLD namespaces BOUND 20
  FINDS ${over_granted} MEANS "while a namespace is being deleted, the next holder starts beside its Pods, which still work")
konductor_fault(NAME deleted_namespace_forgotten SOURCE operator/policies/terminating_namespaces.cpp WORLD namespaces BOUND 100
  FINDS ${over_granted} MEANS "the same, if another operator takes over before these Pods have ended")
konductor_fault(NAME deleted_namespace_asked_early SOURCE operator/policies/terminating_namespaces.cpp WORLD lagging BOUND 5
  FINDS ${over_granted} MEANS "a new leader takes a claim that it has not seen yet for released, and its place for free")
konductor_fault(NAME every_namespace_allowed SOURCE core/model/allowed_namespaces.cpp WORLD namespaces BOUND 20
  FINDS "namespace that is not allowed" MEANS "a semaphore for a few namespaces serves all others, too")

# Of outcomes, values of grants, grants that are used up, and keys.
konductor_fault(NAME finished_before_stored SOURCE operator/policies/granted_policy.cpp WORLD once BOUND 100
  FINDS "before its success is stored|without a recorded success"
  MEANS "a migration runs again if the operator stops just after it has succeeded")
konductor_fault(NAME done_without_asking SOURCE operator/policies/granted_policy.cpp WORLD once BOUND 300
  FINDS "without a recorded success|before its success is stored"
  MEANS "just after a reset, kondctl once run exits with 0 and runs nothing")
konductor_fault(NAME reported_holder_expires SOURCE operator/engine/claim_reconciler.cpp WORLD once BOUND 100
  FINDS "ends in no other way" MEANS "a success is lost if its Pod ends before the operator has recorded it")
konductor_fault(NAME failure_counted_late SOURCE operator/engine/claim_reconciler.cpp WORLD pauses BOUND 20
  FINDS "before its failure is counted" MEANS "more Jobs fail than pauseAfterFailures allows")
konductor_fault(NAME failed_pod_counted_late SOURCE operator/engine/claim_reconciler.cpp WORLD pauses BOUND 20
  FINDS "before its failure is counted" MEANS "more Pods fail than pauseAfterFailures allows")
konductor_fault(NAME counted_failure_forgotten SOURCE core/model/ledger.cpp WORLD pauses BOUND 200
  FINDS "counts a failure twice" MEANS "a queue pauses too early after the leader has changed")
konductor_fault(NAME unknown_item_is_free SOURCE plugins/pool/decide.cpp WORLD pool BOUND 40 FINDS "has two holders"
  MEANS "while a namespace is being deleted, the item of one of its Pods is given to another")
konductor_fault(NAME collector_takes_held_claim SOURCE core/manifests/claim_policies.cpp WORLD kubernetes BOUND 100
  FINDS ${over_granted} MEANS "when a Pod is deleted in the foreground, the next holder starts while that Pod still works")
konductor_fault(NAME starting_server_believed SOURCE kube/client/transient_refusals.cpp WORLD kubernetes BOUND 20
  FINDS "for a right that it has" MEANS "a restart of the API server ends waits as forbidden")
konductor_fault(NAME quota_conflict_is_final SOURCE kube/client/transient_refusals.cpp WORLD kubernetes BOUND 10
  FINDS "for a quota.s conflict" MEANS "in a namespace with a ResourceQuota, some of many calls fail")
konductor_fault(NAME withdrawal_cut_short SOURCE kondctl/protocol/acquire/claim_machine.cpp WORLD kubernetes BOUND 20
  FINDS "in haste" MEANS "after a timeout on a slow server, the claim is granted to nobody and blocks all for a TTL")
konductor_fault(NAME void_grant_used SOURCE kondctl/protocol/acquire/grant_wait.cpp WORLD ratelimit BOUND 40
  FINDS "with a void grant" MEANS "after an outage all that were granted meanwhile start together")
konductor_fault(NAME used_grant_adopted SOURCE kondctl/protocol/acquire/existing_claim.cpp WORLD ratelimit BOUND 20
  FINDS "uses a grant again" MEANS "one holder passes a rate limit as often as it likes")
konductor_fault(NAME rate_not_stored SOURCE plugins/ratelimit/decide.cpp WORLD ratelimit BOUND 20
  FINDS "than burst and rate allow|consumes too much" MEANS "claims that come one by one are not limited")
konductor_fault(NAME reader_overtakes SOURCE plugins/rwlock/decide.cpp WORLD rwlock BOUND 40 FINDS "is served before"
  MEANS "a writer starves while readers keep coming")
konductor_fault(NAME full_key_blocks_all SOURCE plugins/semaphore/decide.cpp WORLD keys BOUND 20
  FINDS "comes first and would fit" MEANS "one busy customer delays all others")
konductor_fault(NAME superseded_from_elsewhere SOURCE plugins/semaphore/keys.cpp WORLD replace BOUND 40
  FINDS "superseded without a newer claim" MEANS "a claim stops the work of another namespace that uses the same key")

# Of those who come to what counts participants in rounds.
set(early "it opens when|it counts")

konductor_fault(NAME retry_counts_twice SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200 FINDS ${early}
  MEANS "a pod that is tried again opens the barrier in place of one that has not come")
konductor_fault(NAME counted_unknown SOURCE core/decision/decision.cpp WORLD rounds BOUND 200 FINDS ${early}
  MEANS "who comes is counted before it is written down who that is, and by another name after it")
konductor_fault(NAME latch_left_out SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200
  FINDS "is open no longer|fails no longer|a round that opened did not"
  MEANS "a barrier that was open closes again when somebody's arrival is deleted")
konductor_fault(NAME deadline_without_list SOURCE operator/policies/counted_policy.cpp WORLD rounds BOUND 200
  FINDS "it fails although" MEANS "who came in time is late where the operator's watch is behind")
konductor_fault(NAME time_runs_on SOURCE operator/policies/participant_finder.cpp WORLD rounds BOUND 200
  FINDS "it fails although" MEANS "who came in time is late where the operator had no time to find out who that is")
konductor_fault(NAME deadline_from_sight SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200
  FINDS "its deadline is (not|too early)"
  MEANS "the timeout begins when an operator looks, however long after the first came")
konductor_fault(NAME quorum_not_enough SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200
  FINDS "at rest, not open|it fails although" MEANS "a quorum opens nothing")
konductor_fault(NAME quorum_before_timeout SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200
  FINDS "before the time is over" MEANS "with AtTimeout the first few open it, and the others have no time to come")
konductor_fault(NAME late_ones_count SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200 FINDS ${early}
  MEANS "whether who comes after the deadline is counted depends on when an operator looks")
konductor_fault(NAME past_rounds_count SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200
  FINDS "${early}|its deadline is too early"
  MEANS "who came for round 1, and has not come for round 2, opens it")
konductor_fault(NAME round_begins_again SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200
  FINDS "it does not begin|is open no longer|a round that opened did not"
  MEANS "a round opens again and again, and who came for the next one waits for ever")
konductor_fault(NAME two_rounds_at_once SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200
  FINDS "two rounds open at one stroke"
  MEANS "who watches for one round to open never sees it, where some are ahead")
konductor_fault(NAME early_one_takes_time SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200
  FINDS "its deadline is too early" MEANS "who comes for the next round early takes time from the others")
konductor_fault(NAME skipped_rounds_open SOURCE plugins/barrier/decide.cpp WORLD rounds BOUND 200
  FINDS ${early} MEANS "pods of a release whose migration never ran go on")
konductor_fault(NAME state_without_cas SOURCE core/model/primitive_status.cpp WORLD rounds BOUND 200
  FINDS "it opens when|it counts|no longer|a round that opened did not|it goes to round|it fails|deadline|has another answer|at one stroke"
  MEANS "two operators decide the same round, each in its own way")
konductor_fault(NAME replacement_overtakes SOURCE operator/policies/replacement.cpp WORLD replacements BOUND 60
  FINDS "it opens when" MEANS "a worker counts twice if its replacement arrives before the old pod is seen to end")
konductor_fault(NAME former_uid_counts SOURCE core/model/primitive.cpp WORLD rounds BOUND 200
  FINDS ${early} MEANS "a barrier that was created again opens by those who came to the one before")

# Several needs.
konductor_fault(NAME job_starts_with_a_waiting_claim SOURCE jobs/claims/claim_step.cpp WORLD needs BOUND 200
  FINDS "exceeds the limit|started without using" MEANS "a Job starts before it has all its grants")
konductor_fault(NAME job_keeps_what_it_has SOURCE jobs/claims/claim_step.cpp WORLD needs BOUND 400
  FINDS "could run, and does not" MEANS "a Job keeps a grant out of order, and deadlocks with a command")
konductor_fault(NAME throttled_job_keeps_permits SOURCE jobs/claims/claim_step.cpp WORLD needs BOUND 200
  FINDS "while it waits long for" MEANS "the Pods of a customer whose rate is used up hold all permits, and nothing runs")
konductor_fault(NAME pod_frees_before_ready SOURCE jobs/controller/running_pod.cpp WORLD needs BOUND 400
  FINDS "exceeds the limit" MEANS "more Pods start at a time than the Semaphore allows")
konductor_fault(NAME refused_frees_unmarked SOURCE jobs/controller/start_check.cpp WORLD needs BOUND 200
  FINDS "without a mark|exceeds the limit" MEANS "a second leader starts a Pod whose permit was given back")
konductor_fault(NAME refused_asks_again SOURCE jobs/controller/start_check.cpp WORLD needs BOUND 400
  FINDS "while its start is refused" MEANS "a Pod that admission never starts takes a day's rate")
konductor_fault(NAME confirmed_one_by_one SOURCE core/model/reservation.cpp WORLD needs BOUND 200
  FINDS "without a start" MEANS "a call uses up one rate while it waits for another")
konductor_fault(NAME command_reserves_nothing SOURCE kondctl/protocol/hold/multi_claim_machine.cpp WORLD needs BOUND 200
  FINDS "without a start|exceeds the limit" MEANS "a command starts with the grant of a rate that it got long before")
konductor_fault(NAME command_never_announced SOURCE kondctl/protocol/hold/multi_claim_machine.cpp WORLD needs BOUND 400
  FINDS "after the newer|displaced by" MEANS "an old release continues while the hotfix waits for another lock")
konductor_fault(NAME loss_during_wait_ignored SOURCE kondctl/protocol/hold/multi_claim_machine.cpp WORLD needs BOUND 400
  FINDS "after the newer|displaced by|exceeds the limit" MEANS "a command starts under a claim that it lost while it waited")
konductor_fault(NAME job_is_as_old_as_its_claim SOURCE jobs/claims/work_order.cpp WORLD needs BOUND 200
  FINDS "after the newer|displaced by" MEANS "an old release is deployed after the hotfix")
konductor_fault(NAME throttled_key_blocks_all SOURCE plugins/ratelimit/decide.cpp WORLD needs BOUND 200
  FINDS "has room for it" MEANS "a customer that has used up its rate delays all others")
konductor_fault(NAME parked_after_release SOURCE core/decision/claim_index.cpp WORLD needs BOUND 200
  FINDS "has room for it|could run, and does not" MEANS "a claim goes on waiting after the holder of its key has left")

# Windows.
konductor_fault(NAME closed_window_grants SOURCE plugins/window/decide.cpp WORLD windows BOUND 20
  FINDS "comes while it is closed" MEANS "a deployment starts during the freeze")
konductor_fault(NAME locks_held_while_closed SOURCE jobs/claims/claim_step.cpp WORLD windows BOUND 20
  FINDS "has a claim on" MEANS "a Job that waits for the night holds its Lease during the day")

# Of Jobs that hold a permit, and whose Pods do not start.
konductor_fault(NAME freed_at_pending_deadline SOURCE jobs/controller/workload_machine.cpp WORLD pending BOUND 20
  FINDS "exceeds the limit" MEANS "the next Job starts while the Pod of a Job that has timed out still terminates")
konductor_fault(NAME failed_without_list SOURCE jobs/controller/pending_check.cpp WORLD pending BOUND 20
  FINDS "a container had started" MEANS "the pending timeout fails a Job whose init container is at work")
