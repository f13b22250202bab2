package plugin

import "konductor.io/plugin/internal/host"

// Kind declares a primitive, its claims, its verbs and its policy. The host grants each claim separately.
type Kind[Spec, Fields, State, Status any] struct {
	// Group is the API group: a domain that you control. A published kind can never move.
	Group string
	// A claim names its primitive in a field like the primitive's kind: spec.sequence for a Sequence.
	Primitive, Claim Resource
	// Verbs become "kondctl KIND VERB NAME".
	Verbs []Verb

	// Decide is called whenever the primitive or one of its claims changes. It gives verdicts, fills in the Status, and
	// may change the State. It must be pure: no clock, I/O, goroutines or global variables, and no order that comes from
	// a map. If it sees its own result, it must change nothing more.
	//
	// After an error or a panic the decision is dropped. The primitive then grants nothing, and shows the message.
	Decide func(*Primitive[Spec, Fields, State, Status], *Decision) error
	// Describe states facts for kondctl why, kondctl top and Gates. It is optional, and as pure as Decide.
	Describe func(*Primitive[Spec, Fields, State, Status], *Facts) error
	// ValueWord says what VALUE is in a wait for KIND/NAME=VALUE, such as "step". Empty: the host refuses every value.
	ValueWord string

	// HoldersReport makes each holder report its [Claim.Outcome]. It then holds until [Decision.Finish].
	HoldersReport bool
	// CountsFailures makes the host count the holders that fail, for [Primitive.FailuresInARow] and status.failures.
	// A failed holder holds until the host has deleted its claim. The plugin then needs a host with ABI 1.7.
	CountsFailures bool
	// Pauses adds spec.pause and spec.pauseAfterFailures, and needs CountsFailures. During a pause [Decision.Grant]
	// returns false, and the host tells the waiting claims why they wait.
	Pauses bool
	// AlwaysWaits makes kondctl wait for the grant, also without --wait.
	AlwaysWaits bool
	// UnitsField names an integer that the host adds to a claim's spec, for [Claim.Units]. A verb may have it as a flag.
	UnitsField string
	// IdentityField names a string of Fields, such as "key". A holder then has one claim for each value.
	IdentityField string
	// SinceField names a time.Time of Spec, which a verb of [Reset] sets to the present.
	SinceField string
	// GivenWord names the value of [Decision.GrantValue]. With "item", the holder finds it in KONDUCTOR_ITEM.
	GivenWord string
}

// Resource names a custom resource.
type Resource struct {
	Kind   string // such as "Sequence"
	Plural string // empty: the kind in lower case, and an s
	Short  string // optional
	Doc    string
}

// Verb binds a word to an action of kondctl. Flags such as --wait, --timeout and --ttl come with the action.
type Verb struct {
	Name    string
	Action  Action
	Summary string // one line for --help
	// Flags has JSON names of fields: of Spec for Create and Set, and otherwise of Fields. "maxAge" becomes --max-age.
	Flags []string
}

// Action is what kondctl does for a verb.
type Action int32

// The values are those of konductor/abi/commands.h.
const (
	Acquire Action = 1  // gets a grant, and keeps it after kondctl has ended
	Run     Action = 2  // holds a grant while a command runs
	Hold    Action = 3  // holds a grant until kondctl is stopped
	Renew   Action = 4  // extends a grant
	Release Action = 5  // deletes a claim
	Show    Action = 9  // shows a primitive and its claims
	List    Action = 10 // lists primitives
	Create  Action = 11 // creates a primitive
	Delete  Action = 12 // deletes a primitive
	Set     Action = 13 // changes a primitive
	Reset   Action = 17 // sets the kind's SinceField to the present
	Pause   Action = 18 // pauses a primitive of a kind with Pauses
	Resume  Action = 19 // ends a pause, and resets the count of failures
)

// AnyKind is a [Kind] of any types.
type AnyKind interface {
	Compile() (host.Kind, error)
}

// Plugin is the content of one library.
type Plugin struct {
	name, version string
	kinds         []AnyKind
}

// New declares the plugin NAME.so. The version is a semantic one, such as "1.0.0". Write both as literals, because CMake
// reads them for the packages.
func New(name, version string, kinds ...AnyKind) Plugin {
	return Plugin{name, version, kinds}
}
