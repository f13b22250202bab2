package konductor

import (
	"context"
	"errors"
)

// A Gate opens when other objects have reached a state.
type Gate struct {
	client *Client
	name   string
}

// Gate returns the stored Gate with this name. It sends no request, and creates no object.
func (c *Client) Gate(name string) Gate {
	return Gate{client: c, name: name}
}

// Wait returns nil when the Gate is open, and [ErrFailed] when it has failed. It also waits for a Gate that does not
// exist yet. It returns [ErrNotFound] if the Gate is deleted during the wait.
//
// Wait reads the Gate, so for one of another namespace it needs the role konductor-view there.
//
//	err := client.Gate("migrated").Wait(ctx)
func (g Gate) Wait(ctx context.Context) error {
	return g.client.wait(ctx, gateKind, g.name, judgeGate)
}

func judgeGate(s *state) verdict {
	if s.Status.Phase != "" && s.Status.ObservedGeneration != s.Metadata.Generation {
		return waiting(errors.New("no operator has seen its last change yet"))
	}
	return judgePhase(s, s.Status.Phase == phaseOpen)
}
