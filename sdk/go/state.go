package konductor

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// The values of status.phase.
const (
	phasePending  = "Pending"
	phaseGranted  = "Granted"
	phaseRevoking = "Revoking"
	phaseDenied   = "Denied"
	phaseExpired  = "Expired"
	phaseRevoked  = "Revoked"
	phaseFinished = "Finished"
	phaseOpen     = "Open"
	phaseFailed   = "Failed"
)

// A state has the fields that this package reads, of a claim or a primitive. A nil *state is an absent object.
type state struct {
	Metadata metadata `json:"metadata"`
	Spec     spec     `json:"spec"`
	Status   status   `json:"status"`
}

type metadata struct {
	UID               types.UID   `json:"uid"`
	ResourceVersion   string      `json:"resourceVersion"`
	Generation        int64       `json:"generation"`
	CreationTimestamp metav1.Time `json:"creationTimestamp"`
	DeletionTimestamp string      `json:"deletionTimestamp"`
	Annotations       annotations `json:"annotations"`
}

type annotations struct {
	Confirms string `json:"sync.konductor.io/confirms"`
}

type spec struct {
	Reusable  bool   `json:"reusable"`
	RenewTime string `json:"renewTime"`
}

type status struct {
	Phase              string          `json:"phase"`
	Conditions         []condition     `json:"conditions"`
	Token              int64           `json:"token"`
	TTL                metav1.Duration `json:"ttl"`
	Given              string          `json:"given"`
	GrantedAt          metav1.Time     `json:"grantedAt"`
	Grace              metav1.Duration `json:"grace"`
	RetryAfterSeconds  int64           `json:"retryAfterSeconds"`
	Remainder          int             `json:"remainder"`
	Schedule           schedule        `json:"schedule"`
	TakesOutcome       bool            `json:"takesOutcome"`
	PrimitiveUID       string          `json:"primitiveUID"`
	ObservedGeneration int64           `json:"observedGeneration"`
	OpenedRound        int64           `json:"openedRound"`
	Until              any             `json:"until"` // a string in a Window; another kind may use the name for any type
}

// A schedule has further units of a grant, which are due one interval apart.
type schedule struct {
	Units    int           `json:"units"`
	Interval time.Duration `json:"intervalNanoseconds"`
}

type condition struct {
	Type    string `json:"type"`
	Status  string `json:"status"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

// The operator stores defaultWaitMessage in a waiting claim if the plugin gives none. The bytes are part of the stored
// format, because no other field tells such a claim from one with a plugin's message.
const defaultWaitMessage = "its turn has not come"

func (c condition) hasDefaultMessage() bool { return c.Message == defaultWaitMessage }

var errUnreadable = errors.New("the object cannot be read")

// decode takes the results of a request of the dynamic client.
func decode(object *unstructured.Unstructured, err error) (*state, error) {
	if err != nil {
		return nil, err
	}
	var s state
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &s); err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreadable, err)
	}
	return &s, nil
}

// decodeOrAbsent is like decode, but an absent object is no error.
func decodeOrAbsent(object *unstructured.Unstructured, err error) (*state, error) {
	if isAbsent(err) {
		return nil, nil
	}
	return decode(object, err)
}

// exists reports whether the object is there, and is not being deleted.
func (s *state) exists() bool {
	return s != nil && s.Metadata.DeletionTimestamp == ""
}

// is reports whether the object exists, and is not another one of the same name.
func (s *state) is(uid types.UID) bool {
	return s.exists() && s.Metadata.UID == uid
}

// condition returns the condition of this type, or an empty one.
func (s *state) condition(conditionType string) condition {
	for _, c := range s.Status.Conditions {
		if c.Type == conditionType {
			return c
		}
	}
	return condition{}
}

// String returns the reason and the message, as far as they are set.
func (c condition) String() string {
	if c.Reason == "" || c.Message == "" {
		return cmp.Or(c.Reason, c.Message, "no reason is given")
	}
	return c.Message + " (" + c.Reason + ")"
}
