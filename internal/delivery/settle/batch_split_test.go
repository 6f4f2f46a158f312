package settle

import (
	"context"
	"fmt"
	"log/slog"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestMessagesRunAloneAfterAnUnknownCommitOfTheirBatch(t *testing.T) {
	db := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Must(t, testinbox.Migrate(t, "sqlite", db.DB))
	box, err := testinbox.Inbox(t, "sqlite", db.DB, inbox.Config{Service: "test"})
	testkit.Must(t, err)
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "c"}))
	s := New(Config{Inbox: box, Key: inbox.DefaultKey, Policy: delays(), Logger: slog.New(slog.DiscardHandler)})

	batch := make([]*member[*delivered], batchFew+1)
	for i := range batch {
		claim := inbox.Claim{Consumer: "c", Key: fmt.Sprint(i)}
		batch[i] = &member[*delivered]{
			ctx: t.Context(), in: new(inbound.Delivery), message: new(delivered), claim: claim, done: make(chan bool, 1),
		}
	}

	lost := db.LoseCommit("processed_messages", false)
	NewBatcher(s, func(context.Context, []*delivered, []context.Context) error { return nil }).runBatch(batch)
	if !lost() {
		t.Fatal("the batch did not reach its COMMIT")
	}
	for i, w := range batch {
		if done := <-w.done; done || w.blamed {
			t.Errorf("message %d: done %t, blamed %t; want neither", i, done, w.blamed)
		}
	}
}
