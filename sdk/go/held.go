package konductor

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"konductor.io/sdk/go/internal/clock"
)

const (
	longestRelease  = 10 * time.Second // how long Release tries at most
	shortestRelease = 2 * time.Second  // and at least, although the claim is about to expire
	timeToNotice    = time.Second      // for work whose claim was lost without notice
)

// Held is a granted claim. It is renewed until it is released or lost.
type Held struct {
	claim     *claim
	token     int64
	given     string
	ttl       time.Duration
	stopGrace time.Duration

	work        context.Context
	stopWork    context.CancelCauseFunc
	stopKeeping context.CancelFunc // ends the renewals and the watch
	release     func() (lost, left error)
	released    chan struct{} // closed when the release begins

	mu      sync.Mutex
	term    term
	problem error  // why the last renewal failed
	ended   error  // ErrLost or ErrReleased; final
	outcome string // of the work, for the release
}

func newHeld(work context.Context, c *claim, granted *state, since clock.Instant, stopGrace time.Duration) *Held {
	h := &Held{claim: c, token: granted.Status.Token, given: granted.Status.Given, ttl: granted.Status.TTL.Duration, stopGrace: stopGrace, outcome: outcomeUnknown}
	h.term = termFrom(since, h.ttl, stopGrace)
	h.work, h.stopWork = context.WithCancelCause(work)
	h.release, h.released = sync.OnceValues(h.releaseNow), make(chan struct{})
	return h
}

// Token returns the fencing token. It is larger than that of all earlier grants of the object.
// Pass it to what you protect, which must refuse a token that is smaller than the largest one it has seen.
func (h *Held) Token() int64 { return h.token }

// Item returns the item of a Pool, or the value that a third party's kind has given. Commas separate several items.
func (h *Held) Item() string { return h.given }

// Items returns the items of a Pool.
func (h *Held) Items() []string { return itemsOf(h.given) }

func itemsOf(given string) []string {
	if given == "" {
		return nil
	}
	return strings.Split(given, ",")
}

// Claim returns the namespace and name of the claim, such as a Permit.
func (h *Held) Claim() types.NamespacedName {
	return types.NamespacedName{Namespace: h.claim.target.claimNamespace, Name: h.claim.name}
}

// Context returns the context for the work. It ends when the claim is lost or released, with the error of
// [Held.Check] as its cause.
func (h *Held) Context() context.Context { return h.work }

// Check returns nil if the work may go on. Otherwise its error matches [ErrLost] or [ErrReleased], and is final.
//
// Check sends no request, but reads the clock. So the first call after a freeze of the process or the machine
// reports the loss, while the context may need a moment.
func (h *Held) Check() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.checkLocked()
}

// Deadline returns when the work must have ended. Each renewal moves it. After a loss it says how much time is left
// to clean up; it is in the past if another holder may have started.
func (h *Held) Deadline() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return time.Now().Add(h.term.deadline.Sub(clock.Now()))
}

// Release gives the place to the next holder. Call it when the work has ended, also after a loss.
// It takes no context, because the work's may have ended, and tries for at most ten seconds.
// If hundreds of claims are released at once, it first waits for its turn.
//
// The error matches [ErrLost] if the claim was lost before. Later calls return the same.
func (h *Held) Release() error {
	return errors.Join(h.release())
}

// run calls work, and releases the claim however that ends.
func (h *Held) run(work func(context.Context, *Held) error) (err error) {
	workErr := errPanicked
	defer func() {
		h.mu.Lock()
		h.outcome = outcomeOf(h.work, workErr)
		h.mu.Unlock()
		lost, left := h.release()
		if left != nil { // the caller must not take work that is done for failed
			klog.FromContext(h.work).Error(left, "The release failed")
		}
		err = withLoss(err, lost)
	}()
	workErr = work(h.work, h)
	return workErr
}

// withLoss combines the error of the work with the loss of its claim. Each may be nil.
func withLoss(err, lost error) error {
	switch {
	case lost == nil || errors.Is(err, lost):
		return err
	case err == nil || err == context.Canceled: // callers take that for a shutdown
		return lost
	}
	return fmt.Errorf("%w; the work returned: %w", lost, err)
}

