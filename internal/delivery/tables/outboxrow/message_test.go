package outboxrow

import "testing"

func TestAMessageHasTheEventIDOfItsRow(t *testing.T) {
	for _, metadata := range []string{"", "a=b", "event_id=of+its+cause"} {
		msg, _ := Message("order+1%2F2", "uuid", metadata, nil)
		if got := msg.Metadata["event_id"]; got != "order 1/2" {
			t.Errorf("with the metadata %q, the event_id is %q", metadata, got)
		}
	}
}
