package console

import (
	"errors"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/operate/health"
	"github.com/sekali-mq/sekali/internal/operate/system"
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
