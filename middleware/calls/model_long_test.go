//go:build long

package calls_test

import (
	"fmt"
	"testing"
)

func TestModelOfCallsWithManySeeds(t *testing.T) {
	const parts, seeds = 2, 5000
	for part := range uint64(parts) {
		t.Run(fmt.Sprint(part), func(t *testing.T) {
			t.Parallel()
			checkModel(t, (part+1)*seeds, seeds, false)
			checkModel(t, (part+1)*seeds, seeds/2, true)
		})
	}
}
