package service_test

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAServiceWithoutSettingsIsOneLoop(t *testing.T) {
	t.Parallel()
	const orders = 100
	url := testkit.NewVirtualHost(t)
	pool := testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	testkit.Exec(t, pool, "CREATE TABLE counter (n INT)", "INSERT INTO counter VALUES (0)")

	log := new(testkit.Log)
	app := open(t, pginbox.Database(pool, pginbox.Config{}), url, service.Config{Name: "shop", Logger: log.Logger()})

	var handled, outOfTurn atomic.Int64
	topic := service.Topic[int]{Name: "numbers"}
	service.Handle(app, topic, func(ctx context.Context, number int) error {
		defer handled.Add(1)

		var n int
		if err := app.DB().QueryRowContext(ctx, "SELECT n FROM counter").Scan(&n); err != nil {
			return err
		}
		if n != number {
			outOfTurn.Add(1)
		}
		_, err := app.DB().ExecContext(ctx, "UPDATE counter SET n = $1", n+1)

		return err
	}, service.Options{})
	stop := start(t, app)
	if log.Count("level=WARN") > 0 {
		t.Errorf("the start has warned:\n%s", log)
	}

	ch := testkit.Channel(t, url)
	for i := range orders {
		p := amqp.Publishing{MessageId: strconv.Itoa(i), Body: []byte(strconv.Itoa(i))}
		testkit.Must(t, ch.PublishWithContext(t.Context(), "", topic.Name, false, false, p))
	}
	until(t, "all messages have run", func() bool { return handled.Load() >= orders })
	stop()

	if n := testkit.Count(t, pool, "SELECT n FROM counter"); n != orders || outOfTurn.Load() > 0 {
		t.Errorf("%d messages have raised the counter to %d, and %d ran out of turn", orders, n, outOfTurn.Load())
	}
}
