package konductor

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/klog/v2"

	"konductor.io/sdk/go/internal/clock"
)

const (
	patience        = 10 * time.Second // for an answer of the operator
	absencePatience = 30 * time.Second // for an object that does not exist yet, as Helm may create it after its users
)

// An object is a claim or a primitive in the API server.
type object struct {
	api  resource
	name string
}

func (o object) get(ctx context.Context) (*state, error) {
	return decodeOrAbsent(o.api.get(ctx, o.name))
}

// An update is a state of an object, or an error.
type update struct {
	state      *state
	renewed    clock.Instant // if the state answers a renewal: when that was sent
	err        error
	isFinal    bool // err is not going to pass
	isDeletion bool // a watch has shown the deletion, so no earlier state was missed
}

// A feed has the updates of one object, for one reader at a time.
type feed struct {
	updates chan update
	latest  *update // the last one with a state that until has read
}

// follow returns a feed that lasts until ctx ends. known is a state that the API server has just written, or nil.
func (o object) follow(ctx context.Context, known *state) *feed {
	f := &feed{updates: make(chan update)}
	if known != nil {
		f.latest = &update{state: known}
	}
	go f.fill(ctx, o, known)
	return f
}

// fill watches the object, and reads it again after each watch. So it polls if it may not watch.
func (f *feed) fill(ctx context.Context, o object, known *state) {
	var err error
	if known == nil {
		known, err = f.read(ctx, o)
	}
	for pauses, mayWatch := 0, true; ; pauses++ {
		if err == nil && mayWatch {
			began := clock.Now()
			end := f.watchAfter(ctx, o, known)
			mayWatch = !apierrors.IsForbidden(end) || isPassingRefusal(end)
			if clock.Now().Sub(began) > longestPause {
				pauses = 0
			}
		}
		if !sleep(ctx, backoff(pauses, rand.Float64())) {
			return
		}
		known, err = f.read(ctx, o)
	}
}

func (f *feed) read(ctx context.Context, o object) (*state, error) {
	var s *state
	leave := o.api.client.lanes.reads.enter(ctx)
	err := retry(ctx, func(attempt context.Context) (err error) {
		if s, err = o.get(attempt); isTransient(err) {
			f.send(ctx, update{err: err})
		}
		return err
	})
	leave()
	f.send(ctx, update{state: s, err: err, isFinal: err != nil})
	return s, err
}

// watchAfter sends the changes that follow a state.
func (f *feed) watchAfter(ctx context.Context, o object, known *state) error {
	if known != nil {
		// The API server has no history for an object that has not changed for long.
		if err := f.watch(ctx, o, known.Metadata.ResourceVersion); !apierrors.IsResourceExpired(err) && !apierrors.IsGone(err) {
			return err
		}
	}
	return f.watch(ctx, o, "")
}

func (f *feed) watch(ctx context.Context, o object, version string) error {
	// A watch can die unnoticed. The time is random, so that many clients do not open theirs again together.
	ctx, cancel := context.WithTimeout(ctx, 4*time.Minute+rand.N(time.Minute))
	defer cancel()
	watcher, err := o.api.watch(ctx, o.name, version)
	if err != nil {
		return err
	}
	defer watcher.Stop()
	for event := range watcher.ResultChan() {
		switch event.Type {
		case watch.Error:
			return apierrors.FromObject(event.Object)
		case watch.Deleted:
			f.send(ctx, update{isDeletion: true})
		case watch.Added, watch.Modified:
			s, err := decode(event.Object.(*unstructured.Unstructured), nil)
			f.send(ctx, update{state: s, err: err, isFinal: err != nil})
		}
	}
	return nil
}

func (f *feed) send(ctx context.Context, u update) {
	if ctx.Err() != nil {
		return
	}
	select {
	case f.updates <- u:
	case <-ctx.Done():
	}
}

// A verdict says what a state means for a wait.
type verdict struct {
	isOver bool
	err    error // why the wait has failed, or why it goes on
}

func over(err error) verdict    { return verdict{isOver: true, err: err} }
func waiting(why error) verdict { return verdict{err: why} }

// until reads the feed until judge ends the wait, and returns the last state.
// It also calls judge every ten seconds, so that a verdict can depend on how long the wait has lasted.
func (f *feed) until(ctx context.Context, judge func(u update, waited time.Duration) verdict) (*state, error) {
	began := time.Now()
	ticker := time.NewTicker(patience)
	defer ticker.Stop()
	var problem error // of the last request
	for isLogged := false; ; {
		why := errors.New("the API server has not answered")
		if f.latest != nil {
			v := judge(*f.latest, time.Since(began))
			if v.isOver {
				return f.latest.state, v.err
			}
			why = v.err
		}
		if problem != nil {
			why = errors.New(problem.Error())
		}
		select {
		case <-ctx.Done():
			return nil, interrupted(ctx, why)
		case <-ticker.C:
			if !isLogged {
				klog.FromContext(ctx).Info("Still waiting", "reason", why.Error())
			}
			isLogged = true
		case u := <-f.updates:
			if u.isFinal {
				return nil, u.err
			}
			if problem = u.err; problem == nil {
				f.latest = &u
			}
		}
	}
}
