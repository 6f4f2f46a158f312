package collect

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// The waits between two writes of one letter.
const (
	rewriteFirst = 200 * time.Millisecond
	rewriteLimit = 5 * time.Second
)

// briefOutage is how long a hurried collector repeats a write. It does not give up at once, because a letter that goes
// back can lose its place in the queue.
const briefOutage = 5 * time.Second

// errRenewed is the result of a message that waited behind another one, and was replaced by a copy in its queue.
var errRenewed = errors.New("the database failed for an earlier letter")

// collectPatiently stores the first of the held messages. It repeats a failed write while they stay unacknowledged,
// because a broker may drop a message that is returned too often. After an error, the letter or its copy is still in
// the queue.
func (c collector) collectPatiently(held []*message.Message) (databaseFailed bool, err error) {
	l := c.letters
	msg := held[0]
	if c.renewed[msg] {
		return false, errRenewed
	}

	returns := letter.ReturnsOf(msg.Context())
	waits := backoff.New(rewriteFirst, rewriteLimit)
	deadline := time.Now().Add(letter.MaxWait)
	if c.hurried {
		deadline = time.Now().Add(briefOutage)
	}
	waiting, cancel := letter.UntilStopping(msg.Context())
	defer cancel()

	source := dead.SourceOf(msg)
	probe := func(ctx context.Context) error { // it replaces the tries while the subscriber does not consume
		err := l.probeInTime(ctx)
		l.reportJob(ctx, history.Collector, source, inQueue(source, err))
		return err
	}

	for try := 1; ; try++ {
		databaseFailed, err = c.collect(msg)
		l.reportJob(waiting, history.Collector, source, inQueue(source, err))
		if err == nil {
			return false, nil
		}

		returns.WaitsFor(inbound.Consumer{Probe: probe})
		if databaseFailed {
			c.renewNearLimit(held)
		} else {
			c.renewNearLimit(held[:1])
		}
		if c.renewed[msg] || !databaseFailed || !c.mayWait(msg.Context()) || time.Now().After(deadline) {
			return databaseFailed, err
		}

		if try == 1 {
			l.Logger.Error("dead letter could not be stored, the collector keeps trying", "uuid", msg.UUID, "err", err)
		}
		if backoff.Sleep(waiting, waits.Next()) != nil {
			return true, err
		}
	}
}

// renewNearLimit replaces the messages that a return could drop by copies at the end of their queue.
func (c collector) renewNearLimit(held []*message.Message) {
	for _, msg := range held {
		returns := letter.ReturnsOf(msg.Context())
		if !c.renewed[msg] && returns.NearLimit() && returns.Renew(true) {
			c.renewed[msg] = true
			msg.Ack() // the nack after the error then does nothing
		}
	}
}

// inQueue names the dead letter queue in an error, which may be nil.
func inQueue(source string, err error) error {
	if err == nil {
		return nil
	}

	return fmt.Errorf("queue %q: %w", source, err)
}

// mayWait reports whether an error would return the message to its broker or let others overtake it, and its subscriber
// has time. Sekali's other transports redeliver within the process, and a program that calls the collector itself gets
// the error at once.
func (c collector) mayWait(ctx context.Context) bool {
	d, amqp := inbound.AMQPOf(ctx)
	fromRabbit := amqp && d.Keeper != nil
	fromRouter := message.HandlerNameFromCtx(ctx) != ""

	return (fromRabbit || fromRouter || c.concurrent) && ctx.Err() == nil
}

// probeInTime is the collector's inbound.Probe.
func (l *Intake) probeInTime(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, collectTimeout)
	defer cancel()

	if _, err := l.Consumers(ctx); err != nil {
		return err
	}
	return l.probe(ctx)
}
