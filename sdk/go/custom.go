package konductor

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
)

// A Custom is a primitive of a third party's kind.
type Custom struct{ primitive }

// Custom returns the object of this kind and name. It sends no request, and creates no object.
//
//	err := client.Custom(bookshelf, "manuals").Set("mode", "read").Do(ctx, read)
func (c *Client) Custom(kind Kind, name string, options ...Option) Custom {
	p := primitive{client: c, kind: kind, name: name, options: options}
	if slices.Contains([]string{kind.Name, kind.Resource, kind.ClaimName, kind.ClaimResource}, "") {
		p.invalid = because(ErrRefused, "the Kind needs a Name, a Resource, a ClaimName and a ClaimResource")
	}
	return Custom{p}
}

// commonFields are those of a claim's spec that this package writes, or that an Option does.
var commonFields = []string{"holder", "lifetime", "namespace", "outcome", "pod", "priority", "renewTime", "requestedAt", "ttl", "wait"}

// Set returns the same object for claims that have this field of the kind's own in their spec.
// The API server refuses a field that the kind does not have.
func (c Custom) Set(field string, value any) Custom {
	encoded, err := json.Marshal(value)
	if err != nil {
		err = because(ErrRefused, "the value of Set(%q) is not JSON: %v", field, err)
	} else if field == c.kind.field() || slices.Contains(commonFields, field) {
		err = because(ErrRefused, "Set(%q) names a field that all kinds have: use an Option, or leave it out", field)
	} else if text, isText := value.(string); isText {
		err = checkUTF8("value of "+field, text)
	}
	c.invalid = cmp.Or(c.invalid, err)
	return Custom{c.withField(field, json.RawMessage(encoded))}
}

// Do waits for a grant, calls work, and releases the grant. The rules are those of [Semaphore.Do], or of [Once.Do] if
// the kind's holders report.
func (c Custom) Do(ctx context.Context, work func(ctx context.Context, held *Held) error) error {
	return c.call("Do", true).do(ctx, work)
}

// Acquire waits for a grant. The rules are those of [Semaphore.Acquire].
func (c Custom) Acquire(ctx context.Context) (*Held, error) {
	return c.call("Acquire", true).acquire(ctx)
}

// TryAcquire returns [ErrBusy] if the kind grants nothing now. The rules are those of [Semaphore.TryAcquire].
func (c Custom) TryAcquire(ctx context.Context) (*Held, error) {
	return c.call("Acquire", false).acquire(ctx)
}

// Take waits for a grant of a kind that has UseWithin. Start the work at once; there is nothing to release.
func (c Custom) Take(ctx context.Context) error {
	_, err := c.call("Take", true).take(ctx)
	return err
}

// call returns a request that is refused if the kind does not have this method.
func (c Custom) call(method string, wait bool) *request {
	r := c.request(wait)
	switch {
	case c.kind.isConsumed() && method != "Take":
		r.refuse(because(ErrRefused, "the Kind has UseWithin, so nobody holds its grants: call Take"))
	case !c.kind.isConsumed() && method == "Take":
		r.refuse(because(ErrRefused, "the Kind has no UseWithin, so its grants are held: call Do"))
	case c.kind.HoldersReport && method == "Acquire":
		r.refuse(because(ErrRefused, "the Kind has HoldersReport, so a holder must report its outcome: call Do"))
	}
	return r
}
