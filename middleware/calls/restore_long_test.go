//go:build long

package calls_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestAnyHistoryWithRestoresOnEachDatabase(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		seeds := uint64(14)
		if database == "sqlite" {
			seeds = 210
		}
		checkHistories(t, database, 1000, seeds)
	})
}
