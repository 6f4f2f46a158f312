package cli

import (
	"slices"
	"testing"
)

// keep stores sent messages as a relay does.
func (d *desk) keep(eventID, metadata string) {
	d.t.Helper()
	at := map[bool]string{true: "4102444800000", false: "'2100-01-01 00:00:00'"}[d.place.name == places[0].name]
	d.exec("INSERT INTO sekali_sent (event_id, topic, uuid, metadata, payload, broker, sent_at, keep_until) " +
		"VALUES ('" + eventID + "', 'orders.shipped', '', '" + metadata + "', '', '', " + at + ", " + at + ")")
}

func TestExplainShowsSentMessagesAndEraseDeletesThem(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.create("outbox", "replay")
	d.fix()
	d.publish("orders.stock", "order-1", "{}")
	d.processed("order-1")
	d.keep("order-1", "")
	d.keep("label-1", "sekali_cause_consumer=orders.stock&sekali_cause_key=order-1")
	d.keep("label-2", "correlation_id=order-1&sekali_cause_consumer=orders.stock&sekali_cause_key=order-2")

	d.call("explain", "label-1").wants(exitDone, "Sent (", "orders.shipped", "2100-01-01", "sent, but no consumer has a claim")
	var unclaimed []any
	for _, line := range d.call("explain", "order-1", "--json").wants(exitDone).lines() {
		if sent, ok := line["sent"].(map[string]any); ok {
			unclaimed = append(unclaimed, sent["event_id"], sent["unclaimed"])
		}
	}
	if want := []any{"order-1", nil, "label-1", true, "label-2", true}; !slices.Equal(unclaimed, want) {
		t.Errorf("sent and unclaimed: %v, want %v", unclaimed, want)
	}

	d.call("erase", "order-1", "--why", "x", "--yes").wants(exitLeft, "Erased order-1: 2 sent messages.", "label-2")
	d.call("explain", "label-1").wants(exitFailed, "nothing is known")
	d.call("explain", "label-2").wants(exitDone)
}
