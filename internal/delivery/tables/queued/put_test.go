package queued_test

import (
	"net/url"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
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

func TestARowFromRabbitMQHasItsDeliveryUnderANameThatIsMasked(t *testing.T) {
	t.Parallel()
	const name = "sekali-delivery-secret"
	u := newFaultyQueue(t)
	stored := func(row queued.Row) *inbound.AMQP {
		testkit.Exec(t, u.pool.DB, "DELETE FROM sekali_queued")
		testkit.Must(t, u.PutLast(t.Context(), row))

		var metadata string
		testkit.Must(t, u.pool.DB.QueryRow("SELECT metadata FROM sekali_queued").Scan(&metadata))
		values, err := url.ParseQuery(metadata)
		testkit.Must(t, err)

		return outboxrow.ReadDelivery(values.Get(name), nil)
	}

	sent := inbound.AMQP{RoutingKey: "order.placed"}
	row := rows("a1")[0]
	row.AMQP = &sent
	if got := stored(row); got == nil || got.RoutingKey != sent.RoutingKey {
		t.Errorf("the row has the delivery %+v", got)
	}

	forged, err := outboxrow.Delivery(sent)
	testkit.Must(t, err)
	row = rows("a2")[0]
	row.Message.Metadata.Set(name, forged)
	if got := stored(row); got != nil {
		t.Errorf("a producer's header has become the delivery %+v", got)
	}
}
