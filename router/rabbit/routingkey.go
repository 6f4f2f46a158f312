package rabbit

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// A consumer without Sekali often chooses its work by the routing key, and would drop a redrive that has the queue's name
// in its place. So such a redrive keeps its first key where that is safe, see wire.Keeping.
//
// The broker is asked anew for each call, because a queue with the key's name can be declared at any time. The message
// stays mandatory: if its queue is missing, no queue takes it, and the broker returns it.

// keyChecksAtOnce limits the channels on which one call asks about routing keys.
const keyChecksAtOnce = 8

// firstRoutingKey returns the key that a redrive should keep.
func firstRoutingKey(msg *message.Message) (key string, wanted bool) {
	key, known := msg.Metadata[wire.HeaderRoutingKey]
	return key, known && letter.ResendOf(msg.Context()).KeepRoutingKey
}

// keepRoutingKeys gives the redrives among the marshaled messages their first routing keys. If the broker cannot be
// asked, no message is sent, so that none passes another one.
func (p *Publisher) keepRoutingKeys(ctx context.Context, msgs []*message.Message, out []outgoing, errs []error) {
	var redrives []int
	doubtful := make(map[string]bool)
	for i, msg := range msgs {
		key, wanted := firstRoutingKey(msg)
		if !wanted || errs[i] != nil || out[i].exchange != "" {
			continue
		}
		redrives = append(redrives, i)
		if wire.KeepingOf(out[i].key, key) == wire.KeyNeedsCheck {
			doubtful[key] = true
		}
	}
	if len(redrives) == 0 {
		return
	}

	unused, err := p.unusedQueueNames(ctx, doubtful)
	if err != nil {
		for i := range errs {
			if errs[i] == nil {
				errs[i] = fmt.Errorf("%w: check the routing keys: %w", ErrNotSent, err)
			}
		}
		return
	}

	for _, i := range redrives {
		key, _ := firstRoutingKey(msgs[i])
		keeping := wire.KeepingOf(out[i].key, key)
		if keeping == wire.KeyIsSafe || keeping == wire.KeyNeedsCheck && unused[key] {
			out[i], errs[i] = out[i].withRoutingKey(key)
		}
	}
}

// unusedQueueNames returns the names of which the broker says that no queue has them. Any other answer, such as that the
// queue is exclusive or hidden from this user, means that a queue may have the name.
func (p *Publisher) unusedQueueNames(ctx context.Context, names map[string]bool) (map[string]bool, error) {
	ctx, cancel := context.WithTimeout(ctx, p.config.Timeout)
	defer cancel()

	var mu sync.Mutex
	var unanswered error
	unused := make(map[string]bool)

	var checks sync.WaitGroup
	slots := make(chan struct{}, keyChecksAtOnce)
	link := p.wire.conn.publish
	for name := range names {
		slots <- struct{}{}
		checks.Go(func() {
			defer func() { <-slots }()
			_, err := link.declaredOn(ctx, name, link.onIdleChannel)

			mu.Lock()
			defer mu.Unlock()
			unused[name] = errors.Is(err, ErrNoQueue)
			if !isAnswerAboutQueue(err) {
				unanswered = err
			}
		})
	}
	checks.Wait()

	return unused, unanswered
}

// isAnswerAboutQueue reports whether the result of a passive declaration is the broker's, and no broken connection.
func isAnswerAboutQueue(err error) bool {
	if err == nil || errors.Is(err, ErrNoQueue) || errors.Is(err, errUnavailable) {
		return true
	}

	return isCode(err, amqp.AccessRefused) || isCode(err, amqp.ResourceLocked) || isCode(err, amqp.PreconditionFailed)
}

// withRoutingKey returns a message for a queue under another routing key.
func (o *outgoing) withRoutingKey(key string) (outgoing, error) {
	publishing := o.Publishing
	publishing.Headers = maps.Clone(publishing.Headers)
	publishing.Headers[wire.HeaderBCC] = []any{o.key}

	return prepareMessage("", key, publishing)
}
