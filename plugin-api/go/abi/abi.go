// Package abi translates between the C ABI and Go. Only the code that build-plugin generates imports it.
//
// It copies all input, and C keeps no Go pointer beyond a call. So no memory of one side outlives a call on the other.
package abi

/*
// The headers: in Konductor's repository, and where this module is installed as PREFIX/share/konductor/go.
#cgo CFLAGS: -I${SRCDIR}/../../include -I${SRCDIR}/../../../../include
#include <konductor/plugin.h>
*/
import "C"

import (
	"errors"
	"fmt"
	"os"
	"time"
	"unsafe"

	"konductor.io/plugin"
	"konductor.io/plugin/internal/host"
)

var kinds []host.Kind

// Serve must be called by an init function. The runtime holds the host's first call back until those have returned.
func Serve(served plugin.Plugin) {
	compiled, err := served.Compile()
	if err != nil {
		panic(err) // build-plugin has compiled the same declarations
	}
	kinds = compiled.Kinds
}

const notUnderstood = 1

//export konductor_go_decide
func konductor_go_decide(kind C.size_t, input *C.konductor_input, sink *C.konductor_sink) C.int32_t {
	defer freeGarbage()
	in := readInput(input)
	plan, err := kinds[kind].Decide(&in)
	if err != nil {
		writePlan(sink, &host.Plan{Conditions: []host.Condition{{Type: "Ready", Reason: "NotUnderstood", Message: err.Error()}}})
		return notUnderstood
	}
	writePlan(sink, plan)
	return 0
}

//export konductor_go_describe
func konductor_go_describe(kind C.size_t, question *C.konductor_question, sink *C.konductor_facts_sink) C.int32_t {
	defer freeGarbage()
	facts, err := kinds[kind].Describe(&host.Question{Input: readInput(question.input),
		HasClaims: question.has_claims != 0, Status: []byte(text(question.status)), Value: text(question.value)})
	if errors.As(err, new(host.Panic)) {
		fmt.Fprintln(os.Stderr, err) // the sink of facts takes no error
	}
	if err != nil {
		return notUnderstood
	}
	writeFacts(sink, facts)
	return 0
}

// readInput checks struct_size only for members that minor 4 of the ABI lacks.
func readInput(from *C.konductor_input) host.Input {
	in := host.Input{
		Namespace: text(from.namespace_name), Name: text(from.name), UID: text(from.uid),
		Spec: []byte(text(from.spec)), State: []byte(text(from.state)),
		Created: timeOf(from.created), Now: timeOf(from.now), MaxGrants: int(from.max_grants),
		Claims: make([]host.Claim, from.claim_count),
	}
	if uintptr(from.struct_size) >= unsafe.Offsetof(from.failures_in_a_row)+unsafe.Sizeof(from.failures_in_a_row) {
		in.FailuresInARow = int(from.failures_in_a_row)
	}
	for i, claim := range unsafe.Slice(from.claims, from.claim_count) {
		fields := make([]host.Value, claim.field_count)
		for j, value := range unsafe.Slice(claim.fields, claim.field_count) {
			fields[j] = host.Value{Present: value.present != 0, Integer: int64(value.integer), String: text(value.string)}
		}
		in.Claims[i] = host.Claim{
			UID: text(claim.uid), Key: text(claim.key), Holder: text(claim.holder),
			Holds: claim.state != C.KONDUCTOR_WAITING, Revoked: claim.state == C.KONDUCTOR_REVOKING, NoWait: claim.no_wait != 0,
			Units: int64(claim.units), Priority: int64(claim.priority), Token: int64(claim.token),
			Created: timeOf(claim.created), GrantedAt: timeOf(claim.granted_at), Deadline: timeOf(claim.deadline),
			Outcome: text(claim.outcome), Given: text(claim.given), Fields: fields,
		}
	}
	return in
}

func text(from C.konductor_str) string { return C.GoStringN(from.data, C.int(from.size)) }

// timeOf returns UTC, so that the time zone of the host changes no decision.
func timeOf(microseconds C.int64_t) time.Time {
	if microseconds == 0 {
		return time.Time{}
	}
	return time.UnixMicro(int64(microseconds)).UTC()
}
