package cli

import (
	"context"
	"crypto/rand"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/internal/transport/portable"
	transport "github.com/sekali-mq/sekali/middleware/broker"
)

// onlyDLQ is a broker that, like Artemis, has the queue DLQ and no private queues.
type onlyDLQ struct{ transport.Broker }

func (onlyDLQ) Capabilities() transport.Capabilities {
	return transport.Capabilities{DatabaseQueues: true}
}
func (onlyDLQ) ToQueues() transport.Publisher         { return portable.NoQueues{} }
func (onlyDLQ) Connect(context.Context) (bool, error) { return false, nil }

func (onlyDLQ) Count(_ context.Context, queue string) (transport.Count, error) {
	return transport.Count{Missing: queue != "DLQ"}, nil
}

func TestCollectPutsALetterAsideInTheTableAndTakesItBack(t *testing.T) {
	t.Parallel()
	server, scheme := memorybroker.New(memorybroker.Faults{}), "memory"+strings.ToLower(rand.Text())
	transport.Register(scheme, func(string, transport.URLConfig) (transport.Broker, error) {
		return onlyDLQ{server.Connect("")}, nil
	})
	dead := message.NewMessage("dead", nil)
	dead.Metadata.Set(wire.HeaderQueue, "orders")
	testkit.Must(t, server.Connect("").ToQueues().PublishEach(t.Context(), "DLQ", dead)[0])

	s := newShop(t, places[1])
	collects := func(queue string, status int, text string) {
		t.Helper()
		s.call("dlq", "collect", queue, "--until-empty", "--yes", "--broker", scheme+"://").wants(status, text)
	}
	s.create("dlq")
	testkit.Exec(t, s.db, "ALTER TABLE sekali_dead_letters ADD CONSTRAINT picky CHECK (queue <> 'orders')")
	collects("DLQ", exitLeft, "sekali migrate --apply")

	s.create("queues")
	collects("DLQ", exitLeft, "Put aside: 1 letter")

	testkit.Exec(t, s.db, "ALTER TABLE sekali_dead_letters DROP CONSTRAINT picky")
	collects("DLQ.unstorable", exitDone, "Collected 1 letter from DLQ.unstorable; the queue is empty")
}
