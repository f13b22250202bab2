package konductor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"konductor.io/sdk/go/internal/clock"
)

// These end a claim, but not the request.
var (
	errExpired      = errors.New("the waiting claim was not renewed within its TTL")
	errRevokedEarly = errors.New("the grant was revoked before the work began")
)

// errDoneAlready ends a request whose work has succeeded before.
var errDoneAlready = errors.New("the work has succeeded already; if the holders of this kind report, set HoldersReport in its Kind")

// A grant is a claim that the operator has just granted.
type grant struct {
	claim *claim
	state *state
	since clock.Instant // the operator counts the TTL from a later moment

	feed         *feed
	watching     context.Context // of the feed
	stopWatching context.CancelFunc
}

// do waits for a grant, calls work, and releases the grant.
func (r *request) do(ctx context.Context, work func(context.Context, *Held) error) error {
	held, err := r.acquireToRun(ctx)
	switch {
	case r.kind.HoldersReport && errors.Is(err, errDoneAlready):
		return nil
	case err != nil:
		return err
	case r.kind.HoldersReport:
		return held.runAndReport(work)
	}
	return held.run(work)
}

// acquireToRun returns a granted claim for Held.run, which knows how the work ends.
func (r *request) acquireToRun(ctx context.Context) (*Held, error) {
	if !r.kind.HoldersReport {
		r.annotations[reportsOutcomeAnnotation] = "true"
	}
	return r.acquireFor(ctx, ctx)
}

// acquire returns a granted claim whose context outlasts ctx.
func (r *request) acquire(ctx context.Context) (*Held, error) {
	return r.acquireFor(ctx, context.WithoutCancel(ctx))
}

// acquireFor returns a granted claim whose context is derived from work.
func (r *request) acquireFor(ctx, work context.Context) (held *Held, err error) {
	err = r.ask(ctx, func(ctx context.Context, g grant) error {
		s, since, err := r.confirm(ctx, g.claim, g.state, g.since)
		if err != nil {
			return err
		}
		if ttl := s.Status.TTL.Duration; ttl < r.ttl {
			klog.FromContext(ctx).Info("The TTL is shorter than WithTTL asks for: the object's spec.ttl is the limit", "ttl", ttl)
		}
		held = newHeld(withTurn(work, r.turn()), g.claim, s, since, r.stopGrace)
		held.keep(g.watching, g.stopWatching, g.feed, since)
		return nil
	})
	return held, err
}

// ask makes one claim after the other, until accept has taken a grant or the request has failed.
// If accept returns nil, it must see to it that the watch stops.
func (r *request) ask(ctx context.Context, accept func(context.Context, grant) error) error {
	if r.invalid != nil {
		return r.named(r.invalid)
	}
	ctx, cancel := r.limit(withTurn(ctx, r.turn()))
	defer cancel()
	return r.client.with(ctx, r.kind, r.name, func(ctx context.Context, t target) error {
		for assumed := assumedTTL; ; {
			c := t.newClaim()
			c.origin, c.annotations = t.origin(), r.annotations
			err := r.try(ctx, c, assumed, accept)
			if err == nil {
				return nil
			}
			c.takesOutcome = c.takesOutcome && !errors.Is(err, errRevokedEarly)
			_, left := c.release(ctx, outcomeUnknown, withdrawalTimeout)
			if errors.Is(err, errExpired) {
				assumed = max(assumed/4, shortestTTL)
			} else if !errors.Is(err, errRevokedEarly) && !errors.Is(err, errVoid) && !errors.Is(err, errChanged) && !c.sweepAfterDenial(ctx, err) {
				return errors.Join(r.explainDenial(ctx, t, err), left)
			}
			klog.FromContext(ctx).Info("Asking again", "reason", errors.Join(err, left).Error())
		}
	})
}

// try creates a claim and waits for its grant. If nobody is ahead, that takes one write and one watch.
func (r *request) try(ctx context.Context, c *claim, assumed time.Duration, accept func(context.Context, grant) error) error {
	var owners []metav1.OwnerReference
	who := c.target.who
	if who.podUID != "" {
		owners = append(owners, metav1.OwnerReference{APIVersion: "v1", Kind: "Pod", Name: who.podName, UID: types.UID(who.podUID)})
	}
	c.promises.Store(who.podUID == "" && r.wait && !r.kind.isConsumed())
	s, err := c.create(ctx, r.fields, owners)
	if err != nil {
		return err
	}

	// The watch goes on while the claim is held.
	g := grant{claim: c, since: c.sent}
	g.watching, g.stopWatching = context.WithCancel(context.WithoutCancel(ctx))
	g.feed = c.follow(g.watching, s)

	inLine, leaveLine := context.WithCancel(ctx)
	if who.podUID == "" { // the waiting claim of a Pod does not expire
		go r.keepPlace(inLine, c, g.feed, c.sent, assumed)
	}
	wasFound := false
	var reason *waitReason
	g.state, err = g.feed.until(ctx, func(u update, waited time.Duration) verdict {
		g.since = max(g.since, u.renewed)
		if r.wait && r.kind.isConsumed() && u.state == nil && !u.isDeletion {
			return over(errVoid) // the operator deletes the claim soon after its grant
		}
		v := judgeClaim(u.state, c.uid, r.wait)
		// A claim keeps its place if its primitive is deleted later.
		isMissing := errors.Is(v.err, ErrNotFound)
		wasFound = wasFound || !isMissing && v.err != errNoOperator
		v.isOver = v.isOver || isMissing && !wasFound && waited >= absencePatience
		if !v.isOver && r.onWaiting != nil {
			r.onWaiting(v.err, u.state.condition("Granted").Reason)
		}
		if !v.isOver && !isMissing && v.err != errNoOperator {
			c.sweepWhileWaiting(ctx, u.state)
			if why := u.state.condition("Granted"); reason == nil || reason.why != why {
				reason = r.explainWait(inLine, c.target, why)
			}
			v.err = reason
		}
		return v
	})
	leaveLine()
	c.promises.Store(false)
	if err == nil && c.sweepTimer != nil { // after a short timeout the sweep still helps the next call
		c.sweepTimer.Stop()
	}
	if err == nil {
		c.takesOutcome = g.state.Status.TakesOutcome
		err = accept(ctx, g)
	}
	if err != nil {
		g.stopWatching()
	}
	return err
}

