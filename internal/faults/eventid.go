package faults

// issued is an ID that Topic.EventID gave to a value.
type issued struct{}
