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
type lineID struct {
	name, key, fields string
	isForTries        bool // see delaysTries
}

// A rateLine serves the callers of one RateLimit in the order in which they come.
// While any of them waits, a goroutine draws one batch after the other.
type rateLine struct {
	rate primitive

	mu      sync.Mutex // for all below, and for the fields of draw
	stock   stock
	tickets []*ticket   // the callers that have no answer yet
	draw    *draw       // nil if no goroutine draws
	idle    *time.Timer // makes the client forget the line, because a program may use ever new keys
	due     *time.Timer // serves the first ticket from a schedule; nil until it is needed

	checked    int  // larger tickets need checkSizes; 0 until the operator has answered a draw
	isChecking bool // checkSizes runs, or will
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
	batchRequest
	asked    clock.Instant
	first    *ticket // of the line, when the request began
	isTry    bool    // it does not wait for the rate
	ctx      context.Context
	withdraw context.CancelFunc
	ended    chan struct{}

	why         error         // it has no grant yet
	inLineSince clock.Instant // 0 until the operator makes it wait
	isBlocked   bool          // the operator has found no units for it
	isOverdue   bool
}

func (d *draw) isInLine() bool { return d.isBlocked && !d.isTry && d.ctx.Err() == nil }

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

// delaysTries reports whether a caller that does not wait would get its answer only after callers that do.
// Such a caller uses a second line, and so asks the operator as another process would.
func (l *rateLine) delaysTries() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	d := l.draw
	if d == nil || d.isInLine() {
		return false
	}
	mayOutlastCallers := d.upTo > 0 && !d.isTry
	return mayOutlastCallers || slices.ContainsFunc(l.tickets, func(t *ticket) bool { return t.wait })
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
	l.checkSoonLocked(0, t)
}

// checkSoonLocked notes a size that is within the burst, and plans checkSizes if one of the tickets needs it.
func (l *rateLine) checkSoonLocked(fits int, tickets ...*ticket) {
	l.checked = max(l.checked, fits)
	if l.checked > 0 && !l.isChecking && slices.ContainsFunc(tickets, func(t *ticket) bool { return t.n > l.checked }) {
		l.isChecking = true
		time.AfterFunc(batchCycle, l.checkSizes) // most callers are served by then
	}
}

// checkSizes fails the callers that ask for more than the burst, long before their turn.
// A workload may not be allowed to read the burst, so a claim that does not wait asks for their units.
func (l *rateLine) checkSizes() {
	for largest := l.nextToCheck(); largest != nil; largest = l.nextToCheck() {
		granted, err := l.rate.withUnits(largest.n).request(false).take(context.WithoutCancel(largest.ctx))
		l.mu.Lock()
		if exceedsLimit(err) {
			l.failLocked(err, func(t *ticket) bool { return t.n >= largest.n })
		} else {
			l.checked = max(l.checked, largest.n)
		}
		if err == nil {
			l.stock.add(batchRequest{size: largest.n}, granted, 0)
		}
		l.serveLocked()
		l.withdrawIfUselessLocked()
		l.mu.Unlock()
	}
}

// nextToCheck leaves out the size of the first ticket, which the draw checks.
func (l *rateLine) nextToCheck() (largest *ticket) {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.checked
	for _, t := range l.tickets {
		if t.wait && 0 < n && n < t.n && t.n != l.tickets[0].n {
			largest, n = t, t.n
		}
	}
	l.isChecking = largest != nil
	return largest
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
		d.withdraw()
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
		r := l.rate.withUnits(d.size).request(!d.isTry)
		if d.upTo > 0 {
			r.fields["upTo"] = int64(d.upTo)
			time.AfterFunc(batchLifetime, l.onTimer)
		}
		r.onWaiting = func(why error, reason string) { l.onWaiting(current, why, reason) }
		granted, err := r.take(d.ctx)

		l.mu.Lock()
		l.concludeLocked(d, granted, err)
		d = l.nextDrawLocked()
		l.mu.Unlock()
		current.withdraw()
		close(current.ended)
	}
}

func (l *rateLine) onTimer() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.serveLocked()
	l.withdrawIfUselessLocked()
}

