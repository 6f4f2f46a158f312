package health

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// UnreadTopic is a topic whose messages pile up in a queue without a consumer.
type UnreadTopic struct {
	// Database and Service are those of the producer.
	Database string      `json:"inbox"`
	Service  string      `json:"service,omitempty"`
	Topic    string      `json:"unread_topic"`
	Queue    string      `json:"unread_queue"`
	Waiting  int         `json:"waiting"`
	Repair   advice.Text `json:"repair"`
}

// Advice says what waits, and how to repair that.
func (u UnreadTopic) Advice() advice.Text {
	return advice.Textf("topic %q: no consumer reads its %s in queue %q: %s",
		u.Topic, advice.Plural(u.Waiting, "message"), u.Queue, u.Repair)
}

const (
	// unreadAfter is how long messages may wait without a consumer, as during the restart of a foreign one.
	unreadAfter = time.Minute
	// countLasts is how long a relay's count stands for the present.
	countLasts = 2 * time.Minute
	// maxTypo is the number of adjacent bytes in which a misspelt name may differ.
	maxTypo = 2
)

// readUnread judges the queues that the relays of a database have found without a consumer. The broker can be nil.
func (h *Health) readUnread(ctx context.Context, d system.Database, b dlq.Broker) error {
	if d.Inbox == nil || d.Outbox == nil {
		return nil
	}
	all, now, err := inboxlink.Of(d.Inbox).History.Unread(ctx)
	if errors.Is(err, history.ErrNoStore) { // readConsumers has the caveat
		return nil
	}

	for _, q := range slices.DeleteFunc(all, h.reportsElsewhere) {
		if b != nil && b.VirtualHost() == q.Broker && !h.Lacks(system.TheBroker, "") {
			if n, err := port.Count(ctx, b, q.Queue); err == nil {
				if n.Consumers > 0 || n.Waiting == 0 {
					continue
				}
				q.Waiting, q.Seen = n.Waiting, now
			}
		}
		h.judgeUnread(d.Name, q, now)
	}

	return err
}

// reportsElsewhere is true for the queue of a registered consumer, for its retry queues, and for dead letter queues.
func (h *Health) reportsElsewhere(u history.UnreadQueue) bool {
	name := wire.QueueName(u.Broker, u.Queue)

	return strings.HasSuffix(name, ".dlq") || slices.ContainsFunc(h.Queues, func(q queues.Queue) bool {
		return q.Consumer != "" && (q.Queue == name || strings.HasPrefix(name, q.Queue+".retry.")) ||
			q.Broker != nil && q.Broker.DeadIn[u.Queue] > 0
	})
}

func (h *Health) judgeUnread(database string, q history.UnreadQueue, now time.Time) {
	switch {
	case q.Uncounted != "":
		h.caveatf(database, "whether anyone reads topic %q, which no given service handles: %s", q.Topic, q.Uncounted)
	case now.Sub(q.Seen) > countLasts:
		h.caveatf(database, "whether queue %q still has %s and no consumer: start service %s, or give the broker's URL",
			q.Queue, advice.Plural(q.Waiting, "message"), q.Service)
	case q.Seen.Sub(q.Since) >= unreadAfter:
		h.Unread = append(h.Unread, UnreadTopic{
			Database: database, Service: q.Service, Topic: q.Topic, Queue: q.Queue, Waiting: q.Waiting,
			Repair: h.repairUnread(q),
		})
	}
}

func (h *Health) repairUnread(u history.UnreadQueue) advice.Text {
	const usual = "start its consumer, or add the queue to outbox.Config.AllowUnread if the backlog is deliberate. "
	if traits.Presume(u.Broker).HasOwnCopies(u.Queue) { // no consumer has recorded traits for this queue
		return advice.Prose(usual + "If its service is gone, delete the queue on the broker")
	}

	var similar []string
	for _, q := range h.Queues {
		if q.Consumer != "" && q.ID().Host == u.Broker && misspells(u.Queue, q.ID().Name) {
			similar = append(similar, q.ID().Name)
		}
	}
	meant, label := "QUEUE", "another QUEUE"
	if len(similar) == 1 {
		meant, label = similar[0], strconv.Quote(similar[0])
	}

	// The messages were never delivered, but cannot prove that. Other dead letters must not be accepted with them.
	redrive := advice.DLQRedrive.Flag("--queue", meant).Flags("--reason", "unexplained")
	hasLetters := func(q queues.Queue) bool {
		return q.Letters > 0 && (len(similar) != 1 || q.ID() == wire.QueueOn(u.Broker, meant))
	}
	if !slices.ContainsFunc(h.Queues, hasLetters) {
		redrive = redrive.Flags("--accept-unknown")
	}

	return advice.Textf(usual+"If they were meant for %s, correct the producer, and move them: %s and then %s", label,
		advice.CollectAll.With(u.Queue).Flag("--died-in", meant), redrive.Flag("--why", "misrouted"))
}

// misspells reports whether two names differ only in case and in one short part.
func misspells(a, b string) bool {
	a, b = strings.ToLower(a), strings.ToLower(b)
	limit := min(maxTypo, len(a)/3)
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}

	return max(len(a), len(b)) <= limit
}
