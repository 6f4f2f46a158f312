//go:build long

package calls_test

import (
	"flag"
	"fmt"
	"testing"
)

var modelSeeds = flag.Uint64("seeds", 2000, "the number of calls that TestModelOfCallsWithManySeeds draws")

func TestModelOfCallsWithManySeeds(t *testing.T) {
	const first, parts = 5000, 2
	seeds := *modelSeeds / parts
	for part := range uint64(parts) {
		t.Run(fmt.Sprint(part), func(t *testing.T) {
			t.Parallel()
			checkModel(t, first+part*seeds, seeds, false)
			checkModel(t, first+part*seeds, seeds/2, true)
		})
	}
}
