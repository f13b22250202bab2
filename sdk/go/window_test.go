package konductor

import (
	"errors"
	"testing"
	"time"
)

func TestClosingTimeComesOnlyFromTheStatusOfThePresentSpec(t *testing.T) {
	six := time.Date(2027, 1, 12, 6, 0, 0, 0, time.UTC)
	for name, row := range map[string]struct {
		change func(*state)
		want   time.Time
		err    error
	}{
		"open":          {func(*state) {}, six, nil},
		"never closes":  {func(s *state) { s.Status.Until = nil }, time.Time{}, nil},
		"closed":        {func(s *state) { s.Status.Phase = "Closed" }, time.Time{}, errChanged},
		"previous spec": {func(s *state) { s.Metadata.Generation++ }, time.Time{}, errChanged},
		"deleted":       {func(s *state) { s.Metadata.DeletionTimestamp = "now" }, time.Time{}, errChanged},
		"invalid": {func(s *state) {
			s.Status.Conditions = []condition{{Type: "Ready", Status: "False"}, {Type: "Stalled", Status: "True"}}
		}, time.Time{}, errChanged},
		"not stored": {func(s *state) { s.Status.Conditions = []condition{{Type: "StatusStored", Status: "False"}} }, time.Time{}, ErrRefused},
	} {
		window := &state{Status: status{Phase: phaseOpen, Until: "2027-01-12T07:00:00+01:00"}}
		row.change(window)
		if got, err := closingTime(window); !got.Equal(row.want) || !errors.Is(err, row.err) {
			t.Errorf("%s: got %v and %v, want %v and %v", name, got, err, row.want, row.err)
		}
	}
}