func (l *rateLine) onWaiting(d *draw, why error, reason string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	d.why = why
	d.isBlocked = reason != "" && reason != reasonQueued
	l.turnAwayLocked()
	if why == errNoOperator || d.isTry || d.inLineSince != 0 {
		return
	}
	d.inLineSince = clock.Now()
	l.checkSoonLocked(d.size, l.tickets...)
	time.AfterFunc(batchPatience, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if d.isOverdue = true; d == l.draw {
			l.withdrawIfUselessLocked()
		}
	})
}

// concludeLocked applies the result of a draw.
func (l *rateLine) concludeLocked(d *draw, granted receipt, err error) {
	if err == nil {
		l.checkSoonLocked(d.size, l.tickets...)
	}
	hasSpare := d.size > d.first.n
	switch {
	case err == nil && d.inLineSince == 0:
		l.stock.add(d.batchRequest, granted, 0)
	case err == nil:
		l.stock.add(d.batchRequest, granted, granted.seen.Sub(d.inLineSince))
	case d.ctx.Err() == nil && d.upTo > 0 && (errors.Is(err, ErrBusy) || errors.Is(err, ErrRefused)):
		l.stock.noteDeniedSchedule(errors.Is(err, ErrBusy), d.asked, clock.Now())
	case d.ctx.Err() == nil && hasSpare && exceedsLimit(err):
		l.stock.noteTooLarge(d.size, clock.Now())
	case d.ctx.Err() != nil, hasSpare && errors.Is(err, ErrBusy), d.isTry && d.first.wait:
		l.stock.forgetDemand()
	default: // these callers would get the same answer
		l.failLocked(err, func(t *ticket) bool { return t.wait == d.first.wait && t.n >= d.first.n })
	}
}

// nextDrawLocked serves whom it can, and returns the draw for the others, or nil.
func (l *rateLine) nextDrawLocked() *draw {
	l.serveLocked()
	if len(l.tickets) == 0 {
		l.draw, l.checked = nil, 0 // the burst may change
		l.idle.Reset(ceilingLifetime)
		return nil
	}
	l.idle.Stop()
	first, waiting := l.tickets[0], make([]int, len(l.tickets))
	for i, t := range l.tickets {
		waiting[i] = t.n
	}
	now := clock.Now()
	r := l.stock.nextRequest(waiting, now)
	if !first.wait {
		r.mayWait, r.upTo = false, 0
	}
	l.draw = &draw{batchRequest: r, asked: now, first: first, isTry: !r.mayWait, why: errDrawUnderWay, ended: make(chan struct{})}
	l.draw.ctx, l.draw.withdraw = context.WithCancel(context.WithoutCancel(first.ctx))
	return l.draw
}

func (l *rateLine) serveLocked() {
	for len(l.tickets) > 0 {
		now := clock.Now()
		expires, ok := l.stock.take(l.tickets[0].n, now)
		if !ok {
			l.serveWhenDueLocked(now)
			return
		}
		l.tickets[0].answer <- ticketAnswer{expires: expires}
		l.tickets[0], l.tickets = nil, l.tickets[1:]
	}
}

func (l *rateLine) serveWhenDueLocked(now clock.Instant) {
	switch wait, ok := l.stock.untilDue(l.tickets[0].n, now); {
	case ok && l.due == nil:
		l.due = time.AfterFunc(wait, l.onTimer)
	case ok:
		l.due.Reset(wait)
	}
}

// turnAwayLocked answers the callers that do not wait, if the present draw has to.
func (l *rateLine) turnAwayLocked() {
	d := l.draw
	if !d.isInLine() {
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

// withdrawIfUselessLocked lets a draw with a schedule outlast the callers that were served, because it is meant for their
// next calls.
func (l *rateLine) withdrawIfUselessLocked() {
	switch d := l.draw; {
	case d == nil:
	case len(l.tickets) == 0:
		if d.upTo == 0 || clock.Now() >= d.asked.Add(batchLifetime) {
			d.withdraw()
		}
	case d.isOverdue && (d.size != l.tickets[0].n || d.upTo > 0):
		d.withdraw()
	}
}
