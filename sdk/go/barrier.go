package konductor

import (
	"context"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
)

// A Barrier opens when enough participants have arrived.
type Barrier struct {
	client *Client
	name   string
	round  *int64
}

// Barrier returns the Barrier with this name. It sends no request, and creates no object.
func (c *Client) Barrier(name string) Barrier {
	return Barrier{client: c, name: name}
}

// Round returns one round of a Barrier, counted from 1. A reusable Barrier needs a round, and others refuse it.
func (b Barrier) Round(round int) Barrier {
	n := int64(round)
	b.round = &n
	return b
}

// Wait waits until the Barrier is open, without arriving. The rules are those of [Gate.Wait].
func (b Barrier) Wait(ctx context.Context) error {
	return b.client.wait(ctx, barrierKind, b.name, b.judge)
}

// Arrive counts the participant, and does not wait for the others. A participant counts once, however often it
// arrives. So use a name that a retry has too, such as the index of a Job.
// If an open Barrier has had all its participants, one more passes too, and a warning is logged.
//
// Arrive waits 30 seconds for a Barrier that does not exist yet, and then returns [ErrNotFound].
// It returns [ErrRefused] for a missing or unexpected round. If the client may not read the Barrier, only the operator
// can tell that, so Arrive waits two seconds for a denial.
func (b Barrier) Arrive(ctx context.Context, participant string) error {
	return b.arrive(ctx, participant, false)
}

// ArriveAndWait arrives, and then waits as [Barrier.Wait] does. The participant stays counted if ctx ends.
// It needs no right in the namespace of the Barrier.
//
//	err := client.Barrier("steps").Round(2).ArriveAndWait(ctx, "worker-7")
func (b Barrier) ArriveAndWait(ctx context.Context, participant string) error {
	return b.arrive(ctx, participant, true)
}

func (b Barrier) arrive(ctx context.Context, participant string, wait bool) error {
	participant, err := identityText("participant", participant)
	if err != nil {
		return fmt.Errorf("%s %s: %w", barrierKind.singular(), b.name, err)
	}
	fields := map[string]any{"participant": participant}
	if b.round != nil {
		fields["round"] = *b.round
	}
	ctx = withTurn(ctx, turn{"arrive", b.name})
	return b.client.with(ctx, barrierKind, b.name, func(ctx context.Context, t target) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		if t.isElsewhere() {
			return b.arriveElsewhere(ctx, t.newClaim(), fields, wait)
		}
		return b.arriveHere(ctx, t, fields, wait)
	})
}

// arriveHere follows the Barrier, which owns the Arrival.
func (b Barrier) arriveHere(ctx context.Context, t target, fields map[string]any, wait bool) error {
	f := t.primitive().follow(ctx, nil)
	s, err := f.until(ctx, func(u update, waited time.Duration) verdict {
		v := judgeExistence(u.state)
		v.isOver = v.isOver || !wait && waited >= absencePatience
		return v
	})
	if err != nil {
		return err
	}
	if v := b.judge(s); v.isOver && (v.err != nil || s.Status.Phase == phaseFailed) {
		return v.err // nothing is counted any more; a round that has opened before stays open
	}
	owner := metav1.OwnerReference{APIVersion: t.kind.groupVersion().String(), Kind: t.kind.Name, Name: t.name, UID: s.Metadata.UID}
	if b.round == nil && s.Status.Phase == phaseOpen {
		return arriveLate(ctx, t.newClaim(), fields, owner)
	}
	if _, err := t.newClaim().create(ctx, fields, []metav1.OwnerReference{owner}); err != nil || !wait {
		return err
	}
	return f.untilOpen(ctx, owner.UID, b.judge)
}

// arriveLate arrives at an open Barrier, and gives the operator a moment to say that this is a second run.
func arriveLate(ctx context.Context, c *claim, fields map[string]any, owner metav1.OwnerReference) error {
	c.annotations = map[string]string{"sync.konductor.io/late": "true"}
	s, err := c.create(ctx, fields, []metav1.OwnerReference{owner})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, denialPatience)
	defer cancel()
	s, _ = c.follow(ctx, s).until(ctx, func(u update, _ time.Duration) verdict {
		if u.state.is(c.uid) && u.state.condition("Served").Status == "" {
			return waiting(errNoOperator)
		}
		return over(nil)
	})
	warnIfSurplus(ctx, s)
	return nil
}

