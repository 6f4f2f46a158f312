package unread

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// refusalLasts is how long a queue is left alone that the broker refuses to count. RabbitMQ logs each refusal.
	refusalLasts = 10 * time.Minute
	// loads is how often a new leader reads the record. The first read can precede the former leader's last check.
	loads = 2
)

// record is a *history.Recorder.
type record interface {
	Unread(ctx context.Context) ([]history.UnreadQueue, time.Time, error)
	EditUnread(ctx context.Context, edit func([]history.UnreadQueue, time.Time) []history.UnreadQueue) error
}

// Watch checks the queues of an outbox's topics until stop is called, which belongs after the end of the relay. It does
// nothing unless the outbox is Sekali's and the broker has a Probe.
func Watch(ctx context.Context, outbox stack.Outbox, b broker.Broker, box *inbox.Inbox) (stop func()) {
	sends := outboxlink.Of(outbox).Sends
	probe, counts := broker.As[Probe](b)
	if sends == nil || !counts {
		return func() {}
	}

	w := newWatcher(sends, probe, inboxlink.Of(box).History)
	w.service, w.broker = private.Of(box).Service(), b.Name()
	kind := jobs.UnreadQueues
	work := jobs.NewRunner(context.WithoutCancel(ctx))
	work.Repeat(jobs.Job{
		Kind: kind,
		Step: func(ctx context.Context) jobs.Result {
			w.check(ctx, kind.Every)
			return jobs.Result{}
		},
		Last: func(ctx context.Context) { w.check(ctx, kind.StopWait) },
	})

	return func() { _ = work.Stop(nil) } // a job has no error
}

type watcher struct {
	sends           *outboxlink.Sends
	probe           Probe
	record          record
	service, broker string

	pending  map[string]string     // topics by pattern, until their queues are empty or recorded
	refused  map[string]time.Time  // by pattern
	recorded []history.UnreadQueue // as last read or written
	loaded   int                   // reads of the record since the relay leads
}

func newWatcher(s *outboxlink.Sends, p Probe, r record) *watcher {
	return &watcher{
		sends: s, probe: p, record: r, pending: make(map[string]string), refused: make(map[string]time.Time),
	}
}

// finding is the state of one queue.
type finding struct {
	broker.Count

	topic     string // empty if the queue is known only from the record
	uncounted string
}

func (f finding) unread() bool { return f.Waiting > 0 && f.Consumers == 0 || f.uncounted != "" }

// check sends no request if nothing was sent and nothing waits. What fails is repeated by the next check: the relay
// reports an unavailable server.
func (w *watcher) check(ctx context.Context, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	counting, stop := context.WithTimeout(ctx, limit/2)
	defer stop()

	w.load(ctx)
	w.addSent()
	found := w.countRecorded(counting)
	settled := w.countPending(counting, found)

	if err := w.save(ctx, found); err != nil && !errors.Is(err, history.ErrNoStore) {
		return
	}
	for _, pattern := range settled {
		if delete(w.pending, pattern); found[pattern].uncounted != "" {
			w.refused[pattern] = time.Now()
		}
	}
}

// load takes over what earlier instances have found: their messages still wait after the producer was corrected.
func (w *watcher) load(ctx context.Context) {
	if !w.sends.Leads.Load() {
		w.loaded = 0
	} else if w.loaded < loads {
		if all, _, err := w.record.Unread(ctx); err == nil || errors.Is(err, history.ErrNoStore) {
			w.recorded, w.loaded = all, w.loaded+1
		}
	}
}

func (w *watcher) allows(topic, queue string) bool {
	return slices.Contains(w.sends.Allowed, topic) || slices.Contains(w.sends.Allowed, queue)
}

func (w *watcher) addSent() {
	maps.DeleteFunc(w.refused, func(_ string, at time.Time) bool { return time.Since(at) > refusalLasts })

	for topic := range w.sends.Take() {
		pattern := w.probe.Pattern(topic)
		if pattern != "" && !w.allows(topic, pattern) && w.refused[pattern].IsZero() && len(w.pending) < outboxlink.MaxTopics {
			w.pending[pattern] = topic
		}
	}
}

func (w *watcher) countRecorded(ctx context.Context) map[string]finding {
	found := make(map[string]finding)
	for _, q := range w.recorded {
		switch {
		case q.Broker != w.broker:
		case w.allows(q.Topic, q.Queue):
			found[q.Queue] = finding{}
		case q.Uncounted == "" && w.pending[q.Queue] == "":
			if counts, err := w.probe.Count(ctx, q.Queue); err == nil {
				if found[q.Queue] = (finding{Count: counts[q.Queue]}); counts[q.Queue].Consumers > 0 {
					w.pending[q.Queue] = q.Topic // the consumer may leave before the queue is empty
				}
			}
		}
	}

	return found
}

// countPending adds to found. It returns the patterns of which no queue has a backlog that a consumer works on.
func (w *watcher) countPending(ctx context.Context, found map[string]finding) (settled []string) {
	for pattern, topic := range w.pending {
		counts, err := w.probe.Count(ctx, pattern)
		switch {
		case errors.Is(err, errors.ErrUnsupported):
			found[pattern] = finding{topic: topic, uncounted: history.Text(err)}
		case err != nil:
			continue
		default:
			found[pattern] = finding{} // for a queue that was deleted
		}

		draining := false
		for queue, n := range counts {
			if !w.allows(topic, queue) {
				found[queue], draining = finding{Count: n, topic: topic}, draining || n.Waiting > 0 && n.Consumers > 0
			}
		}
		if !draining {
			settled = append(settled, pattern)
		}
	}

	return settled
}

// save writes only if a queue is unread, or was.
func (w *watcher) save(ctx context.Context, found map[string]finding) error {
	changes := false
	for queue, f := range found {
		changes = changes || f.unread() || w.index(w.recorded, queue) >= 0
	}
	if !changes {
		return nil
	}

	var merged []history.UnreadQueue
	err := w.record.EditUnread(ctx, func(all []history.UnreadQueue, now time.Time) []history.UnreadQueue {
		merged = w.merge(all, found, now)
		return merged
	})
	if err == nil {
		w.recorded = merged
	}

	return err
}

func (w *watcher) index(all []history.UnreadQueue, queue string) int {
	return slices.IndexFunc(all, func(q history.UnreadQueue) bool { return q.Broker == w.broker && q.Queue == queue })
}

func (w *watcher) merge(all []history.UnreadQueue, found map[string]finding, now time.Time) []history.UnreadQueue {
	for _, queue := range slices.Sorted(maps.Keys(found)) {
		switch f, i := found[queue], w.index(all, queue); {
		case i >= 0 && !f.unread():
			all = slices.Delete(all, i, i+1)
		case i >= 0:
			if f.Waiting < all[i].Waiting || all[i].Uncounted != "" { // a client that polls is no consumer
				all[i].Since = now
			}
			all[i].Waiting, all[i].Uncounted, all[i].Seen = f.Waiting, f.uncounted, now
		case f.unread() && f.topic != "":
			all = append(all, history.UnreadQueue{
				Service: w.service, Topic: f.topic, Broker: w.broker, Queue: queue,
				Waiting: f.Waiting, Uncounted: f.uncounted, Since: now, Seen: now,
			})
		}
	}

	return all
}
