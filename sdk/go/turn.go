package konductor

import "context"

// A turn is the purpose of a call, its object and its key. Requests take turns by these, in this order.
// So neither another object, nor a call that does not wait, nor a pause or a charge is behind all calls that wait for one object.
type turn [3]string

type turnKey struct{}

// withTurn uses the context, because only that passes through client-go to the throttle.
func withTurn(ctx context.Context, t turn) context.Context {
	return context.WithValue(ctx, turnKey{}, t)
}

func turnOf(ctx context.Context) turn {
	t, _ := ctx.Value(turnKey{}).(turn)
	return t
}

// A turnQueue is a tree whose branches are served round-robin. Values with the same path keep their order.
// All paths have the same length.
type turnQueue[T any] struct {
	values   []T                      // only in leaves
	branches map[string]*turnQueue[T] // none is empty
	order    []string                 // of the branches
}

func (q *turnQueue[T]) isEmpty() bool { return len(q.values) == 0 && len(q.order) == 0 }

func (q *turnQueue[T]) push(value T, path ...string) {
	for _, name := range path {
		if q.branches == nil {
			q.branches = map[string]*turnQueue[T]{}
		}
		if q.branches[name] == nil {
			q.branches[name], q.order = new(turnQueue[T]), append(q.order, name)
		}
		q = q.branches[name]
	}
	q.values = append(q.values, value)
}

// pop needs a queue that is not empty.
func (q *turnQueue[T]) pop() (value T) {
	if len(q.values) > 0 {
		value, q.values = q.values[0], q.values[1:]
		return value
	}
	name := q.order[0]
	value, q.order = q.branches[name].pop(), q.order[1:]
	if q.branches[name].isEmpty() {
		delete(q.branches, name)
	} else {
		q.order = append(q.order, name)
	}
	return value
}
