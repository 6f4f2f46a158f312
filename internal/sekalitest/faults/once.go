package faults

import (
	"testing"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Consumer is the name under which Once claims its messages.
const Consumer = "sekalitest"

// Handler is what Once tests.
type Handler struct {
	// Inbox is in the Place, and has the Consumer.
	Inbox *inbox.Inbox
	// Key is the consumer's rule.
	Key inbox.Key
	// Metadata is that of a message that has none of its own.
	Metadata map[string]string
	// Calls is nil unless the handler makes calls.
	Calls *calls.Config
	// Effects count what happens outside of the database.
	Effects []*Counter
	// New returns the handler of a new instance, as a sekalitest.Handler.
	New func() any
}

// Once plays all stories on one handler, and reports the first mistake.
func Once[M any](t testing.TB, p *Place, msg M, h Handler) {
	t.Helper()
	s := &single[M]{Handler: h, t: t, wire: p.wire}
	for _, one := range split(msg) {
		key, err := keyOf(h.Key, one)
		if err != nil {
			t.Fatalf("sekalitest: %v", err)
		}
		s.msgs = append(s.msgs, parcel{one, key})
	}
	if len(s.msgs) == 0 {
		t.Fatalf("sekalitest: the batch is empty: give it two messages or more")
	}

	err := p.database.startTest(t.Context())
	if err == nil && h.Calls != nil {
		err = s.openLedger(p.database)
	}
	if err != nil {
		t.Fatalf("sekalitest: %v", err)
	}

	b := &bench{Place: p, t: t, subject: s, traits: traits{calls: h.Calls, batch: len(s.msgs) > 1}, effects: h.Effects}
	if failure := b.test(); failure != "" {
		t.Errorf("\n%s", failure)
	}
	b.logGaps("sekalitest")
	if len(h.Effects) == 0 {
		t.Logf("sekalitest: not compared: effects outside of the database, because the test has no Counter")
	}
}
