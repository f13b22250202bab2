package konductor

import (
	"errors"
	"regexp"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"konductor.io/sdk/go/internal/clock"
)

const (
	refusalTimeout = 5 * time.Minute // for a refusal to pass
	restartWindow  = time.Minute     // after a sign that the API server restarts
)

// An action is what the API server authorizes.
type action struct {
	verb  string
	scope scope
}

type scope struct {
	resource  schema.GroupVersionResource
	namespace string
	name      string // empty for claims: their names are random, so no role lists them
}

// A span has the first and the last of refusals that no success has interrupted.
type span struct{ first, last clock.Instant }

// An accessHistory tells a missing right from a refusal that will pass.
// An API server that starts answers 403 until it has read the roles, and 401 until it knows the service accounts.
type accessHistory struct {
	allowed      map[action]bool // the verb "" stands for any
	refused      map[action]span
	restartUntil clock.Instant
}

func newAccessHistory() accessHistory {
	return accessHistory{allowed: map[action]bool{}, refused: map[action]span{}}
}

// A passingRefusal is a 401, 403 or 409 that is worth another attempt.
type passingRefusal struct{ error }

func (r passingRefusal) Unwrap() error { return r.error }

func isPassingRefusal(err error) bool { return errors.As(err, new(passingRefusal)) }

// record notes how a request has ended. It returns err, which it may have wrapped in a passingRefusal.
func (h *accessHistory) record(a action, err error, now clock.Instant) error {
	switch {
	case err == nil || isAbsent(err) || apierrors.IsAlreadyExists(err):
		h.allowed[a], h.allowed[action{"", a.scope}] = true, true
		if a.verb == "watch" {
			h.allowed[action{"get", a.scope}] = true
		}
		delete(h.refused, a)
	case apierrors.IsUnauthorized(err) && len(h.allowed) > 0, isDeniedByRoles(err) && h.allowed[a], isAdmissionStarting(err):
		h.restartUntil = now.Add(restartWindow)
		return h.recordRefusal(a, err, now)
	case isDeniedByRoles(err) && h.allowed[action{"", a.scope}] && now < h.restartUntil:
		return h.recordRefusal(a, err, now) // such as the first delete of a holder
	case a.verb == "create" && apierrors.IsConflict(err):
		return h.recordRefusal(a, err, now) // others change the usage of a ResourceQuota at the same time
	case isTransient(err) && !errors.As(err, new(apierrors.APIStatus)):
		h.restartUntil = now.Add(restartWindow)
	}
	return err
}

func (h *accessHistory) recordRefusal(a action, err error, now clock.Instant) error {
	s, isKnown := h.refused[a]
	if !isKnown || now.Sub(s.last) > refusalTimeout {
		s.first = now
	}
	h.refused[a] = span{s.first, now}
	if now.Sub(s.first) >= refusalTimeout {
		return err
	}
	return passingRefusal{err}
}

var authorizerWords = regexp.MustCompile(`forbidden: User ".*" cannot \w+ resource "`)

// isDeniedByRoles reports whether a 403 comes from the authorizer or a proxy, and not from admission.
func isDeniedByRoles(err error) bool {
	return apierrors.IsForbidden(err) && (authorizerWords.MatchString(err.Error()) || apierrors.IsUnexpectedServerError(err))
}

func isAdmissionStarting(err error) bool {
	return apierrors.IsForbidden(err) && strings.HasSuffix(err.Error(), "not yet ready to handle request")
}
