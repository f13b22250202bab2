package main

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"

	"konductor.io/plugin/internal/host"
)

// The ELF note has room for these lengths.
var (
	validName    = regexp.MustCompile(`^[a-z]([a-z0-9-]{0,45}[a-z0-9])?$`)
	validVersion = regexp.MustCompile(`^[0-9]+\.[0-9]+\.[0-9]+([-+][0-9A-Za-z.+-]+)?$`)
)

// inC returns the definition of konductor_plugin_v1, and the ELF note.
func inC(plugin host.Plugin) (string, error) {
	switch {
	case !validName.MatchString(plugin.Name):
		return "", fmt.Errorf("the name %q in plugin.New is no lower-case DNS label of at most 47 bytes", plugin.Name)
	case !validVersion.MatchString(plugin.Version) || len(plugin.Version) > 31:
		return "", fmt.Errorf("the version %q in plugin.New is not of the form 1.2.3, with at most 31 bytes", plugin.Version)
	case len(plugin.Kinds) == 0:
		return "", errors.New("plugin.New has no kind")
	}
	var c strings.Builder
	c.WriteString(`#include <konductor/plugin.h>
int32_t konductor_go_decide(size_t, const konductor_input*, const konductor_sink*);
int32_t konductor_go_describe(size_t, const konductor_question*, const konductor_facts_sink*);
`)
	var kinds []string
	for i, kind := range plugin.Kinds {
		// A host does not say for which kind it calls, so each kind has its own functions.
		fmt.Fprintf(&c, "static int32_t decide%d(const konductor_input* i, const konductor_sink* s) { return konductor_go_decide(%[1]d, i, s); }\n", i)
		if kind.HasFacts {
			fmt.Fprintf(&c, "static int32_t describe%d(const konductor_question* q, const konductor_facts_sink* s) { return konductor_go_describe(%[1]d, q, s); }\n", i)
		}
		kinds = append(kinds, kindInC(i, kind))
	}
	fmt.Fprintf(&c, "const konductor_plugin konductor_plugin_v1 = {sizeof(konductor_plugin), KONDUCTOR_ABI_MAJOR, %d, 0, %s, %s, %s};\n",
		plugin.MinMinor(), str(plugin.Name), str(plugin.Version), array("konductor_kind* const", kinds))
	fmt.Fprintf(&c, "KONDUCTOR_DECLARE_NOTE(%q, %q, %d);\n", plugin.Name, plugin.Version, plugin.MinMinor())
	return c.String(), nil
}

func kindInC(index int, kind host.Kind) string {
	var fields, commands, extensions []string
	for _, field := range kind.ClaimFields {
		fields = append(fields, fmt.Sprintf("{%s, %d}", str(field.Path), field.Type))
	}
	for _, command := range kind.Commands {
		commands = append(commands, commandInC(command))
	}
	if kind.HasFacts {
		facts := growing("konductor_facts", fmt.Sprint(".describe = describe", index), str(kind.Phases), str(kind.ValueWord))
		extensions = append(extensions, "{KONDUCTOR_STR(KONDUCTOR_FACTS), "+facts+"}")
	}
	traits := "0"
	if kind.HoldersReport {
		traits += " | KONDUCTOR_HOLDERS_REPORT"
	}
	if kind.AlwaysWaits {
		traits += " | KONDUCTOR_ALWAYS_WAITS"
	}
	if kind.CountsFailures {
		traits += " | KONDUCTOR_COUNTS_FAILURES"
	}
	if kind.Pauses {
		traits += " | KONDUCTOR_PAUSES"
	}
	columns := append(columnsInC("KONDUCTOR_OF_PRIMITIVE", kind.Primitive), columnsInC("KONDUCTOR_OF_CLAIM", kind.Claim)...)
	return growing("konductor_kind",
		".mode = KONDUCTOR_MODE_GRANTED",
		".claim_lifetime = KONDUCTOR_WITH_POD",
		".group = "+str(kind.Group),
		".names = "+namesInC(kind.Primitive),
		".description = "+str(kind.Primitive.Description),
		".spec_schema = "+str(kind.Primitive.SpecSchema),
		".status_schema = "+str(kind.StatusSchema),
		".claim = "+namesInC(kind.Claim),
		".claim_description = "+str(kind.Claim.Description),
		".claim_spec_schema = "+str(kind.Claim.SpecSchema),
		".primitive_field = "+str(kind.PrimitiveField),
		".units_field = "+str(kind.UnitsField),
		".identity_field = "+str(kind.IdentityField),
		".since_field = "+str(kind.SinceField),
		".given_word = "+str(kind.GivenWord),
		".traits = "+traits,
		".claim_fields = "+array("konductor_field", fields),
		".columns = "+array("konductor_column", columns),
		".commands = "+array("konductor_command* const", commands),
		".extensions = "+array("konductor_extension", extensions),
		fmt.Sprint(".decide = decide", index))
}

func namesInC(of host.Resource) string {
	return fmt.Sprintf("{%s, %s, %s, %s}", str(of.Kind), str(of.Plural), str(of.Singular), str(of.Short))
}

func columnsInC(place string, of host.Resource) (columns []string) {
	for _, c := range of.Columns {
		columns = append(columns, fmt.Sprintf("{%s, 0, %s, %s, %s, %s}", place, str(c.Name), str(c.Type), str(c.Path), str(c.Description)))
	}
	return columns
}

func commandInC(command host.Command) string {
	var flags []string
	for _, f := range command.Flags {
		required := 0
		if f.Required {
			required = 1
		}
		flags = append(flags, fmt.Sprintf("{%s, %s, %s, %s, %d, %d, %s, %s}",
			str(f.Name), str(f.Placeholder), str(f.Help), str(f.Path), f.Type, required, integer(f.Minimum), integer(f.Maximum)))
	}
	return growing("konductor_command", fmt.Sprint(command.Action), str(command.Verb), str(command.Summary), array("konductor_flag", flags))
}

// growing returns a pointer to a struct that begins with its size. Outside of functions, such a literal is static.
func growing(cType string, members ...string) string {
	return fmt.Sprintf("&(const %s){sizeof(%[1]s),\n%s}", cType, strings.Join(members, ",\n"))
}

// array returns two members: the pointer, and the count that follows each pointer in the ABI.
func array(cType string, elements []string) string {
	if len(elements) == 0 {
		return "NULL, 0"
	}
	return fmt.Sprintf("(const %s[]){%s}, %d", cType, strings.Join(elements, ",\n"), len(elements))
}

func integer(value int64) string {
	if value == math.MinInt64 {
		return "INT64_MIN" // C has no literal for it
	}
	return fmt.Sprint(value)
}

// str escapes all that could end a C string, a line or the Go comment around them, or begin a trigraph.
func str(text string) string {
	var escaped strings.Builder
	for _, b := range []byte(text) {
		if b < ' ' || b > '~' || strings.IndexByte(`"\*?`, b) >= 0 {
			fmt.Fprintf(&escaped, `\%03o`, b)
		} else {
			escaped.WriteByte(b)
		}
	}
	return `KONDUCTOR_STR("` + escaped.String() + `")`
}
