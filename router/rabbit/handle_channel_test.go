package rabbit_test

import (
	"context"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
)

// recovering is a connection with amqp091-go's Config.Recovery, and a queue with 50 orders.
type recovering struct {
	*rig

	conn       *amqp.Connection
	socket     atomic.Pointer[net.Conn]
	recoveries atomic.Int32
	config     rabbit.HandleConfig
}

func newRecovering(t *testing.T) *recovering {
	r := &recovering{rig: newRig(t)}
	r.config = rabbit.HandleConfig{Queue: r.queue(nil), Letters: r.publisher(rabbit.PublisherConfig{}), Logger: r.log.Logger()}
	r.declare(rabbit.DeadLetterQueue(r.config.Queue), nil)
	for i := range 50 {
		r.send(r.config.Queue, amqp.Publishing{MessageId: strconv.Itoa(i), Body: []byte(strconv.Itoa(i))})
	}

	var err error
	r.conn, err = amqp.DialConfig(r.url, amqp.Config{
		Recovery: &amqp.Recovery{ReconnectionConfig: &amqp.ReconnectionConfig{MaxRetryCount: 100, RetryInterval: time.Millisecond}},
		Dial: func(network, address string) (net.Conn, error) {
			socket, err := amqp.DefaultDial(patience)(network, address)
			r.socket.Store(&socket)
			return socket, err
		},
	})
	r.must(err)
	t.Cleanup(func() { _ = r.conn.Close() })

	states := make(chan *amqp.StateChanged)
	r.conn.NotifyStateChange(states)
	go func() {
		for state := range states {
			if state.To == amqp.StateOpen {
				r.recoveries.Add(1)
			}
		}
	}()

	return r
}

func (r *recovering) cutSocket() { _ = (*r.socket.Load()).Close() }

func (r *recovering) awaitRecovery() {
	r.eventually("the connection has recovered", func() bool { return r.recoveries.Load() > 0 })
}

func TestALoopLosesNothingOnARecoveredChannel(t *testing.T) {
	t.Parallel()
	for name, stopsFirst := range map[string]bool{"a cut and then a stop": false, "a cut during the stop": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const prefetch = 20
			r := newRecovering(t)
			box, db := r.shop()

			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			ch, err := r.conn.Channel()
			r.must(err)
			r.must(ch.Qos(prefetch, 0, false))
			deliveries, err := ch.Consume(r.config.Queue, "", false, false, false, false, nil)
			r.must(err)

			handle, err := rabbit.Handle(ctx, box, r.config, func(ctx context.Context, d amqp.Delivery) error {
				if d.MessageId == "5" && !d.Redelivered {
					r.eventually("five acks have arrived", func() bool { return r.ready(r.config.Queue) == 50-5-prefetch })
					if stopsFirst {
						stop()
					}
					r.cutSocket()
					r.awaitRecovery()
				}
				return write(ctx, d)
			})
			r.must(err)
			for range prefetch {
				handle(<-deliveries)
			}
			stop()
			_ = ch.Close() // Handle may have closed it

			next, _ := r.handle(box, r.config, write)
			_, stopNext := r.loop(r.config.Queue, next)
			defer stopNext()
			r.send(r.config.Queue, amqp.Publishing{MessageId: "last", Body: []byte("last")})
			r.eventually("the queue is drained", func() bool {
				return db.QueryRow("SELECT 1 FROM effects WHERE name = 'last'").Scan(new(int)) == nil
			})
			if n := effects(r.rig, db) - 1; n != 50 {
				t.Errorf("%d of 50 effects", n)
			}
		})
	}
}

func TestABatchLoopLetsItsConnectionRecover(t *testing.T) {
	t.Parallel()
	r := newRecovering(t)
	box, db := r.shop()

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	cut := sync.OnceFunc(r.cutSocket)
	consume, err := rabbit.HandleBatch(ctx, box, r.config, func(ctx context.Context, ds []amqp.Delivery, _ []context.Context) error {
		cut()
		for _, d := range ds {
			if err := write(ctx, d); err != nil {
				return err
			}
		}
		return nil
	})
	r.must(err)

	ch, err := r.conn.Channel()
	r.must(err)
	if consume(ch) == nil {
		t.Fatal("the loop has ended without an error")
	}

	r.awaitRecovery()
	ch, err = r.conn.Channel()
	r.must(err)
	done := make(chan error, 1)
	go func() { done <- consume(ch) }()
	r.eventually("all orders have taken effect", func() bool { return effects(r.rig, db) >= 50 })
	stop()
	r.must(<-done)
	if n := effects(r.rig, db); n != 50 {
		t.Errorf("%d of 50 effects", n)
	}
}
