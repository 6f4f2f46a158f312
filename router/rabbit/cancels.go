package rabbit

import (
	"sync/atomic"

	amqp "github.com/rabbitmq/amqp091-go"
)

// cancelWatch notes whether the broker has cancelled a consumer of one channel.
//
// amqp091-go's reader serves the whole connection, and waits for up to 5 s if a listener has no room for a notification.
// No buffer is large enough, because RabbitMQ 4.3 sends a cancel for each delivery that passes the consumer timeout. So a
// goroutine takes the notifications until the channel is closed.
type cancelWatch struct {
	seen atomic.Bool
	idle chan struct{} // can be read while the goroutine has no notification in hand
}

func watchCancels(ch *amqp.Channel) *cancelWatch {
	w := &cancelWatch{idle: make(chan struct{})}
	tags := ch.NotifyCancel(make(chan string))

	go func() {
		defer close(w.idle)
		for {
			select {
			case _, open := <-tags:
				if !open {
					return
				}
				w.seen.Store(true)
			case w.idle <- struct{}{}:
			}
		}
	}()

	return w
}

// cancelled reports whether a cancel has come. The client hands it over before it closes the consumer's deliveries, so a
// caller that has seen their end does not miss it.
func (w *cancelWatch) cancelled() bool {
	<-w.idle
	return w.seen.Load()
}
