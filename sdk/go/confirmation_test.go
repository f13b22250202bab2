package konductor

import (
	"testing"
	"time"
)

func TestOnlyALateGrantWithAPromiseNeedsAConfirmation(t *testing.T) {
	for _, one := range []struct {
		promise, renewTime string
		waited, ttl        time.Duration
		needs              bool
	}{
		{"created", "", 4 * time.Second, time.Hour, true},
		{"t1", "t1", 4 * time.Second, time.Hour, true},
		{"t1", "t2", 4 * time.Second, time.Hour, false},
		{"created", "t1", 4 * time.Second, time.Hour, false},
		{"", "", 4 * time.Second, time.Hour, false},
		{"created", "", 3 * time.Second, time.Hour, false},
		{"created", "", 4 * time.Second, 45 * time.Second, false},
	} {
		var s state
		s.Metadata.Annotations.Confirms, s.Spec.RenewTime = one.promise, one.renewTime
		s.Status.GrantedAt.Time, s.Status.TTL.Duration = s.Metadata.CreationTimestamp.Add(one.waited), one.ttl
		if got := s.needsConfirmation(); got != one.needs {
			t.Errorf("%+v: got %v", one, got)
		}
	}
}
