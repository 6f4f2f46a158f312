//go:build long

package contract

import "testing"

// TestAllPairs runs every possible pair of values at least once.
func TestAllPairs(t *testing.T) { runSeeds(t, coveringSeeds(t)) }
