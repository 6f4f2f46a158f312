package console

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// lostBroker is a connection whose broker is unavailable. Nothing may ask it about a queue.
type lostBroker struct{ dlq.Broker }

func (lostBroker) VirtualHost() string { return "/" }

func (lostBroker) Ready() error { return errors.New("connection refused") }

func TestALostBrokerIsReportedWhileNoDatabaseNamesAQueue(t *testing.T) {
	s := newSystem(noLetters(t), Config{Broker: lostBroker{}})
	s.AddUnknown(system.PartInbox, "shop", errors.New("no route to host"))

	problems := health.Read(t.Context(), s, nil).Problems()

	testkit.Says(t, fmt.Sprint(problems), "the broker is unreachable: connection refused")
}

// foreignOutbox has the only method of the interface Outbox.
type foreignOutbox struct{ Outbox }

func TestAnOutboxThatIsNotOursIsRefused(t *testing.T) {
	anyone := func(*http.Request) (string, error) { return "ada", nil }
	_, err := New(noLetters(t), Config{Authorize: anyone, Outboxes: []Outbox{nil, foreignOutbox{}}})

	testkit.Says(t, fmt.Sprint(err), "Config.Outboxes[1]", "embed it")
}
