package rabbit_test

import (
	"context"
	"errors"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// answerLog is a channel that notes how its deliveries were settled.
type answerLog struct{ answers []string }

func (l *answerLog) Ack(uint64, bool) error        { return l.add("ack") }
func (l *answerLog) Nack(uint64, bool, bool) error { return l.add("nack") }
func (l *answerLog) Reject(uint64, bool) error     { return l.add("reject") }

func (l *answerLog) add(answer string) error {
	l.answers = append(l.answers, answer)
	return nil
}

func TestAHandlerCannotSettleBeforeTheCommit(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, db := r.shop()

	nacked := false
	handle, dlq := r.handle(box, rabbit.HandleConfig{Queue: r.queue(nil)}, func(ctx context.Context, d amqp.Delivery) error {
		err := write(ctx, d)
		switch {
		case d.MessageId == "reject":
			return errors.Join(err, d.Reject(false))
		case d.MessageId == "nack" && !nacked:
			nacked = true
			return errors.Join(err, d.Nack(false, true))
		}
		return errors.Join(err, d.Ack(false))
	})

	for _, id := range []string{"ack", "nack", "reject"} {
		var channel answerLog
		handle(amqp.Delivery{Acknowledger: &channel, MessageId: id, Body: []byte(id)})
		if len(channel.answers) != 1 || channel.answers[0] != "ack" {
			t.Errorf("%s: the broker got %v, want one ack", id, channel.answers)
		}
	}
	if n, dead := effects(r, db), r.ready(dlq); n != 2 || dead != 1 || r.log.Count("remove its calls of Ack") != 1 {
		t.Errorf("%d effects and %d dead letters, want 2 and 1, and one warning: %s", n, dead, r.log.String())
	}
}

func TestABatchHandlerCannotSettleBeforeTheCommit(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, db := r.shop()
	q := r.queue(nil)
	r.declare(rabbit.DeadLetterQueue(q), nil)

	ctx, cancel := context.WithCancel(t.Context())
	config := rabbit.HandleConfig{Queue: q, Letters: r.publisher(rabbit.PublisherConfig{}), Logger: r.log.Logger()}
	consume, err := rabbit.HandleBatch(ctx, box, config, func(ctx context.Context, ds []amqp.Delivery, _ []context.Context) (err error) {
		for _, d := range ds {
			if err = errors.Join(err, write(ctx, d)); d.MessageId == "reject" {
				err = errors.Join(err, d.Reject(false))
			}
		}
		return err
	})
	r.must(err)
	for _, id := range []string{"a", "reject", "b"} {
		r.send(q, amqp.Publishing{MessageId: id, Body: []byte(id)})
	}

	done, ch := make(chan error, 1), r.channel()
	go func() { done <- consume(ch) }()
	r.eventually("all are handled", func() bool { return effects(r, db)+r.ready(rabbit.DeadLetterQueue(q)) >= 3 })
	cancel()
	r.must(<-done)
	if n := effects(r, db); n != 2 {
		t.Errorf("%d effects, want 2", n)
	}
}

func TestARecoveredChannelGetsNoOldAck(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	q := r.queue(nil)
	r.send(q, amqp.Publishing{MessageId: "m"})

	conn, err := amqp.DialConfig(r.url, amqp.Config{Recovery: &amqp.Recovery{
		ReconnectionConfig: &amqp.ReconnectionConfig{MaxRetryCount: 100, RetryInterval: 10 * time.Millisecond},
	}})
	r.must(err)
	defer conn.Close()
	ch, err := conn.Channel()
	r.must(err)
	deliveries, err := ch.Consume(q, "", false, false, false, false, nil)
	r.must(err)

	handle, _ := r.handle(box, rabbit.HandleConfig{Queue: q}, func(ctx context.Context, _ amqp.Delivery) error {
		inbox.NoWrites(ctx)
		r.must(ch.Ack(99, false)) // the broker closes the channel
		<-deliveries              // and delivers again after the recovery, with the same tag
		r.eventually("a warning", func() bool { return r.log.Count("Config.Recovery") == 1 })
		return nil
	})
	handle(<-deliveries)

	r.must(ch.Close())
	if n := r.back(q, 1); n != 1 {
		t.Error("the old ack has settled a delivery that no handler got")
	}
}