func (h *Held) releaseNow() (lost, left error) {
	close(h.released)
	h.mu.Lock()
	lost = h.checkLocked()
	isReported := errors.Is(lost, ErrReleased)
	h.endLocked(ErrReleased)
	timeout := min(max(h.term.deadline.Sub(clock.Now()), shortestRelease), longestRelease)
	outcome := h.outcome
	h.mu.Unlock()

	if lost != nil {
		outcome = outcomeUnknown
	}
	wasGone, err := h.claim.release(h.work, outcome, timeout)
	if isReported { // report has ended the claim, and has said what came of that
		lost = nil
	} else if lost == nil && wasGone {
		lost = fmt.Errorf("%s: %w: %w", h.claim.target, ErrLost, errDeleted)
	}
	if err != nil {
		left = fmt.Errorf("%s: %w", h.claim.target, err)
	}
	return lost, left
}

// keep starts the goroutines that keep the claim until ctx ends. They are three, so that no request delays a loss.
func (h *Held) keep(ctx context.Context, stop context.CancelFunc, f *feed, since clock.Instant) {
	h.stopKeeping = stop
	go h.claim.keepRenewing(ctx, since, h.ttl, h.onRenewal)
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case u := <-f.updates:
				h.onChange(u)
			}
		}
	}()
	go func() {
		for h.Check() == nil {
			h.mu.Lock()
			stopAt := h.term.stopAt
			h.mu.Unlock()
			clock.SleepUntil(ctx, stopAt)
		}
		h.reportOverrun()
	}()
}

// reportOverrun logs work that outlasts its lost claim. Nothing can stop it.
func (h *Held) reportOverrun() {
	select {
	case <-h.released:
	case <-time.After(max(time.Until(h.Deadline()), timeToNotice)):
		klog.FromContext(h.work).Error(h.Check(), "The work has not ended by its deadline, and another holder may have started", "claim", h.claim.name)
	}
}

func (h *Held) onRenewal(u update) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.checkLocked() != nil {
		return
	}
	if h.problem = u.err; u.err != nil {
		return
	}
	if loss := lossShownBy(u.state, h.claim.uid, h.token); loss != nil {
		h.loseLocked(loss)
	} else if u.state.Status.Phase == phaseGranted {
		h.term = termFrom(u.renewed, h.ttl, h.stopGrace)
	}
}

func (h *Held) onChange(u update) {
	// Without a watch, renewals show the same later. And a watch may still show the time before the grant.
	if u.err != nil || u.state.is(h.claim.uid) && u.state.Status.Token == 0 && !hasEnded(u.state.Status.Phase) {
		return
	}
	if loss := lossShownBy(u.state, h.claim.uid, h.token); loss != nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.loseLocked(loss)
	}
}

func (h *Held) checkLocked() error {
	if h.ended == nil && clock.Now() >= h.term.stopAt {
		why := because(ErrLost, "it was not renewed in time for its TTL of %v", h.ttl)
		if h.problem != nil {
			why = because(why, "%v", h.problem)
		}
		h.endLocked(why)
	}
	return h.ended
}

func (h *Held) loseLocked(l *loss) {
	if h.ended == nil { // afterwards the release may be reading the field
		h.claim.takesOutcome = false
	}
	h.term.deadline = min(h.term.deadline, clock.Now().Add(l.grace))
	h.endLocked(fmt.Errorf("%w: %w", ErrLost, l.why))
}

func (h *Held) endLocked(why error) {
	if h.ended == nil {
		h.ended = fmt.Errorf("%s: %w", h.claim.target, why)
		h.stopWork(h.ended)
		h.stopKeeping()
	}
}

type loss struct {
	why   error
	grace time.Duration // how long the work may go on, within its term
}

// lossShownBy returns what a state means for the holder of a grant, or nil if the claim is still held.
func lossShownBy(s *state, uid types.UID, token int64) *loss {
	if !s.is(uid) {
		return &loss{why: errDeleted}
	}
	switch phase, why := s.Status.Phase, s.condition("Granted"); {
	case hasEnded(phase):
		return &loss{why: fmt.Errorf("it is %s: %v", phase, why)}
	case s.Status.Token != token || phase == phasePending:
		return &loss{why: errors.New("it no longer shows this grant")}
	case phase == phaseRevoking:
		return &loss{why: because(ErrRevoked, "%v", why), grace: s.Status.Grace.Duration}
	}
	return nil
}
