package konductor

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A proxyOutage recognizes the 404 of an access proxy that cannot reach the API server. Teleport and Traefik answer so,
// and Traefik with the same page as an API server that lacks a CRD. But only the API server sends the header Audit-Id.
// Until a request has succeeded a 404 stands, because the address may be wrong.
type proxyOutage struct {
	mu            sync.Mutex
	auditIDPasses bool            // some proxies drop the header
	servedTypes   map[string]bool // with a request that has succeeded; only needed without the header
}

func newProxyOutage() *proxyOutage { return &proxyOutage{servedTypes: map[string]bool{}} }

// The API server has sent the second message since Kubernetes 1.38.
var unknownPathMessages = []string{"the server could not find the requested resource", "404 page not found"}

var typeInPath = regexp.MustCompile(`(/apis/[^/]+/[^/]+)(?:/namespaces/[^/]+)?(/[^/]+).*`)

func typePath(path string) string { return typeInPath.ReplaceAllString(path, "$1$2") }

// record takes each answer, and reports whether it is a proxy's 404. status is the body of a 404.
func (o *proxyOutage) record(path string, response *http.Response, status metav1.Status) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case response.Header.Get("Audit-Id") != "":
		o.auditIDPasses = true
	case response.StatusCode < http.StatusMultipleChoices:
		o.servedTypes[typePath(path)] = true
	case response.StatusCode == http.StatusNotFound && !namesObject(status):
		hasOtherWords := status.Message != "" && !slices.Contains(unknownPathMessages, status.Message)
		return o.auditIDPasses || o.servedTypes[typePath(path)] || hasOtherWords && len(o.servedTypes) > 0
	}
	return false
}

func (o *proxyOutage) wrap(next http.RoundTripper) http.RoundTripper { return outageTransport{o, next} }

// An outageTransport turns a proxy's 404 into a 503 that quotes the proxy.
type outageTransport struct {
	outage *proxyOutage
	next   http.RoundTripper
}

// WrappedRoundTripper lets client-go reach the connections.
func (t outageTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

func (t outageTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	var status metav1.Status
	if response.StatusCode != http.StatusNotFound {
		t.outage.record(request.URL.Path, response, status)
		return response, nil
	}
	body, err := takeBody(response)
	if err != nil {
		return nil, err
	}
	_ = json.Unmarshal(body, &status) // a page leaves it empty
	if t.outage.record(request.URL.Path, response, status) {
		words := cmp.Or(status.Message, strings.TrimSpace(string(body)))
		status = apierrors.NewServiceUnavailable(fmt.Sprintf("a proxy in front of the API server answered 404: %.200q", words)).Status()
		status.APIVersion, status.Kind = "v1", "Status"
		if body, err = json.Marshal(status); err != nil {
			return nil, err
		}
		response.StatusCode, response.Header = int(status.Code), http.Header{"Content-Type": {"application/json"}}
	}
	response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return response, nil
}

// takeBody reads and closes the body of a refusal.
func takeBody(response *http.Response) ([]byte, error) {
	defer response.Body.Close()
	return io.ReadAll(io.LimitReader(response.Body, 1<<20))
}
