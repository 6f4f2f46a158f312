package dlq_test

import (
	"context"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// idleKeeper marks a delivery as RabbitMQ's, with which the collector waits.
type idleKeeper struct{}

func (idleKeeper) WaitsFor(inbound.Consumer) {}
func (idleKeeper) Collected()                {}
func (idleKeeper) Renew(bool) bool           { return false }

func TestAShutdownGivesAnUnstoredLetterBack(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	testkit.Exec(t, r.db,
		"CREATE TRIGGER fails BEFORE INSERT ON sekali_dead_letters BEGIN SELECT RAISE(FAIL, 'disk full'); END")

	running, shutDown := context.WithCancel(t.Context())
	defer shutDown()
	d, _ := inbound.AMQPOf(r.died("k", "body").Context())
	d.Keeper = idleKeeper{}
	d.Until = running
	msg := delivered(d.Queue, d)

	result := make(chan error, 1)
	go func() { result <- r.collect(msg) }()
	r.log.Line(t, "the collector keeps trying")
	shutDown()

	if err := <-result; err == nil || !msg.Nack() {
		t.Errorf("the letter is acknowledged, but not stored: %v", err)
	}
}