func warnIfSurplus(ctx context.Context, arrival *state) {
	if !arrival.exists() {
		return
	}
	if why := arrival.condition("Participant"); why.Reason == "Surplus" {
		klog.FromContext(ctx).Info("Warning: the Barrier has opened for other participants", "reason", why.Message)
	}
}

// arriveElsewhere follows the Arrival, on which the operator repeats what the Barrier has decided.
func (b Barrier) arriveElsewhere(ctx context.Context, c *claim, fields map[string]any, wait bool) error {
	s, err := c.create(ctx, fields, nil)
	if err != nil {
		return err
	}
	f := c.follow(ctx, s)
	s, err = f.until(ctx, func(u update, waited time.Duration) verdict {
		v := judgeArrival(u.state, c.uid, wait)
		if !v.isOver && !wait && waited >= absencePatience+patience { // the operator refuses only after absencePatience
			return over(fmt.Errorf("%w: %w", ErrNoAnswer, v.err))
		}
		return v
	})
	warnIfSurplus(ctx, s)
	if err != nil || s.condition("Served").Status == "True" || b.round != nil && *b.round == 1 { // no Barrier denies round 1
		return err
	}
	return b.awaitDenial(ctx, c, f)
}

// denialPatience is many times what an operator takes between binding an Arrival and denying it.
const denialPatience = 2 * time.Second

// awaitDenial returns nil if the Barrier accepts the round of an Arrival that is bound to it. The operator binds an
// Arrival before it looks at the round, and then writes on it only to deny it, or when the Barrier has decided.
func (b Barrier) awaitDenial(ctx context.Context, c *claim, f *feed) error {
	attempt, cancel := context.WithTimeout(ctx, denialPatience)
	barrier, _ := c.target.primitive().get(attempt)
	cancel()
	if barrier.exists() {
		if v := b.judge(barrier); errors.Is(v.err, ErrRefused) {
			return v.err
		}
		return nil
	}
	quiet, cancel := context.WithTimeout(ctx, denialPatience)
	defer cancel()
	_, err := f.until(quiet, func(u update, _ time.Duration) verdict { return judgeArrival(u.state, c.uid, true) })
	if ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	// The watch may lag.
	var s *state
	if err := retry(ctx, func(ctx context.Context) (err error) { s, err = c.get(ctx); return err }); err != nil {
		return err
	}
	return judgeArrival(s, c.uid, false).err
}

func (b Barrier) judge(s *state) verdict {
	switch {
	case b.round == nil && s.Spec.Reusable:
		return over(denial{class: ErrRefused, why: condition{Reason: "RoundMissing"}})
	case b.round == nil:
		return judgePhase(s, s.Status.Phase == phaseOpen)
	case !s.Spec.Reusable:
		return over(denial{class: ErrRefused, why: condition{Reason: "NotReusable"}})
	case *b.round < 1:
		return over(because(ErrRefused, "there is no round %d: the first is 1", *b.round))
	}
	return judgePhase(s, s.Status.OpenedRound >= *b.round)
}

// judgeArrival says what a state means for an Arrival at a Barrier of another namespace.
func judgeArrival(s *state, uid types.UID, wait bool) verdict {
	if !s.is(uid) {
		return over(because(ErrNotFound, "the Arrival was deleted, directly or with its Barrier"))
	}
	switch why, served := s.condition("Granted"), s.condition("Served"); {
	case s.Status.Phase == phaseDenied && why.Reason == "NotAvailable":
		return over(because(ErrNotFound, "%v", why))
	case s.Status.Phase == phaseDenied:
		return over(denial{class: ErrRefused, why: why})
	case s.Status.PrimitiveUID == "":
		return waiting(errors.New("no operator has counted the Arrival: is konductor running, and does the Barrier allow this namespace?"))
	case served.Status == "False":
		return over(because(ErrFailed, "%v", served))
	case served.Status == "True" || !wait:
		return over(nil)
	}
	return waiting(errors.New("it is not open yet"))
}
