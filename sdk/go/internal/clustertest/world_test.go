// Package clustertest tests the SDK on a real API server with an operator and the guards.
// tests/integration/sdk/test_go.py starts them, and runs these tests. Only `make verify` runs TestLong*, TestThreeSeats*
// and TestWithoutOperator*. The tests of same_rules_test.go also run on the fake, which needs no cluster.
package clustertest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	konductor "konductor.io/sdk/go"
)

var (
	home      = os.Getenv("TEST_NAMESPACE")       // the two tokens have the role konductor-user there
	elsewhere = os.Getenv("TEST_OTHER_NAMESPACE") // and no right here
	userToken = os.Getenv("TEST_USER_TOKEN")
	podToken  = os.Getenv("TEST_POD_TOKEN") // of the Pod pod-a
)

// A world is one test. Its objects have one name, which no other test has.
type world struct {
	*testing.T
	ctx    context.Context
	name   string
	config *rest.Config // of the administrator
	admin  dynamic.Interface
}

func newWorld(t *testing.T) *world {
	if home == "" {
		t.Skip("needs a cluster: tests/integration/run --only test_go")
	}
	w := worldWithoutCluster(t)
	var err error
	w.config, err = clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	w.must(err)
	w.config.QPS = -1
	w.admin = dynamic.NewForConfigOrDie(w.config)
	return w
}

