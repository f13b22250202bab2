package konductor

import (
	"errors"
	"io"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"konductor.io/sdk/go/internal/clock"
)

func TestWhichRefusalPasses(t *testing.T) {
	permits := schema.GroupResource{Group: defaultGroup, Resource: "permits"}
	forbidden := func(why string) error { return apierrors.NewForbidden(permits, "q", errors.New(why)) }
	roles := forbidden(`User "ci" cannot get resource "permits" in API group "sync.konductor.io" in the namespace "a"`)
	proxy := apierrors.NewGenericServerResponse(403, "get", permits, "q", "no", 0, true)
	login := apierrors.NewUnauthorized("")
	type step struct {
		second          time.Duration
		verb, namespace string
		err             error
	}
	allowed := func(verb string) step { return step{0, verb, "a", nil} }
	for name, c := range map[string]struct {
		steps  []step
		passes bool // the last one
	}{
		"no right at the start":     {[]step{{1, "get", "a", roles}}, false},
		"no login at the start":     {[]step{{1, "get", "a", login}}, false},
		"no right after an outage":  {[]step{{0, "get", "a", io.EOF}, {1, "get", "a", roles}}, false},
		"allowed before":            {[]step{allowed("get"), {900, "get", "a", roles}}, true},
		"not found before":          {[]step{{0, "get", "a", apierrors.NewNotFound(permits, "q")}, {1, "get", "a", roles}}, true},
		"watched before":            {[]step{allowed("watch"), {1, "get", "a", roles}}, true},
		"a proxy refuses":           {[]step{allowed("get"), {1, "get", "a", proxy}}, true},
		"logged in before":          {[]step{allowed("get"), {1, "delete", "b", login}}, true},
		"another namespace":         {[]step{allowed("get"), {1, "get", "b", roles}}, false},
		"another verb":              {[]step{allowed("create"), {1, "delete", "a", roles}}, false},
		"another verb, a restart":   {[]step{allowed("create"), {1, "get", "a", io.EOF}, {9, "delete", "a", roles}}, true},
		"another verb, a refusal":   {[]step{allowed("get"), {1, "get", "a", roles}, {9, "delete", "a", roles}}, true},
		"another verb, much later":  {[]step{allowed("create"), {1, "get", "a", io.EOF}, {99, "delete", "a", roles}}, false},
		"admission":                 {[]step{allowed("create"), {1, "create", "a", forbidden("exceeded quota: q")}}, false},
		"a quota is contended":      {[]step{{1, "create", "a", apierrors.NewConflict(permits, "q", io.EOF)}}, true},
		"the name is taken":         {[]step{{1, "create", "a", apierrors.NewAlreadyExists(permits, "q")}}, false},
		"another UID":               {[]step{{1, "patch", "a", apierrors.NewConflict(permits, "q", io.EOF)}}, false},
		"admission starts":          {[]step{{1, "create", "a", forbidden("not yet ready to handle request")}}, true},
		"refused for four minutes":  {[]step{allowed("get"), {1, "get", "a", roles}, {241, "get", "a", roles}}, true},
		"refused for six minutes":   {[]step{allowed("get"), {1, "get", "a", roles}, {241, "get", "a", roles}, {361, "get", "a", roles}}, false},
		"allowed in between":        {[]step{allowed("get"), {1, "get", "a", roles}, {241, "get", "a", roles}, {242, "get", "a", nil}, {361, "get", "a", roles}}, true},
		"refused again another day": {[]step{allowed("get"), {1, "get", "a", roles}, {86400, "get", "a", roles}}, true},
	} {
		h := newAccessHistory()
		var got error
		for _, s := range c.steps {
			got = h.record(action{s.verb, scope{resource: semaphoreKind.claims(), namespace: s.namespace}}, s.err, clock.Instant(s.second*time.Second))
			if !errors.Is(got, s.err) {
				t.Errorf("%s: %v became %v", name, s.err, got)
			}
		}
		if isTransient(got) != c.passes {
			t.Errorf("%s: want passes=%v", name, c.passes)
		}
	}
}
