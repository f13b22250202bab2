package abi

/*
#include <konductor/plugin.h>

// Go cannot call function pointers. These also build each struct on C's stack, because Go may pass a string, but no
// memory that points to one.
static konductor_str str(_GoString_ text) { return (konductor_str){_GoStringPtr(text), _GoStringLen(text)}; }

static void verdict(konductor_sink* to, size_t index, int32_t kind, _GoString_ reason, _GoString_ message, int64_t grace,
                    _GoString_ given) {
  konductor_verdict verdict = {sizeof(verdict), kind, str(reason), str(message), grace, str(given)};
  to->verdict(to->context, index, &verdict);
}
static void state(konductor_sink* to, _GoString_ json) { to->state(to->context, str(json)); }
static void status(konductor_sink* to, _GoString_ json) { to->status(to->context, str(json)); }
static void condition(konductor_sink* to, _GoString_ type, _Bool status, _GoString_ reason, _GoString_ message) {
  to->condition(to->context, str(type), status ? KONDUCTOR_TRUE : KONDUCTOR_FALSE, str(reason), str(message));
}
static void event(konductor_sink* to, _Bool warning, _GoString_ reason, _GoString_ message) {
  to->event(to->context, warning ? KONDUCTOR_EVENT_WARNING : KONDUCTOR_EVENT_NORMAL, str(reason), str(message));
}
static void look_again_at(konductor_sink* to, int64_t time) { to->look_again_at(to->context, time); }

static void usage(konductor_facts_sink* to, int64_t limit, int64_t used, _GoString_ summary) {
  to->usage(to->context, limit, used, str(summary));
}
static void availability(konductor_facts_sink* to, int32_t answer, _GoString_ message) {
  to->availability(to->context, answer, str(message), (konductor_str){0});
}
static void blocked(konductor_facts_sink* to, size_t index, size_t* behind, size_t count, int64_t until) {
  to->blocked(to->context, index, behind, count, until);
}
static void changes_at(konductor_facts_sink* to, int64_t time) { to->changes_at(to->context, time); }
static void remark(konductor_facts_sink* to, _GoString_ text) { to->remark(to->context, str(text)); }
*/
import "C"

import (
	"time"
	"unsafe"

	"konductor.io/plugin/internal/host"
)

func writePlan(to *C.konductor_sink, plan *host.Plan) {
	for _, v := range plan.Verdicts {
		C.verdict(to, C.size_t(v.Index), C.int32_t(v.Kind), v.Reason, v.Message, C.int64_t(v.Grace.Microseconds()), v.Given)
	}
	if plan.State != nil {
		C.state(to, string(plan.State))
	}
	if plan.Status != nil {
		C.status(to, string(plan.Status))
	}
	for _, condition := range plan.Conditions {
		C.condition(to, condition.Type, C._Bool(condition.Status), condition.Reason, condition.Message)
	}
	for _, event := range plan.Events {
		C.event(to, C._Bool(event.Warning), event.Reason, event.Message)
	}
	if !plan.LookAgainAt.IsZero() {
		C.look_again_at(to, microseconds(plan.LookAgainAt))
	}
}

func writeFacts(to *C.konductor_facts_sink, facts *host.Facts) {
	if usage := facts.Usage; usage != nil {
		C.usage(to, C.int64_t(usage.Limit), C.int64_t(usage.Used), usage.Summary)
	}
	if facts.Availability != 0 {
		C.availability(to, C.int32_t(facts.Availability), facts.Message)
	}
	for _, blocked := range facts.Blocked {
		behind := make([]C.size_t, len(blocked.Behind))
		for i, index := range blocked.Behind {
			behind[i] = C.size_t(index)
		}
		C.blocked(to, C.size_t(blocked.Index), unsafe.SliceData(behind), C.size_t(len(behind)), microseconds(blocked.Until))
	}
	if !facts.ChangesAt.IsZero() {
		C.changes_at(to, microseconds(facts.ChangesAt))
	}
	for _, remark := range facts.Remarks {
		C.remark(to, remark)
	}
}

// microseconds rounds up, so that the host does not come back just before a deadline.
func microseconds(at time.Time) C.int64_t {
	if at.IsZero() {
		return 0
	}
	return C.int64_t(at.Add(time.Microsecond - 1).UnixMicro())
}
