package konductor

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"konductor.io/sdk/go/internal/clock"
)

var errDrawUnderWay = errors.New("the request for its units has no answer yet")

// A lineID tells which calls can share their batches.
type lineID struct{ name, key, fields string }

// A rateLine serves the callers of one RateLimit in the order in which they come.
// While any of them waits, a goroutine draws one batch after the other.
type rateLine struct {
	rate primitive

	mu      sync.Mutex // for all below, and for the fields of draw
	stock   stock
	tickets []*ticket   // the callers that have no answer yet
	draw    *draw       // nil if no goroutine draws
	idle    *time.Timer // makes the client forget the line, because a program may use ever new keys
}

// A ticket is a caller that waits.
type ticket struct {
	ctx    context.Context // has the logger
	n      int
	wait   bool
	answer chan ticketAnswer // has room for one
}

type ticketAnswer struct {
	expires clock.Instant // of the units
	err     error
}

// A draw is the request for one batch.
type draw struct {
	size     int
	first    *ticket // of the line, when the request began
	ctx      context.Context
	withdraw context.CancelFunc
	ended    chan struct{}

	why         error         // it has no grant yet
	inLineSince clock.Instant // 0 until the operator makes it wait
	isOverdue   bool
}

func (c *Client) rateLine(id lineID, rate primitive) *rateLine {
	if line, found := c.rateLines.Load(id); found {
		return line.(*rateLine)
	}
	// Each caller has its own timeout, so a draw has none.
	fresh := &rateLine{rate: rate.withOption(WithWaitTimeout(0))}
	fresh.idle = time.AfterFunc(ceilingLifetime, func() { c.rateLines.CompareAndDelete(id, fresh) })
	line, _ := c.rateLines.LoadOrStore(id, fresh)
	return line.(*rateLine)
}

// takeNow takes n units if the stock has them, and nobody waits.
func (l *rateLine) takeNow(n int) (ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.tickets) == 0 {
		_, ok = l.stock.take(n, clock.Now())
	}
	return ok
}

// take waits in line for n units.
func (l *rateLine) take(ctx context.Context, n int, wait bool) error {
	t := &ticket{ctx, n, wait, make(chan ticketAnswer, 1)}
	for isAgain := false; ; isAgain = true {
		l.join(t, isAgain)
		select {
		case <-ctx.Done():
			return l.rate.named(interrupted(ctx, l.leave(t)))
		case a := <-t.answer:
			if a.err != nil || clock.Now() < a.expires { // the process may have been frozen since the answer
				return a.err
			}
		}
	}
}

// join adds a ticket. One that woke up too late for its units keeps its turn.
func (l *rateLine) join(t *ticket, isAgain bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if isAgain {
		l.tickets = slices.Insert(l.tickets, 0, t)
		l.stock.forgetDemand()
	} else {
		if len(l.tickets) == 0 {
			l.stock.noteFirstCaller(clock.Now())
		}
		l.tickets = append(l.tickets, t)
	}
	if l.draw == nil {
		if d := l.nextDrawLocked(); d != nil {
			go l.drawForAll(d)
		}
		return
	}
	l.serveLocked()
	if !t.wait {
		l.turnAwayLocked()
	}
}

// leave removes a ticket, and returns what it was waiting for. The last caller waits until the claim is withdrawn,
// because the program may end next.
func (l *rateLine) leave(t *ticket) (why error) {
	l.mu.Lock()
	l.tickets = slices.DeleteFunc(l.tickets, func(other *ticket) bool { return other == t })
	l.serveLocked()
	d, isLast := l.draw, len(l.tickets) == 0
	if d != nil {
		why = d.why
		l.withdrawIfUselessLocked()
	}
	l.mu.Unlock()
	if d != nil && isLast {
		<-d.ended
	}
	return why
}

func (l *rateLine) dropStock() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stock.batches = nil
	l.stock.forgetDemand()
}

func (l *rateLine) drawForAll(d *draw) {
	for d != nil {
		current := d
		r := l.rate.withUnits(d.size).request(d.first.wait)
		r.onWaiting = func(why error, inLine bool) { l.onWaiting(current, why, inLine) }
		granted, err := r.take(d.ctx)

		l.mu.Lock()
		l.concludeLocked(d, granted, err)
		d = l.nextDrawLocked()
		l.mu.Unlock()
		current.withdraw()
		close(current.ended)
	}
}

func (l *rateLine) onWaiting(d *draw, why error, inLine bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	d.why = why
	if !inLine || d.inLineSince != 0 {
		return
	}
	d.inLineSince = clock.Now()
	l.turnAwayLocked()
	time.AfterFunc(batchPatience, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if d.isOverdue = true; d == l.draw {
			l.withdrawIfUselessLocked()
		}
	})
}

// concludeLocked applies the result of a draw.
func (l *rateLine) concludeLocked(d *draw, granted clock.Instant, err error) {
	hasSpare := d.size > d.first.n
	switch {
	case err == nil && d.inLineSince == 0:
		l.stock.add(d.size, granted, 0)
	case err == nil:
		l.stock.add(d.size, granted, granted.Sub(d.inLineSince))
	case d.ctx.Err() != nil, hasSpare && errors.Is(err, ErrBusy):
		l.stock.forgetDemand()
	case hasSpare && exceedsLimit(err):
		l.stock.noteTooLarge(d.size, clock.Now())
	default: // these callers would get the same answer
		l.failLocked(err, func(t *ticket) bool { return t.wait == d.first.wait && t.n >= d.first.n })
	}
}

// nextDrawLocked serves whom it can, and returns the draw for the others, or nil.
func (l *rateLine) nextDrawLocked() *draw {
	l.serveLocked()
	if len(l.tickets) == 0 {
		l.draw = nil
		l.idle.Reset(ceilingLifetime)
		return nil
	}
	l.idle.Stop()
	first := l.tickets[0]
	l.draw = &draw{size: l.stock.batchSize(first.n, clock.Now()), first: first, why: errDrawUnderWay, ended: make(chan struct{})}
	l.draw.ctx, l.draw.withdraw = context.WithCancel(context.WithoutCancel(first.ctx))
	return l.draw
}

func (l *rateLine) serveLocked() {
	for len(l.tickets) > 0 {
		expires, ok := l.stock.take(l.tickets[0].n, clock.Now())
		if !ok {
			return
		}
		l.tickets[0].answer <- ticketAnswer{expires: expires}
		l.tickets[0], l.tickets = nil, l.tickets[1:]
	}
}

// turnAwayLocked answers the callers that do not wait, if the present draw has to.
func (l *rateLine) turnAwayLocked() {
	d := l.draw
	if d.inLineSince == 0 || !d.first.wait || d.ctx.Err() != nil {
		return
	}
	why := d.why
	if !errors.Is(why, ErrNotFound) {
		why = because(ErrBusy, "%v", why)
	}
	l.failLocked(l.rate.named(why), func(t *ticket) bool { return !t.wait })
}

func (l *rateLine) failLocked(err error, applies func(*ticket) bool) {
	l.tickets = slices.DeleteFunc(l.tickets, func(t *ticket) bool {
		if !applies(t) {
			return false
		}
		t.answer <- ticketAnswer{err: err}
		return true
	})
}

func (l *rateLine) withdrawIfUselessLocked() {
	if d := l.draw; len(l.tickets) == 0 || d.isOverdue && d.size != l.tickets[0].n {
		d.withdraw()
	}
}
