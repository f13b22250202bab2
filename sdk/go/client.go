package konductor

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
)

// A Client talks to one cluster. Create one for the whole program: it is safe for concurrent use, as is all that
// it returns.
//
// Its methods take a NAME, or NAMESPACE/NAME for an object of another namespace that allows yours.
type Client struct {
	api       dynamic.Interface
	renewals  dynamic.Interface
	namespace string
	identity  atomic.Pointer[identity] // nil until the first use
	lanes     lanes
	reads     sync.Map // see readShared
	rateLines sync.Map // a *rateLine for each lineID
	sweeps    sync.Map // a *sweep for each scope
	charges   chargeQueues

	mu     sync.Mutex // for access
	access accessHistory
}

// NewClient returns a client for the objects of a namespace. In a Pod, an empty namespace means the Pod's.
// It sends no request.
//
// The client ignores the rate limit and the timeout of config. One would delay renewals, and the other end watches.
func NewClient(config *rest.Config, namespace string) (*Client, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.RateLimiter, config.Timeout = -1, nil, 0
	config.Wrap(newProxyOutage().wrap)
	shared := newThrottle()
	connect := func(forRenewals bool) (dynamic.Interface, error) {
		own := rest.CopyConfig(config)
		own.Wrap(func(next http.RoundTripper) http.RoundTripper { return throttledTransport{next, shared, forRenewals} })
		return dynamic.NewForConfig(own)
	}
	api, err := connect(false)
	if err != nil {
		return nil, fmt.Errorf("creating a client for Konductor: %w", err)
	}
	// With HTTP/2, client-go keeps using a dead connection for 45 seconds. With HTTP/1.1, a timeout closes it.
	config.NextProtos = []string{"http/1.1"}
	renewals, err := connect(true)
	if err != nil {
		return nil, fmt.Errorf("creating a client for Konductor's renewals: %w", err)
	}
	return &Client{api: api, renewals: renewals, namespace: namespace, lanes: newLanes(), access: newAccessHistory()}, nil
}

// An identity is whom the API server takes this client for. The guards judge by the same facts.
type identity struct {
	user                          string // empty if the API server does not tell
	podNamespace, podName, podUID string // empty unless the token is bound to a Pod
}

func (c *Client) identify(ctx context.Context) (identity, error) {
	if known := c.identity.Load(); known != nil {
		return *known, nil
	}
	defer c.lanes.creates.enter(ctx)()
	if known := c.identity.Load(); known != nil { // another goroutine has asked meanwhile
		return *known, nil
	}
	authentication := schema.GroupVersion{Group: "authentication.k8s.io", Version: "v1"}
	review := &unstructured.Unstructured{}
	review.SetGroupVersionKind(authentication.WithKind("SelfSubjectReview"))
	var who identity
	err := retry(ctx, func(ctx context.Context) error {
		answer, err := c.api.Resource(authentication.WithResource("selfsubjectreviews")).Create(ctx, review, metav1.CreateOptions{})
		if err == nil {
			who = identityIn(answer.Object)
		}
		return err
	})
	// As with kondctl, the claims of a user who may not ask belong to nobody. The next call asks again, because an
	// API server that starts refuses everybody.
	if apierrors.IsForbidden(err) {
		return identity{}, nil
	}
	if err != nil {
		return identity{}, err
	}
	c.identity.Store(&who)
	return who, nil
}

// identityIn reads the answer to a SelfSubjectReview.
func identityIn(review map[string]any) identity {
	extra := func(key string) string {
		values, _, _ := unstructured.NestedStringSlice(review, "status", "userInfo", "extra", "authentication.kubernetes.io/"+key)
		return cmp.Or(values...)
	}
	user, _, _ := unstructured.NestedString(review, "status", "userInfo", "username")
	account, isAccount := strings.CutPrefix(user, "system:serviceaccount:")
	if !isAccount || extra("pod-uid") == "" {
		return identity{user: user}
	}
	namespace, _, _ := strings.Cut(account, ":")
	return identity{user: user, podNamespace: namespace, podName: extra("pod-name"), podUID: extra("pod-uid")}
}

// holder returns the default of spec.holder.
func (who identity) holder() string {
	if who.podName != "" {
		return who.podName
	}
	host, _ := os.Hostname()
	return fmt.Sprintf("%s-%d", cmp.Or(host, "process"), os.Getpid())
}

// A target is a primitive, as one client reaches it.
type target struct {
	client          *Client
	who             identity
	kind            Kind
	namespace, name string
	claimNamespace  string
}

// with calls use with the primitive of this name, and adds the name to errors and to the log.
func (c *Client) with(ctx context.Context, k Kind, name string, use func(context.Context, target) error) error {
	who, err := c.identify(ctx)
	if err != nil {
		return fmt.Errorf("%s %s: %w", k.singular(), name, err)
	}
	t, err := locate(k, name, c.namespace, who)
	if err != nil {
		return fmt.Errorf("%s %q: %w", k.singular(), name, err)
	}
	t.client = c
	logger := klog.LoggerWithValues(klog.FromContext(ctx), k.singular(), klog.KRef(t.namespace, t.name))
	if err := use(klog.NewContext(ctx, logger), t); err != nil {
		return fmt.Errorf("%s: %w", t, err)
	}
	return nil
}

// locate finds the namespaces of a primitive and of its claims. A Pod's claims are always in the Pod's namespace.
func locate(k Kind, name, clientNamespace string, who identity) (target, error) {
	t := target{who: who, kind: k, name: name}
	t.namespace = cmp.Or(clientNamespace, who.podNamespace)
	t.claimNamespace = cmp.Or(who.podNamespace, clientNamespace)
	if t.claimNamespace == "" {
		return t, because(ErrRefused, "the credentials are not those of a Pod, so NewClient needs a namespace")
	}
	if namespace, name, found := strings.Cut(name, "/"); found {
		t.namespace, t.name = namespace, name
	}
	for _, label := range []string{t.name, t.namespace, t.claimNamespace} {
		if len(validation.IsDNS1123Label(label)) > 0 {
			return t, because(ErrRefused, "%q is no valid name: use 1 to 63 lower-case letters, digits and inner hyphens", label)
		}
	}
	return t, nil
}

func (t target) String() string { return t.kind.singular() + " " + t.namespace + "/" + t.name }

// isElsewhere reports whether the primitive is in another namespace than its claims. The client may have no right there.
func (t target) isElsewhere() bool { return t.namespace != t.claimNamespace }

func (t target) primitive() object {
	return object{t.client.resource(t.client.api, scope{t.kind.primitives(), t.namespace, t.name}), t.name}
}
