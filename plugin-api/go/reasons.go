package plugin

// The reasons that this package writes for each plugin. The comments become reference/reasons.md in Konductor's manual.
const (
	// Normal: the reason of the condition Ready if the plugin does not set that condition.
	servingReason = "Serving"
	// Warning: A plugin has stored an integer that does not fit into an `int64`, so the API server rounds it.
	// Tell the plugin's author.
	stateRoundedReason = "StateRounded"
)
