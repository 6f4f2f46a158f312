package cli

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestResolveSendsALetterThatCameBackTooOften(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newEmptyDesk(t, p)
		d.courier()
		d.uncertain("a")
		for range 3 {
			d.call("dlq", "redrive", "--key", "a", "--why", "try again")
			d.awaitLetters(1)
		}
		d.call("dlq", "redrive", "--key", "a", "--why", "try again").wants(exitLeft, "parked")

		d.call("calls", "resolve", "1", "--not-made", "--why", "the courier found nothing").wants(exitDone)
		d.until("the call is made again", func() bool { return d.depth("courier.answered") == 1 })
	})
}
