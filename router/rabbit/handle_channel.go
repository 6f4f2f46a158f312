package rabbit

import (
	"context"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// recoveryPoll is how often a loop looks whether amqp091-go has reopened a channel.
const recoveryPoll = 500 * time.Millisecond

// loopChannel is a channel on which a user's loop consumes.
//
// With amqp091-go's Config.Recovery, a channel that has died is opened again behind the same pointer, and its delivery
// tags start at 1. Deliveries of both lives then arrive in one Go channel and look alike, so the ack of an old one would
// settle a new one that has not run. Therefore a channel that has died once is never answered again, and is closed as
// soon as it has recovered, which returns all its messages to the queue.
type loopChannel struct {
	// alive ends when the channel dies, also after the loop has shut down, while its last handlers finish.
	alive context.Context //nolint:containedctx // shared by the channel's deliveries
	// until ends with alive, or when the loop shuts down.
	until context.Context //nolint:containedctx // shared by the channel's deliveries
	// gone is closed when the channel can no longer recover.
	gone chan struct{}
}

func (c *loopChannel) hasDied() bool { return c.alive.Err() != nil }

// channelOf returns the channel of a delivery. The loop watches it until it is gone.
func (l *loop) channelOf(d amqp.Delivery) *loopChannel {
	ch, ok := d.Acknowledger.(*amqp.Channel)
	if !ok {
		return &loopChannel{alive: context.Background(), until: l.ctx}
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	c := l.channels[ch]
	if c == nil {
		c = l.watch(ch)
		l.channels[ch] = c
	}

	return c
}

func (l *loop) watch(ch *amqp.Channel) *loopChannel {
	go l.noteCancels(ch, ch.NotifyCancel(make(chan string, 1)))

	alive, die := context.WithCancelCause(whileOpen(context.Background(), ch, l.logClosed))
	if ch.IsClosed() { // it may be recovering already
		die(errChannelClosed)
	}
	until, end := context.WithCancelCause(l.ctx)
	c := &loopChannel{alive: alive, until: until, gone: make(chan struct{})}

	go func() {
		defer die(nil)
		<-alive.Done()
		end(context.Cause(alive))
		l.closeOnceRecovered(ch)
		close(c.gone)

		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.channels, ch)
	}()

	return c
}

// logClosed logs why the broker closed a channel of the loop.
func (l *loop) logClosed(err *amqp.Error) {
	text := "the channel of the consume loop was closed; the broker delivers its messages again"
	if err.Code == amqp.PreconditionFailed && strings.Contains(err.Reason, "delivery tag") {
		text = "the broker closed the channel, because a delivery was settled twice: consume with autoAck off, and do not " +
			"call Ack or Nack in the loop; messages that were consumed with autoAck and not handled yet are lost"
	}
	l.config.Logger.Error(text, "queue", l.config.Queue, "err", err)
}

// closeOnceRecovered returns when a dead channel can no longer recover. Without Config.Recovery, it returns at once.
//
// It closes the channel only when that has been open for a moment. An earlier Close would fail each attempt to recover
// the whole connection, which may have other channels.
func (l *loop) closeOnceRecovered(ch *amqp.Channel) {
	closes := ch.NotifyClose(make(chan *amqp.Error, 1))
	poll := time.NewTicker(recoveryPoll)
	defer poll.Stop()

	wasOpen := false
	for {
		select {
		case _, recovers := <-closes:
			if !recovers {
				return
			}
			wasOpen = false
		case <-poll.C:
			open := !ch.IsClosed()
			if open && wasOpen {
				l.config.Logger.Error("the loop ends, because amqp091-go's Config.Recovery has reopened its channel, where old "+
					"deliveries would acknowledge other messages: consume again on a new channel", "queue", l.config.Queue)
				_ = ch.Close() // it ends the channel even if it fails
			}
			wasOpen = open
		}
	}
}
