package host

import "time"

// Input is konductor_input.
type Input struct {
	Namespace, Name, UID string
	Spec, State          []byte // JSON objects
	Created, Now         time.Time
	MaxGrants            int
	FailuresInARow       int
	Claims               []Claim
}

// Claim is konductor_claim.
type Claim struct {
	UID, Key, Holder             string
	Holds, Revoked, NoWait       bool
	Units, Priority, Token       int64
	Created, GrantedAt, Deadline time.Time
	Outcome, Given               string
	Fields                       []Value
}

// Value is konductor_value.
type Value struct {
	Present bool
	Integer int64
	String  string
}

// VerdictKind is konductor_verdict_kind.
type VerdictKind int32

// The verdicts that this module gives.
const (
	Wait      VerdictKind = 1
	Grant     VerdictKind = 2
	Deny      VerdictKind = 4
	Revoke    VerdictKind = 5
	Finish    VerdictKind = 7
	Satisfied VerdictKind = 8
)

// Verdict is konductor_verdict, for the claim at Index of the input.
type Verdict struct {
	Index                  int
	Kind                   VerdictKind
	Reason, Message, Given string
	Grace                  time.Duration
}

// Condition is a condition of the primitive.
type Condition struct {
	Type            string
	Status          bool
	Reason, Message string
}

// Event is a Kubernetes Event on the primitive.
type Event struct {
	Warning         bool
	Reason, Message string
}

// Plan is all that a decision gives to konductor_sink.
type Plan struct {
	Verdicts    []Verdict
	State       []byte // nil: unchanged
	Status      []byte // a merge patch that names every field
	Conditions  []Condition
	Events      []Event
	LookAgainAt time.Time
}

// Question is konductor_question.
type Question struct {
	Input
	HasClaims bool
	Status    []byte
	Value     string
}

// Usage is the arguments of konductor_facts_sink.usage.
type Usage struct {
	Limit, Used int
	Summary     string
}

// Blocked is the arguments of konductor_facts_sink.blocked.
type Blocked struct {
	Index  int
	Behind []int
	Until  time.Time
}

// Facts is all that a description gives to konductor_facts_sink.
type Facts struct {
	Usage        *Usage
	Availability int32 // 0: not stated
	Message      string
	Blocked      []Blocked
	ChangesAt    time.Time
	Remarks      []string
}

// Panic is the error for a panic of the author's function.
type Panic string

func (p Panic) Error() string { return string(p) }
