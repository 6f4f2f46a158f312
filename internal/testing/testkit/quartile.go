package testkit

import "slices"

// LowerQuartile estimates a count, such as the round trips of a message, from a fixed number of samples. Background work,
// such as a heartbeat, can only add to a sample. The lowest sample would hide a cost that all but one message have.
func LowerQuartile(samples []int) int { return slices.Sorted(slices.Values(samples))[len(samples)/4] }
