package kafka

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestTheGroupGetsOnlyStoredPositions(t *testing.T) {
	r := newConsumerRig(t, 1)
	in := r.start("?start=oldest")
	r.send(0, "a", 3)
	r.expect(0, 3)
	r.awaitCount(broker.Count{Consumers: 1})

	testkit.Exec(t, r.db, "CREATE TRIGGER fails BEFORE UPDATE ON sekali_offsets BEGIN SELECT RAISE(FAIL, 'disk full'); END")
	r.send(0, "a", 5)
	r.expect(3, 8)
	r.awaitFault(in, "disk full")
	r.awaitCount(broker.Count{Waiting: 5, Consumers: 1})

	testkit.Exec(t, r.db, "DROP TRIGGER fails")
	r.awaitCount(broker.Count{Consumers: 1})
}
