//go:build long

package cli

import (
	"context"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// This takes the ten seconds of the lease.
func TestAnotherInstanceContinuesTheRedriveOfOneThatDied(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		r := newBranch(s, &memory{name: "nats"}, "stock", 3)
		ended, release := r.redriving(t.Context())
		r.pool.Close() // it can store nothing more
		r.stop()
		release()

		r.start()
		receive(t, "the command ends", ended).wants(exitDone, "done, looked at 3 letters", "3 sent")
		r.hasHandled(3)
	})
}

// This takes the 30 seconds for which a run repeats unconfirmed letters.
func TestARedriveThatIsNotConfirmedIsNotDone(t *testing.T) {
	t.Parallel()
	b := &memory{name: "nats"}
	r := newBranch(newShop(t, places[0]), b, "stock", 3)
	r.fixed.Store(true)
	b.answer.Store(new(func(context.Context) error { return errors.New("no route to host") }))
	r.call("dlq", "redrive", "--queue", "stock", "--why", "fixed").
		wants(exitLeft, "paused", "3 unconfirmed", "no route to host", "--resume")

	b.answer.Store(nil)
	r.call("dlq", "redrive", "--resume", r.lastRun()).wants(exitDone, "3 sent")
	r.hasHandled(3)
}

// The short --timeout, which ends the collection, also limits the healthy steps.
func TestTimedTheCLIWorksOnAnActiveMQThatCannotCount(t *testing.T) {
	testkit.FullOnly(t)
	r := onActiveMQ(t, testkit.StartStockActiveMQ(t).URL(), 1)
	r.stop()
	r.put(r.service+".dlq", "more")

	r.call("status").wants(exitLeft, "? 0 1+", "add <statisticsBrokerPlugin/>")
	r.call("inbox", "purge", r.service, "--keep", "90d", "--why", "x").wants(exitDone, "are not kept", "statisticsBrokerPlugin")
	r.call("dlq", "collect", r.service+".dlq", "--until-empty", "--timeout", "3s").
		wants(exitDone, "Collected 1 letter", "the broker does not say what is left")
	r.call("dlq", "redrive", "--queue", r.service, "--accept-unknown", "--why", "fixed").wants(exitDone, "2 sent")
}
