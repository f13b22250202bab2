package plugintest

import (
	"slices"
	"time"

	"konductor.io/plugin"
	"konductor.io/plugin/internal/host"
)

// Facts is what Describe has stated. The rest is zero.
type Facts struct {
	Limit, Used  int
	Summary      string
	Availability plugin.Availability
	Message      string
	Behind       map[string][]string  // by the claims' names
	Until        map[string]time.Time // by the claims' names
	ChangesAt    time.Time
	Remarks      []string
}

// Describe calls the kind's Describe with all claims, as kondctl why does. It fails the test after an error.
func (w *World[Spec, Fields, State, Status]) Describe() Facts {
	w.t.Helper()
	claims := w.inOrder()
	slices.SortStableFunc(claims, func(a, b *Claim[Fields]) int { return falseFirst(!a.holds(), !b.holds()) })
	return w.describe(host.Question{HasClaims: true}, claims)
}

// DescribeStored calls it without claims, as for a Gate that waits for KIND/NAME=VALUE.
func (w *World[Spec, Fields, State, Status]) DescribeStored(value string) Facts {
	w.t.Helper()
	return w.describe(host.Question{Value: value}, nil)
}

func (w *World[Spec, Fields, State, Status]) describe(question host.Question, claims []*Claim[Fields]) Facts {
	w.t.Helper()
	if !w.kind.HasFacts {
		w.t.Fatal("the kind has no Describe")
	}
	question.Input, question.Status = w.input(claims), w.encode(&w.Status)
	stated, err := w.kind.Describe(&question)
	w.must(err)
	facts := Facts{Availability: plugin.Availability(stated.Availability), Message: stated.Message,
		Behind: map[string][]string{}, Until: map[string]time.Time{}, ChangesAt: stated.ChangesAt, Remarks: stated.Remarks}
	if usage := stated.Usage; usage != nil {
		facts.Limit, facts.Used, facts.Summary = usage.Limit, usage.Used, usage.Summary
	}
	for _, blocked := range stated.Blocked {
		name := claims[blocked.Index].Name
		for _, other := range blocked.Behind {
			facts.Behind[name] = append(facts.Behind[name], claims[other].Name)
		}
		if !blocked.Until.IsZero() {
			facts.Until[name] = blocked.Until
		}
	}
	return facts
}