// keepPlace renews a waiting claim. Such a claim does not show its TTL, so this reads the primitive, but only if the
// grant takes a while.
func (r *request) keepPlace(ctx context.Context, c *claim, f *feed, since clock.Instant, ttl time.Duration) {
	if !clock.SleepUntil(ctx, since.Add(shortestTTL/4)) {
		return
	}
	if !c.target.isElsewhere() {
		ttl = cmp.Or(c.target.readTTL(ctx, renewalTimeout(cmp.Or(r.ttl, ttl))), ttl)
	}
	c.keepRenewing(ctx, since, min(cmp.Or(r.ttl, ttl), ttl), func(u update) { f.send(ctx, u) })
}

// readTTL returns the TTL of the primitive, or 0 if it cannot be read.
func (t target) readTTL(ctx context.Context, timeout time.Duration) time.Duration {
	primitive := t.readShared(ctx, timeout)
	if primitive == nil {
		return 0
	}
	ttl, _ := time.ParseDuration(at[string](primitive, "spec.ttl"))
	return cmp.Or(ttl, defaultTTL)
}

const sharedReadAge = time.Second

// readShared returns the primitive, or nil if it cannot be read. Claims that ask within sharedReadAge share one request.
func (t target) readShared(ctx context.Context, timeout time.Duration) fields {
	return t.primitive().readShared(ctx, timeout)
}

// readShared returns the object, or nil if it cannot be read. Calls within sharedReadAge share one request.
func (o object) readShared(ctx context.Context, timeout time.Duration) fields {
	type id struct {
		scope scope
		name  string
	}
	reads, key := &o.api.client.reads, id{o.api.scope, o.name}
	read, _ := reads.LoadOrStore(key, sync.OnceValue(func() fields {
		defer time.AfterFunc(sharedReadAge, func() { reads.Delete(key) })
		return o.readOnce(context.WithoutCancel(ctx), timeout)
	}))
	return read.(func() fields)()
}

// readOnce returns the object, or nil if one request cannot read it.
func (o object) readOnce(ctx context.Context, timeout time.Duration) fields {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if found, err := o.api.get(ctx, o.name); err == nil {
		return found.Object
	}
	return nil
}

// confirm makes sure that at least half of the TTL of a granted claim is left, and that a late grant is confirmed. It
// renews the claim if necessary.
func (r *request) confirm(ctx context.Context, c *claim, s *state, since clock.Instant) (*state, clock.Instant, error) {
	ttl := s.Status.TTL.Duration
	if ctx.Err() != nil {
		return nil, 0, interrupted(ctx, nil)
	}
	if clock.Now().Sub(since) <= ttl/3 && !s.needsConfirmation() {
		return s, since, nil
	}
	for range 2 {
		var u update
		if err := retry(ctx, func(ctx context.Context) error { u = c.renew(ctx); return u.err }); err != nil {
			return nil, 0, err
		}
		if v := judgeClaim(u.state, c.uid, r.wait); v.err != nil {
			return nil, 0, v.err
		}
		if clock.Now().Sub(u.renewed) <= ttl/2 {
			return u.state, u.renewed, nil
		}
	}
	return nil, 0, because(ErrNoAnswer, "the API server is too slow for a TTL of %v: use a longer one", ttl)
}

// judgeClaim says what a state means for a claim that is not held yet. Only a grant has no error.
func judgeClaim(s *state, uid types.UID, wait bool) verdict {
	if !s.is(uid) {
		return over(fmt.Errorf("%w: %w", ErrRefused, errDeleted))
	}
	why := s.condition("Granted")
	isMissing := strings.HasSuffix(why.Reason, "NotFound") || why.Reason == "NotAvailable"
	switch phase := s.Status.Phase; {
	case phase == phaseGranted:
		return over(nil)
	case isMissing:
		return verdict{isOver: phase == phaseDenied, err: because(ErrNotFound, "%v", why)}
	case phase == phaseDenied && why.Reason == "Unavailable":
		return over(denial{class: ErrBusy, why: why, retryAfterSeconds: s.Status.RetryAfterSeconds})
	case phase == phaseDenied && why.Reason == "DoneAlready":
		return over(errDoneAlready)
	case why.Reason == "ExceedsLimit":
		return over(fmt.Errorf("%w; ask for less, or raise the limit", denial{class: ErrRefused, why: why}))
	case phase == phaseDenied:
		return over(denial{class: ErrRefused, why: why})
	case phase == phaseExpired && why.Reason == "TTLExpired" && wait:
		return over(errExpired)
	case phase == phaseRevoking && why.Reason != "Superseded" && wait:
		return over(errRevokedEarly)
	case phase == phaseRevoking || hasEnded(phase):
		return over(because(ErrRefused, "the claim is %s: %v", phase, why))
	case phase == "" && why.Type == "":
		return waiting(errNoOperator)
	}
	return waiting(errors.New(why.String()))
}

// A claim has this reason far back in a line, but also for a moment on a free primitive.
const reasonQueued = "Queued"

func hasEnded(phase string) bool {
	return phase == phaseDenied || phase == phaseExpired || phase == phaseRevoked || phase == phaseFinished
}
