// Package host has what a plugin and its host exchange, as Go values without the author's types.
// Constants have the values of konductor/plugin.h, whose comments are the contract.
package host

// Plugin is konductor_plugin.
type Plugin struct {
	Name, Version string
	Kinds         []Kind
}

// MinMinor returns the oldest minor version of the ABI that has all that the plugin uses. cmake/KonductorPackage.cmake
// has the same rule.
func (p Plugin) MinMinor() int {
	for _, kind := range p.Kinds {
		if kind.CountsFailures {
			return 7
		}
	}
	return 4
}

// Kind is konductor_kind, with konductor_facts.
type Kind struct {
	Group                                string
	Primitive, Claim                     Resource
	StatusSchema                         string
	PrimitiveField, UnitsField           string
	IdentityField, SinceField, GivenWord string
	HoldersReport, AlwaysWaits           bool
	CountsFailures, Pauses               bool
	ClaimFields                          []Field
	Commands                             []Command
	HasFacts                             bool
	Phases, ValueWord                    string

	// Both return a panic of the author's function as an error.
	Decide   func(*Input) (*Plan, error)     `json:"-"`
	Describe func(*Question) (*Facts, error) `json:"-"`
}

// Resource is one of a kind's two custom resources.
type Resource struct {
	Kind, Plural, Singular, Short string
	Description, SpecSchema       string
	Columns                       []Column
}

// Column is konductor_column.
type Column struct{ Name, Type, Path, Description string }

// Type is konductor_value_type.
type Type int32

// The types of flags, and of a claim's fields.
const (
	String Type = 1 + iota
	Integer
	Boolean
	Duration
)

// Field is konductor_field.
type Field struct {
	Path string
	Type Type
}

// Command is konductor_command.
type Command struct {
	Action        int32
	Verb, Summary string
	Flags         []Flag
}

// Flag is konductor_flag.
type Flag struct {
	Field
	Name, Placeholder, Help string
	Required                bool
	Minimum, Maximum        int64
}
