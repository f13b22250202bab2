// Package konductortest has a fake cluster for unit tests of code that uses the package konductor.
//
//	fake := konductortest.NewFake()
//	quota := fake.Semaphore("api-quota", konductortest.SemaphoreSpec{Permits: 2})
//	err := fake.Client().Semaphore("api-quota").Do(ctx, 1, func(ctx context.Context, held *konductor.Held) error {
//		quota.Lose()
//		return held.Check() // matches konductor.ErrLost
//	})
//
// The client is the real one, and the fake answers its requests in memory. The fake has no TTL, preemption, whenBusy,
// pauseAfterFailures, aging, quorum, or third party's kind. All its objects allow all namespaces.
//
// A call returns ErrNotFound at once if the test has not created its object. Error messages do not always name the
// holders. The fake uses the real clock, so it does not work in testing/synctest.
package konductortest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/rest"

	konductor "konductor.io/sdk/go"
)

const defaultNamespace = "default"

// A Fake stands in for the API server and the operator. It is safe for concurrent use, and needs no cleanup.
//
// Its methods create objects. They take a NAME in the namespace "default", or NAMESPACE/NAME.
// They panic if the object exists, or if the API server would refuse its spec.
type Fake struct {
	mu         sync.Mutex // for all that the Fake and its objects have
	objects    map[address]*object
	primitives map[address]primitive
	lastID     int64 // of UIDs and tokens
}

// A primitive is what the operator does with the claims of one object. Its methods are called with the lock.
type primitive interface {
	add(*claim)
	decide()
}

// NewFake returns a cluster without objects.
func NewFake() *Fake {
	return &Fake{objects: map[address]*object{}, primitives: map[address]primitive{}}
}

// Config returns a configuration for [konductor.NewClient]. No request leaves the process.
func (f *Fake) Config() *rest.Config {
	return &rest.Config{Host: "http://konductortest.invalid", Transport: server{f}}
}

// Client returns a new client for the namespace "default". Several clients are like several processes.
func (f *Fake) Client() *konductor.Client {
	client, err := konductor.NewClient(f.Config(), defaultNamespace)
	if err != nil {
		panic(err)
	}
	return client
}

// A SemaphoreSpec has the fields of a Semaphore.
type SemaphoreSpec struct {
	Permits int // 0 pauses the Semaphore
	PerKey  int // the permits of each key; 0: no keys
}

// Semaphore creates a Semaphore.
func (f *Fake) Semaphore(name string, spec SemaphoreSpec) *Queue {
	require(spec.Permits >= 0 && spec.PerKey >= 0, "Semaphore %s has a negative number of permits", name)
	return f.queue("Semaphore", name, semaphoreRules{SemaphoreSpec: spec})
}

// Lease creates a Lease.
func (f *Fake) Lease(name string) *Queue { return f.queue("Lease", name, leaseRules{}) }

// Pool creates a Pool.
func (f *Fake) Pool(name string, items ...string) *Queue {
	for i, item := range items {
		require(item != "" && !strings.ContainsAny(item, ", ") && slices.Index(items, item) == i,
			"the item %q of Pool %s is empty, is listed twice, or has a comma or a space", item, name)
	}
	return f.queue("Pool", name, poolRules{items: slices.Clone(items)})
}

// RWLock creates an RWLock.
func (f *Fake) RWLock(name string) *Queue { return f.queue("RWLock", name, rwLockRules{}) }

// Once creates a Once that runs one key at a time.
func (f *Fake) Once(name string) *Queue {
	return f.queue("Once", name, onceRules{successes: map[string]bool{}})
}

// A RateLimitSpec has the fields of a RateLimit.
type RateLimitSpec struct {
	Limit       int           // units in each period; 0 pauses the RateLimit
	Per         time.Duration // the period; the default is a second
	Burst       int           // the default is 1
	PerKey      int           // the limit of each key; 0: no keys
	PerKeyBurst int           // the default is 1
	MaxPause    time.Duration // 0: no pause is allowed
	MaxDebt     int           // 0: no charge is allowed
}

// RateLimit creates a RateLimit. It runs on the real clock.
func (f *Fake) RateLimit(name string, spec RateLimitSpec) *Queue {
	require(min(spec.Limit, spec.Burst, spec.PerKey, spec.PerKeyBurst, spec.MaxDebt) >= 0 && spec.Per >= 0, "RateLimit %s has a negative value", name)
	spec.Per, spec.Burst, spec.PerKeyBurst = cmp.Or(spec.Per, time.Second), max(spec.Burst, 1), max(spec.PerKeyBurst, 1)
	return f.queue("RateLimit", name, rateRules{spec: spec, total: newBucket(spec.Limit, spec.Per, spec.Burst), keys: map[string]*bucket{}})
}

// Window creates a Window that is open until the test closes it.
func (f *Fake) Window(name string) *Window {
	r := &windowRules{}
	f.mu.Lock()
	defer f.mu.Unlock()
	q := &Queue{fake: f, rules: r}
	r.window = f.create("Window", name, fields{}, q)
	return &Window{q, r}
}

// A BarrierSpec has the fields of a Barrier.
type BarrierSpec struct {
	Expected int
	Reusable bool
}

// Barrier creates a Barrier.
func (f *Fake) Barrier(name string, spec BarrierSpec) *Barrier {
	require(spec.Expected > 0, "Barrier %s must expect at least one participant", name)
	f.mu.Lock()
	defer f.mu.Unlock()
	b := &Barrier{fake: f, spec: spec}
	b.object = f.create("Barrier", name, fields{"reusable": spec.Reusable}, b)
	b.decide()
	return b
}

// Gate creates a Gate that waits until the test opens it.
func (f *Fake) Gate(name string) *Gate {
	f.mu.Lock()
	defer f.mu.Unlock()
	g := &Gate{f, f.create("Gate", name, fields{}, nil)}
	g.object.setStatus(statusOfWait("Waiting"))
	return g
}

func (f *Fake) queue(kind, name string, r rules) *Queue {
	f.mu.Lock()
	defer f.mu.Unlock()
	q := &Queue{fake: f, rules: r}
	f.create(kind, name, fields{}, q)
	return q
}

func (f *Fake) create(kind, name string, spec fields, p primitive) *object {
	at := address{strings.ToLower(kind) + "s", defaultNamespace, name}
	if namespace, name, found := strings.Cut(name, "/"); found {
		at.namespace, at.name = namespace, name
	}
	require(f.objects[at] == nil, "%s %s exists already", kind, name)
	spec["allowedNamespaces"] = fields{"from": "All"}
	f.primitives[at] = p
	return f.store(at, kind, spec, nil)
}

func require(condition bool, format string, args ...any) {
	if !condition {
		panic("konductortest: " + fmt.Sprintf(format, args...))
	}
}
