package calls_test

import (
	"net/url"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
)

// A message under Idempotent has no broker.Delivery in its context. Its key has an alias, so its row has a pointer.
func TestIdempotentFindsACallThatARestoreHasLost(t *testing.T) {
	t.Parallel()
	r := newRestoreRig(t, "sqlite")
	r.story(t, acquirer{search: "reference"})
	r.acquirer.charges["1"] = 1
	r.write(func(q *sqldb.Tx) { // so long ago that only the first time makes a doubt
		r.store.BeginRestore(q, time.Now().Add(-2*time.Hour))
		r.store.SetPhase(q, r.store.RestoreIn(q).ID, "done")
	})
	once, err := stack.NewIdempotent(r.caller, middleware.Config{Consumer: "pay"})
	testkit.Must(t, err)

	first := wire.FormatFirstTime(time.Now().Add(-3 * time.Hour))
	msg := message.NewMessage("m1", []byte("1"))
	msg.Metadata = message.Metadata{"Event_Id": "e1", wire.HeaderFirstTime: first}
	handle := once.Middleware(func(*message.Message) ([]*message.Message, error) {
		t.Error("the request was repeated")
		return nil, nil
	})
	testkit.Until(t, "the message is processed", func() bool {
		_, err := handle(msg)
		return err == nil
	})

	var metadata string
	testkit.Must(t, r.db.QueryRow("SELECT metadata FROM sekali_outbox").Scan(&metadata))
	if values, _ := url.ParseQuery(metadata); values.Get(wire.HeaderFirstTime) != first {
		t.Errorf("the answer has the metadata %q, want the first time %s", metadata, first)
	}
	if done := testkit.Count(t, r.db, "SELECT count(*) FROM sekali_calls WHERE state = 'done'"); done != 1 {
		t.Errorf("%d rows are done, want the call", done)
	}
}
