package outbox

import "testing"

func TestARoundIsRecognizedInTheNamesOfEachBroker(t *testing.T) {
	for _, c := range []struct {
		consumer, topic, separator string
		want                       bool
	}{
		{"/eu/shop.charge", "charge", "", true},
		{"charge.requests", "charge", "", false},
		{"charge", "queue://charge", "", true},
		{"charge::shop.charge", "topic://charge", "", true},
		{"charge.shop", "charge", ".", true},
		{"charge.requests.shop", "charge", ".", false},
		{"orders.charge", "charge", ".", false},
		{"orders.charge@events", "charge", ".", true},
	} {
		if got := isNamedAfter(c.consumer, c.topic, c.separator); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
