package sekaliamqp_test

import (
	"context"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAStopCancelsTheContextOfAMessageAndStillTakesItsAck(t *testing.T) {
	for name, byClose := range map[string]bool{"Close": true, "the context of Subscribe": false} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.declare("orders")
			s.send("orders", 2)
			subscriber := open(s, sekaliamqp.NewSubscriber)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			msgs, err := subscriber.Subscribe(ctx, "orders")
			s.must(err)
			msg := receive(s, msgs)

			if byClose {
				go subscriber.Close()
			} else {
				cancel()
			}
			receive(s, msg.Context().Done())
			msg.Ack()

			s.must(subscriber.Close())
			if s.log.Count("have not finished within CloseTimeout") > 0 {
				t.Fatal("the context has ended only with CloseTimeout")
			}
			s.awaitDepth("orders", 1)
		})
	}
}

// hidesContext is a decorator that keeps a service from recognising the subscriber.
type hidesContext struct{ message.Subscriber }

func (h hidesContext) Subscribe(_ context.Context, topic string) (<-chan *message.Message, error) {
	return h.Subscriber.Subscribe(context.Background(), topic) //nolint:contextcheck // that is its purpose
}

func TestInAServiceARunningHandlerCommitsDuringTheStop(t *testing.T) {
	for name, hidden := range map[string]bool{"directly": false, "behind a decorator that hides the service": true} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.declare("orders")
			s.send("orders", 2)
			app := s.service(service.Config{Lane: service.NoLane})
			testkit.Exec(t, s.db, "CREATE TABLE effects (n INT)")
			var subscriber message.Subscriber = open(s, sekaliamqp.NewSubscriber)
			if hidden {
				subscriber = hidesContext{subscriber}
			}

			running := make(chan struct{}, 2)
			released, release := context.WithCancel(t.Context())
			defer release()
			s.router(app).AddConsumerHandler("book", "orders", subscriber, func(msg *message.Message) error {
				running <- struct{}{}
				<-released.Done()
				_, err := app.DB().ExecContext(msg.Context(), "INSERT INTO effects VALUES ($1)", msg.UUID)
				return err
			})
			s.must(app.Start(t.Context()))
			receive(s, running)

			stopped := make(chan error, 1)
			go func() { stopped <- app.Stop(t.Context()) }()
			testkit.Until(t, "the stop has begun", func() bool { return app.Ready() != nil })
			release()
			s.must(receive(s, stopped))

			effects := testkit.Count(t, s.db, "SELECT count(*) FROM effects")
			if effects == 0 {
				t.Error("the running handler has not committed")
			}
			s.awaitDepth("orders", 2-effects)
		})
	}
}
