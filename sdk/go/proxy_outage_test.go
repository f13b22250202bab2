package konductor

import (
	"net/http"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestWhich404IsOfAProxy(t *testing.T) {
	type answer struct {
		path    string
		code    int
		auditID string
		status  metav1.Status
	}
	page, noCluster := metav1.Status{}, metav1.Status{Message: "no such cluster"}
	noType := metav1.Status{Message: "the server could not find the requested resource"}
	noObject := metav1.Status{Message: "not found", Details: &metav1.StatusDetails{Name: "q"}}
	direct, stripped := answer{"permits", 200, "id", page}, answer{"permits", 200, "", page}
	for name, c := range map[string]struct {
		first, second answer
		want          bool
	}{
		"no success yet":          {answer{"permits", 502, "", page}, answer{"permits", 404, "", noCluster}, false},
		"the header is missing":   {direct, answer{"leases", 404, "", page}, true},
		"the CRD was deleted":     {direct, answer{"permits", 404, "id", page}, false},
		"the object was deleted":  {stripped, answer{"namespaces/a/permits/q", 404, "", noObject}, false},
		"no headers, same type":   {stripped, answer{"namespaces/a/permits/q", 404, "", page}, true},
		"no headers, other type":  {stripped, answer{"namespaces/a/leases/q", 404, "", noType}, false},
		"no headers, 1.38":        {stripped, answer{"namespaces/a/leases/q", 404, "", metav1.Status{Message: "404 page not found"}}, false},
		"no headers, other words": {stripped, answer{"namespaces/a/leases/q", 404, "", noCluster}, true},
	} {
		outage, got := newProxyOutage(), false
		for _, a := range []answer{c.first, c.second} {
			response := &http.Response{StatusCode: a.code, Header: http.Header{"Audit-Id": {a.auditID}}}
			got = outage.record("/k8s/clusters/c/apis/sync.konductor.io/v1/"+a.path, response, a.status)
		}
		if got != c.want {
			t.Errorf("%s: want %v", name, c.want)
		}
	}
}

func TestOnlyA404AboutTheObjectSaysThatItIsGone(t *testing.T) {
	for name, want := range map[string]bool{"q": true, "": false} {
		if isAbsent(apierrors.NewNotFound(semaphoreKind.claims().GroupResource(), name)) != want {
			t.Errorf("name %q: want %v", name, want)
		}
	}
}
