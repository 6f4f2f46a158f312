package queued_test

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestOnlyACopyOfTheRetryInFrontIsLeftOutOfItsLane(t *testing.T) {
	t.Parallel()
	event := func(uuid, kind string) queued.Row {
		msg := message.NewMessage(uuid, []byte(`{"order":7}`))
		msg.Metadata.Set("type", kind)
		return queued.Row{Message: msg, Lane: "a", Key: "7"}
	}

	u := newFaultyQueue(t)
	testkit.Must(t, u.PutLast(t.Context(), event("a1", "paid")))
	_, err := u.PutBehind(t.Context(), event("a2", "paid"), event("a3", "shipped"))
	testkit.Must(t, err)
	u.wantState("a1 (a3)")
}
