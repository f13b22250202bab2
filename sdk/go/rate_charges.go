package konductor

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// longestChargeDelay is how long a claim waits for the answer to the previous claim.
const longestChargeDelay = time.Second

// A chargeID tells which charges can share a claim.
type chargeID struct {
	line        lineID
	waitTimeout time.Duration
}

// chargeQueues lets charges share claims. While one claim is under way, later charges collect in the next claim.
type chargeQueues struct {
	mu     sync.Mutex                // for newest, and for units, callers and isClosed of each chargeClaim
	newest map[chargeID]*chargeClaim // only claims that have not ended
}

type chargeClaim struct {
	id       chargeID
	units    int
	callers  int  // that still wait
	isClosed bool // no more charges are added
	withdraw context.CancelCauseFunc

	ended     chan struct{}
	remainder int
	err       error
}

type chargeSender func(ctx context.Context, n int) (remainder int, err error)

// ownRemainder returns a charge's part of its claim's remainder. As with separate claims, the last units are not counted.
func ownRemainder(n, unitsBehind, remainder int) int { return min(max(remainder-unitsBehind, 0), n) }

// charge returns when the n units are counted, or when ctx ends.
func (q *chargeQueues) charge(ctx context.Context, id chargeID, n int, send chargeSender) (remainder int, err error) {
	c, unitsAhead := q.join(ctx, id, n, send)
	select {
	case <-c.ended:
	case <-ctx.Done():
		if !q.leave(c) {
			return 0, fmt.Errorf("%s %s: %w", rateLimitKind.singular(), id.line.name, interrupted(ctx, nil))
		}
		c.withdraw(context.Cause(ctx))
		<-c.ended // the program may exit next
	}
	return ownRemainder(n, c.units-unitsAhead-n, c.remainder), c.err
}

func (q *chargeQueues) join(ctx context.Context, id chargeID, n int, send chargeSender) (c *chargeClaim, unitsAhead int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	c = q.newest[id]
	if previous := c; c == nil || c.isClosed || n > largestCharge-c.units {
		if q.newest == nil {
			q.newest = map[chargeID]*chargeClaim{}
		}
		c = &chargeClaim{id: id, ended: make(chan struct{})}
		ctx, c.withdraw = context.WithCancelCause(context.WithoutCancel(ctx))
		q.newest[id] = c
		go q.sendAfter(ctx, previous, c, send)
	}
	unitsAhead = c.units
	c.units += n
	c.callers++
	return c, unitsAhead
}

// leave reports whether the caller was the last one. Its units stay in the claim, because they are spent.
func (q *chargeQueues) leave(c *chargeClaim) (wasLast bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	c.callers--
	c.isClosed = c.isClosed || c.callers == 0
	return c.callers == 0
}

// sendAfter sends c when previous, which may be nil, has ended or takes too long.
func (q *chargeQueues) sendAfter(ctx context.Context, previous, c *chargeClaim, send chargeSender) {
	defer c.withdraw(nil)
	if previous != nil {
		select {
		case <-previous.ended:
		case <-time.After(longestChargeDelay):
		}
	}
	q.mu.Lock()
	c.isClosed = true
	q.mu.Unlock()

	c.remainder, c.err = send(ctx, c.units)

	q.mu.Lock()
	if q.newest[c.id] == c {
		delete(q.newest, c.id)
	}
	q.mu.Unlock()
	close(c.ended)
}
