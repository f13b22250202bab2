package konductor

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Test for these errors with [errors.Is]. If a context ends a wait, the error matches the context's error and cause.
// An error of the API server is wrapped too, so functions such as apierrors.IsForbidden work.
// One error can match several values, so test for ErrLost first, and for the context's errors last.
var (
	// ErrLost means that the claim was held, and the work must stop.
	ErrLost = errors.New("the claim is lost")
	// ErrRevoked comes with ErrLost if the loss is planned: a hand-over, a preemption, or a newer claim of the key.
	ErrRevoked = errors.New("the holder is asked to leave")
	// ErrReleased is what a Held reports after its release.
	ErrReleased = errors.New("the claim is released")
	// ErrBusy means that a call which does not wait, such as TryAcquire, found nothing free. See also [RetryAfter].
	ErrBusy = errors.New("busy")
	// ErrNotFound means that the object does not exist, or does not allow this namespace.
	ErrNotFound = errors.New("not found")
	// ErrRefused means a missing permission, an invalid value or object, or a claim that the operator will not grant.
	ErrRefused = errors.New("refused")
	// ErrFailed means that a Barrier or Gate has failed.
	ErrFailed = errors.New("failed")
	// ErrNoAnswer means that the API server or the operator did not answer in time.
	ErrNoAnswer = errors.New("no answer")
)

var (
	errDeleted        = errors.New("somebody deleted the claim")
	errCreateUnderWay = errors.New("the API server has not answered the create, and may still execute it")
	errNoOperator     = errors.New("no operator has answered: is konductor running, and is the object ready?")
)

// because adds a reason for people to one of the errors above.
func because(err error, format string, args ...any) error {
	return fmt.Errorf("%w: %s", err, fmt.Sprintf(format, args...))
}

// interrupted returns the error of a wait that ctx has ended. why is what it was waiting for, or nil.
func interrupted(ctx context.Context, why error) error {
	err := context.Cause(ctx)
	if !errors.Is(err, ctx.Err()) {
		err = fmt.Errorf("%w (%w)", err, ctx.Err())
	}
	if why == nil {
		return err
	}
	return fmt.Errorf("%w: %w", err, why)
}

// explain classifies a final error of the API server, and says what to do about it.
func explain(err error) error {
	switch {
	case isUnknownType(err):
		return fmt.Errorf("%w: are Konductor's CRDs installed?", err)
	case apierrors.IsNotFound(err):
		return fmt.Errorf("%w: %w", ErrNotFound, err)
	case apierrors.IsForbidden(err):
		return fmt.Errorf("%w: %w (workloads need the ClusterRole konductor-user)", ErrRefused, err)
	case errors.As(err, new(apierrors.APIStatus)):
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	return err
}

// isUnknownType reports whether a 404 is about the path, and not about an object.
func isUnknownType(err error) bool {
	var answer apierrors.APIStatus
	return apierrors.IsNotFound(err) && errors.As(err, &answer) && (apierrors.IsUnexpectedServerError(err) || !namesObject(answer.Status()))
}

func namesObject(s metav1.Status) bool { return s.Details != nil && s.Details.Name != "" }

// isAbsent reports whether the API server says that the object does not exist.
func isAbsent(err error) bool {
	return apierrors.IsNotFound(err) && !isUnknownType(err)
}
