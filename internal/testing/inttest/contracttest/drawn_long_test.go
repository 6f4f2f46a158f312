//go:build long

package contracttest

import "testing"

// TestAllPairs runs the part of the covering array that TestCombinations leaves out.
func TestAllPairs(t *testing.T) { runSeeds(t, coveringSeeds(t)[quickDraws:]) }
