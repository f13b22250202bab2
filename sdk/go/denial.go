package konductor

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"time"
)

// A denial is the operator's reason for not granting a claim.
type denial struct {
	class             error // such as ErrBusy
	why               condition
	retryAfterSeconds int64 // 0: not given
}

func (d denial) Unwrap() error { return d.class }

// Error names the arguments of this package where the operator names those of kondctl.
func (d denial) Error() string {
	why := d.why
	if words, found := ownWords[why.Reason]; found {
		why.Message = words
	}
	why.Message = flagInParentheses.ReplaceAllString(why.Message, "")
	return fmt.Sprintf("%v: %v", d.class, why)
}

// ownWords has messages by reason.
var ownWords = map[string]string{
	"KeyMissing":    "it has spec.perKey, so each claim needs a key: name one with Key",
	"KeyUnexpected": "it has no spec.perKey: set that, or leave out Key",
	"RoundMissing":  "it is reusable: name the round with Round",
	"NotReusable":   "it has no rounds, because spec.reusable is not true: leave out Round",
}

var flagInParentheses = regexp.MustCompile(` \(--[a-z-]+\)`)

// RetryAfter returns after how long a call that has returned [ErrBusy] can succeed, unless others come first.
// A RateLimit knows that if no other claim waits for it, and a Window if it will open by itself.
// The time is rounded up to whole seconds.
//
//	if after, ok := konductor.RetryAfter(err); ok {
//		return ctrl.Result{RequeueAfter: after}, nil
//	}
func RetryAfter(err error) (after time.Duration, ok bool) {
	var d denial
	if !errors.As(err, &d) || d.class != ErrBusy || d.retryAfterSeconds <= 0 {
		return 0, false
	}
	return min(time.Duration(d.retryAfterSeconds), math.MaxInt64/time.Second) * time.Second, true
}

// exceedsLimit reports whether a claim asked for more than the primitive ever grants at once.
func exceedsLimit(err error) bool { return isDeniedFor(err, "ExceedsLimit") }

func isDeniedFor(err error, reason string) bool {
	var d denial
	return errors.As(err, &d) && d.why.Reason == reason
}
