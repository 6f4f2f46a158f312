package replay_test

import (
	"context"
	"testing"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testkit"
)

func TestRecoverStartsARestoredServiceAndGivesItWhatItLacks(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		orders := r.start().process(5)
		r.stock.stop()
		r.lose(orders[2:]...)
		queued := r.place(2)

		recovery := replay.Recovery{Restored: []string{"stock"}, Start: func(context.Context) error {
			r.stock.start()
			return nil
		}}
		if replay.Recover(t.Context(), replay.Config{Consumer: r.consumer()}, recovery, note, r.services()...) == nil {
			t.Fatal("a recovery of one consumer is accepted")
		}
		testkit.Must(t, replay.Recover(t.Context(), r.config, recovery, note, r.services()...))

		if got := r.ran(); len(got) != len(orders)+len(queued) {
			t.Fatalf("when Recover has returned, these ran: %q", got)
		}
		r.ranOnce(orders, queued, r.process(1))
	})
}
