package service_test

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAMessageAboveThePacketLimitIsRetriedAndRedrivenWholeAndStopsNoOther(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const largestOnRabbitMQ = 16 << 20
	db := testkit.Pool(t, "mysql", testkit.NewMariaDBDatabase(t))
	if testkit.Count(t, db, "SELECT @@max_allowed_packet") > largestOnRabbitMQ {
		t.Skip("needs a max_allowed_packet that a message of RabbitMQ can exceed, as scripts/services sets it")
	}
	large := bytes.Repeat([]byte("0123456789abcdef"), largestOnRabbitMQ/16)

	url := testkit.NewVirtualHost(t)
	app := open(t, mysqlinbox.Database(db, mysqlinbox.Config{}), url, service.Config{
		Name: "archive", Keep: 30 * service.Day, Logger: new(testkit.Log).Logger(),
		Router: router.Config{Stack: middleware.StackConfig{InPlace: time.Millisecond, Delays: []time.Duration{time.Hour}}},
	})

	var repaired atomic.Bool
	var whole, small atomic.Int64
	service.Handle(app, service.Topic[[]byte]{Name: "scans"}, func(_ context.Context, body []byte) error {
		switch {
		case string(body) == "small":
			small.Add(1)
			return nil
		case !bytes.Equal(body, large):
			t.Errorf("the handler got another body, of %d bytes", len(body))
		}

		whole.Add(1)
		if !repaired.Load() {
			return errNoStock
		}
		return nil
	}, service.Options{MaxAttempts: 2})
	start(t, app)

	ch := testkit.Channel(t, url)
	testkit.Must(t, ch.Publish("", "scans", false, false, amqp.Publishing{MessageId: "1", Body: large}))
	testkit.Must(t, ch.Publish("", "scans", false, false, amqp.Publishing{MessageId: "2", Body: []byte("small")}))
	until(t, "the small message has run", func() bool { return small.Load() > 0 })
	if count(t, db, "sekali_queued_parts") == 0 {
		t.Fatal("the large message does not wait in parts")
	}

	testkit.Exec(t, db, "UPDATE sekali_queued SET due_at = created_at")
	until(t, "the letter is collected", func() bool {
		return count(t, db, "sekali_dead_letters") == 1 && count(t, db, "sekali_queued") == 0
	})
	if n := count(t, db, "sekali_queued_parts"); n > 0 {
		t.Errorf("%d parts have outlived their rows", n)
	}

	repaired.Store(true)
	redriveFor(t, app, url, errNoStock.Error())
	until(t, "both messages have their claims", func() bool { return count(t, db, "processed_messages") == 2 })
	if n := whole.Load(); n < 3 {
		t.Errorf("the large message ran %d times, want its attempt, its retry and its redrive", n)
	}
}
