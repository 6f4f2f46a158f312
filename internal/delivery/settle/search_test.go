package settle

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestSearchIsolatesFailingMessagesCheaply(t *testing.T) {
	_, box, err := testinbox.Databases["sqlite"](t)
	if err == nil {
		err = box.Register(t.Context(), inbox.Consumer{Name: "c"})
	}
	if err != nil {
		t.Fatal(err)
	}
	s := New(Config{Inbox: box, Key: inbox.DefaultKey, Policy: delays(), Logger: slog.New(slog.DiscardHandler)})
	random := rand.New(rand.NewPCG(1, 0))

	const size = 120
	for round, failing := range []int{1, 1, 1, 1, 1, 1, 2, 5, size} {
		batch := make([]*member[*delivered], size)
		for i := range batch {
			claim := inbox.Claim{Consumer: "c", Key: fmt.Sprint(round, "-", i)}
			batch[i] = &member[*delivered]{
				ctx: t.Context(), in: new(inbound.Delivery), message: new(delivered), claim: claim, done: make(chan bool, 2),
			}
		}
		bad := make(map[*delivered]bool)
		for _, i := range random.Perm(size)[:failing] {
			bad[batch[i].message] = true
		}

		rolledBack, committed := 0, make(map[*delivered]int)
		NewBatcher(s, func(_ context.Context, msgs []*delivered, _ []context.Context) error {
			if slices.ContainsFunc(msgs, func(m *delivered) bool { return bad[m] }) {
				rolledBack += len(msgs)
				return errBroken
			}
			for _, m := range msgs {
				committed[m]++
			}
			return nil
		}).runBatch(batch)

		for i, w := range batch {
			if n := committed[w.message]; len(w.done) != 1 || n > 1 || <-w.done != (n == 1) {
				t.Fatalf("round %d: message %d was committed %d times, and was told otherwise", round, i, n)
			}
		}
		if alone := size - len(committed); alone > failing*batchFew {
			t.Errorf("round %d: %d messages run alone, because %d fail", round, alone, failing)
		}
		if most := size*3/2 + batchFew; failing == 1 && rolledBack > most {
			t.Errorf("round %d: %d messages were rolled back, want at most %d", round, rolledBack, most)
		}
	}
}