func worldWithoutCluster(t *testing.T) *world {
	t.Parallel()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	t.Cleanup(cancel)
	return &world{T: t, ctx: ctx, name: fmt.Sprintf("q%08x", rand.Uint32())}
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// wantError checks that err matches want, and has these words.
func (w *world) wantError(err, want error, words ...string) {
	w.Helper()
	if !errors.Is(err, want) {
		w.Fatalf("got %v, want %v", err, want)
	}
	for _, word := range words {
		if !strings.Contains(err.Error(), word) {
			w.Fatalf("%q is not in: %v", word, err)
		}
	}
}

func (w *world) wantEqual(got, want any) {
	w.Helper()
	if !reflect.DeepEqual(got, want) {
		w.Fatalf("got %v, want %v", got, want)
	}
}

// wantRetryAfter allows for the time that the test has taken, and for the operator's rounding.
func (w *world) wantRetryAfter(err error, want time.Duration) {
	w.Helper()
	w.wantError(err, konductor.ErrBusy)
	if got, _ := konductor.RetryAfter(err); got < want-3*time.Minute || got > want+2*time.Second {
		w.Fatalf("got %v, want %v: %v", got, want, err)
	}
}

// untilWaiting returns the status as soon as the operator has put so many claims in line.
func (w *world) untilWaiting(primitive interface {
	Status(context.Context) (konductor.Status, error)
}, count int) (status konductor.Status) {
	w.Helper()
	w.until(fmt.Sprint(count, " claims wait"), func() bool {
		var err error
		status, err = primitive.Status(w.ctx)
		w.must(err)
		return len(status.Waiting) == count && !slices.ContainsFunc(status.Waiting, func(c konductor.ClaimStatus) bool { return c.Reason == "" })
	})
	return status
}

func (w *world) until(what string, condition func() bool) {
	w.Helper()
	for !condition() {
		if w.ctx.Err() != nil {
			w.Fatal("timed out until ", what)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// A network stands between a client and the API server.
type network func(request *http.Request, server http.RoundTripper) (*http.Response, error)

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }

func (w *world) client(token, namespace string, n network) *konductor.Client {
	config := rest.AnonymousClientConfig(w.config)
	config.BearerToken = token
	config.QPS, config.Burst, config.Timeout = 0.001, 1, time.Nanosecond // the SDK must ignore these
	if n != nil {
		config.Wrap(func(server http.RoundTripper) http.RoundTripper {
			return roundTripper(func(request *http.Request) (*http.Response, error) { return n(request, server) })
		})
	}
	client, err := konductor.NewClient(config, namespace)
	w.must(err)
	return client
}

func (w *world) user() *konductor.Client { return w.client(userToken, home, nil) }

// verbOf returns "POST permits", "WATCH permits" and so on.
func verbOf(request *http.Request) string {
	path := strings.Split(request.URL.Path, "/") // /apis/GROUP/VERSION/namespaces/NAMESPACE/RESOURCE/NAME
	resource := path[min(6, len(path)-1)]
	if request.URL.Query().Has("watch") {
		return "WATCH " + resource
	}
	return request.Method + " " + resource
}

func (w *world) api(namespace, resource string) dynamic.ResourceInterface {
	return w.admin.Resource(schema.GroupVersionResource{Group: "sync.konductor.io", Version: "v1", Resource: resource}).Namespace(namespace)
}

// create creates the test's primitive of this kind. spec has members in JSON.
func (w *world) create(namespace, kind, spec string) {
	w.Helper()
	var object unstructured.Unstructured
	const text = `{"apiVersion": "sync.konductor.io/v1", "kind": %q, "metadata": {"name": %q}, "spec": {%s}}`
	w.must(json.Unmarshal(fmt.Appendf(nil, text, kind, w.name, spec), &object.Object))
	resource := strings.Replace(strings.ToLower(kind)+"s", "shelfs", "shelves", 1)
	_, err := w.api(namespace, resource).Create(w.ctx, &object, metav1.CreateOptions{FieldValidation: "Strict"})
	w.must(err)
}

func (w *world) patch(resource, name, spec string) {
	w.Helper()
	_, err := w.api(home, resource).Patch(w.ctx, name, types.MergePatchType, []byte(`{"spec": {`+spec+`}}`), metav1.PatchOptions{})
	w.must(err)
}

// claims returns the test's claims of this resource.
func (w *world) claims(resource string) (claims []unstructured.Unstructured) {
	w.Helper()
	list, err := w.api(home, resource).List(w.ctx, metav1.ListOptions{})
	w.must(err)
	for _, claim := range list.Items {
		if strings.HasPrefix(claim.GetName(), w.name) {
			claims = append(claims, claim)
		}
	}
	return claims
}

func (w *world) wantClaims(resource string, count int) {
	w.Helper()
	if claims := w.claims(resource); len(claims) != count {
		w.Fatalf("want %d %s, got %v", count, resource, claims)
	}
}

// untilPhase returns a claim of the test as soon as one has this phase.
func (w *world) untilPhase(resource, phase string) (found unstructured.Unstructured) {
	w.Helper()
	w.until("a claim is "+phase, func() bool {
		for _, found = range w.claims(resource) {
			if text(found, "status", "phase") == phase {
				return true
			}
		}
		return false
	})
	return found
}

func text(object unstructured.Unstructured, path ...string) string {
	value, _, _ := unstructured.NestedString(object.Object, path...)
	return value
}

// start calls f in the background, and returns a function that waits for its result.
func start(f func() error) func() error {
	result := make(chan error, 1)
	go func() { result <- f() }()
	return sync.OnceValue(func() error { return <-result })
}

func (w *world) hold(s konductor.Semaphore) *konductor.Held {
	w.Helper()
	return w.keep(s.Acquire(w.ctx, 1))
}

// keep takes the results of an Acquire, and releases the claim at the end of the test.
func (w *world) keep(held *konductor.Held, err error) *konductor.Held {
	w.Helper()
	w.must(err)
	w.Cleanup(func() { held.Release() })
	return held
}

// inParallel calls f in so many goroutines, and returns their errors.
func inParallel(count int, f func() error) (err error) {
	var results []func() error
	for range count {
		results = append(results, start(f))
	}
	for _, result := range results {
		err = errors.Join(err, result())
	}
	return err
}

func failure[T any](_ T, err error) error { return err }

func nothing(context.Context, *konductor.Held) error { return nil }
