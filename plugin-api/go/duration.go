package plugin

import "konductor.io/plugin/internal/schema"

// Duration embeds a time.Duration, and is a string such as "1h30m" in objects.
type Duration = schema.Duration
