// Package sequence is a plugin for Konductor. In a Sequence, step N starts only after step N-1 has succeeded.
// A step that has failed can run again, and one that has succeeded is skipped. Rename it, and make it yours.
package sequence

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"konductor.io/plugin"
)

// Plugin has the name of the file, sequence.so, and the version of its packages.
var Plugin = plugin.New("sequence", "1.0.0", kind)

type spec struct {
	Steps int       `json:"steps" min:"1" max:"1000" column:"STEPS" doc:"steps is the number of steps."`
	Since time.Time `json:"since,omitzero" doc:"since is the time of the last reset. If it changes, step 1 is next."`
}

type fields struct {
	Step int `json:"step" min:"1" max:"1000" column:"STEP" doc:"step is the number of the step to run, from 1."`
}

type state struct {
	Done     int       `json:"done"`
	Failed   bool      `json:"failed,omitzero"`   // the last try of the next step
	Recorded string    `json:"recorded,omitzero"` // the UID of the last claim whose outcome was recorded
	Since    time.Time `json:"since,omitzero"`
}

type status struct {
	Done    int    `json:"done" column:"DONE" doc:"done is how many steps have succeeded."`
	Waiting int    `json:"waiting" column:"WAITING" doc:"waiting is how many claims wait."`
	Phase   string `json:"phase" enum:"Idle Running Failed Done" column:"PHASE" doc:"phase is Failed until a failed step runs again."`
}

type sequence = plugin.Primitive[spec, fields, state, status]

var kind = plugin.Kind[spec, fields, state, status]{
	Group:     "steps.example.com", // a domain that you control; a published kind can never move
	Primitive: plugin.Resource{Kind: "Sequence", Doc: "A Sequence starts each step after the previous one has succeeded."},
	Claim:     plugin.Resource{Kind: "SequenceStep", Doc: "A SequenceStep asks to run one step of a Sequence."},
	Verbs: []plugin.Verb{
		{Name: "run", Action: plugin.Run, Flags: []string{"step"}, Summary: "Run a command as a step, unless that has succeeded"},
		{Name: "reset", Action: plugin.Reset, Summary: "Begin again with step 1"},
		{Name: "release", Action: plugin.Release, Summary: "Delete a claim without recording a success"},
		{Name: "status", Action: plugin.Show, Summary: "Show a Sequence, its holder and its waiting claims"},
		{Name: "list", Action: plugin.List, Summary: "List Sequences"},
		{Name: "create", Action: plugin.Create, Flags: []string{"steps"}, Summary: "Create a Sequence"},
		{Name: "set", Action: plugin.Set, Flags: []string{"steps"}, Summary: "Change a Sequence"},
		{Name: "delete", Action: plugin.Delete, Summary: "Delete a Sequence"},
	},
	HoldersReport: true,
	AlwaysWaits:   true,
	SinceField:    "since",
	ValueWord:     "step",
	Decide:        decide,
	Describe:      describe,
}

func decide(s *sequence, d *plugin.Decision) error {
	applyReset(s)
	busy := false // a holder that has reported still counts, because its outcome may not be stored yet
	for _, claim := range s.Claims {
		busy = busy || claim.Holds
		if !claim.Holds || claim.Outcome == "" {
			continue
		}
		d.Finish(claim)
		if claim.UID != s.State.Recorded && claim.Fields.Step == s.State.Done+1 {
			s.State.Recorded, s.State.Failed = claim.UID, claim.Outcome != plugin.Succeeded
			if s.State.Failed {
				d.Warning("StepFailed", fmt.Sprintf("step %d has failed in %s", claim.Fields.Step, claim.Key))
			} else {
				s.State.Done++
			}
		}
	}

	// kondctl shows the queue in the order of the verdicts.
	slices.SortStableFunc(s.Claims, func(a, b plugin.Claim[fields]) int { return a.Fields.Step - b.Fields.Step })
	next := s.State.Done + 1
	for _, claim := range s.Claims {
		switch step := claim.Fields.Step; {
		case claim.Holds:
		case step < 1 || step > s.Spec.Steps:
			d.Deny(claim, "NoSuchStep", fmt.Sprintf("there is no step %d, because spec.steps is %d", step, s.Spec.Steps))
		case step < next:
			d.Skip(claim, fmt.Sprintf("step %d has succeeded already", step))
		case step == next && !busy && d.Grant(claim):
			busy = true
		case step == next:
			s.Status.Waiting++
			d.Wait(claim, "Busy", fmt.Sprintf("step %d is next, but the present holder has not left yet", step))
		case s.State.Failed && !busy:
			s.Status.Waiting++
			d.Wait(claim, "StepFailed", fmt.Sprintf("step %d has failed, and must run again and succeed first", next))
		default:
			s.Status.Waiting++
			d.Wait(claim, "EarlierStep", fmt.Sprintf("step %d must succeed first", next))
		}
	}

	s.Status.Done = s.State.Done
	switch {
	case busy:
		s.Status.Phase = "Running"
	case next > s.Spec.Steps:
		s.Status.Phase = "Done"
	case s.State.Failed:
		s.Status.Phase = "Failed"
	default:
		s.Status.Phase = "Idle"
	}
	return nil
}

func applyReset(s *sequence) {
	if !s.Spec.Since.IsZero() && !s.Spec.Since.Equal(s.State.Since) {
		s.State = state{Since: s.Spec.Since, Recorded: s.State.Recorded}
		for _, claim := range s.Claims {
			if claim.Holds {
				s.State.Recorded = claim.UID // it began before the reset, so its outcome does not count
			}
		}
	}
}

// By these facts a Gate waits for all steps, or for one: sequence/release=2.
func describe(s *sequence, f *plugin.Facts) error {
	applyReset(s)
	progress := fmt.Sprintf("%d of %d steps have succeeded", s.State.Done, s.Spec.Steps)
	f.Usage(s.Spec.Steps, min(s.State.Done, s.Spec.Steps), progress)
	switch step, err := strconv.Atoi(cmp.Or(f.Value, strconv.Itoa(s.Spec.Steps))); {
	case err != nil || step < 1 || step > s.Spec.Steps:
		f.Availability(plugin.WrongValue, fmt.Sprintf("write a step from 1 to %d", s.Spec.Steps))
	case step <= s.State.Done:
		f.Availability(plugin.Available, progress)
	default:
		f.Availability(plugin.NotYet, progress)
	}
	return nil
}
