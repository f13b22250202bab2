// Package plugin adds kinds to Konductor, in Go.
//
// A plugin is an ordinary package that declares a [Kind], and exports it as the variable Plugin:
//
//	var Plugin = plugin.New("sequence", "1.0.0", kind)
//
// Package plugintest tests it without a cluster, and the command build-plugin makes the library that hosts load.
//
// # Types
//
// A kind has four structs. Use struct{} for one that you do not need.
//
//   - Spec has your fields of the primitive's spec.
//   - Fields has your fields of a claim's spec: integers, strings, booleans and [Duration], or pointers to them.
//   - State is what the kind remembers, up to 64 KiB. Only what encoding/json writes is remembered.
//   - Status has your fields of the primitive's status. It has no maps.
//
// The schemas of the CRDs come from the tags of Spec, Fields and Status:
//
//	json:"steps"     the name. The field is required without omitempty, omitzero or a default
//	doc:"steps is…"  the description, which every field needs. It is also the help of the field's flag
//	min:"1" max:"9"  the range of an integer or a Duration; the length of a string or a slice
//	enum:"Idle Done" the values of a string. Those of the status field "phase" are the kind's phases
//	default:"3"      what the API server sets if the field is absent
//	column:"STEPS"   shows the field in kubectl get, and in the verb of [List]
//
// The host adds the common fields, such as ttl, holder and conditions.
//
// # What needs C or C++
//
// This package does not support:
//
//   - claims that are only counted, kinds without claims, and watching other objects
//   - grants that are used up, and refunds of grants whose work never started
//   - letting newer work replace older work, and handing a grant over to another claim
//   - the traits KONDUCTOR_LIMITS_STARTS, KONDUCTOR_CLOSES and KONDUCTOR_YIELDS_NAME
//   - decisions that see only the first claims or the claims of some keys
//   - your own CEL rules, kubectl scale, short flags, flags for nested fields, and verbs that set a fixed value
package plugin
