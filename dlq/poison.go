package dlq

// Watermill's PoisonQueue records the topic of a message and the handler that has failed. Several handlers can read one topic,
// each with its own claims, so the topic does not say whose letter it is. If "mail" has processed an order and "stock" has
// failed, only the claims of "stock" may judge that letter, and only "stock" must get it again.

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// poisoning says whose letter a message of a PoisonQueue is. The zero value stands for any other letter.
type poisoning struct {
	handler string
	failedClaim
}

// failedClaim is what the middleware has written before the error of a run, as in `handle stock/"order-1": no such item`.
// It is zero for a handler without Sekali, and for a panic.
type failedClaim struct {
	consumer string
	key      string // in stored form
	inserted bool   // the run had inserted its claim, so the key had none before
}

var claimInError = regexp.MustCompile(`^(claim|handle|commit) ([^"]+)/("(?:[^"\\]|\\.)*"): `)

func failedClaimOf(errorText string) failedClaim {
	parts := claimInError.FindStringSubmatch(errorText)
	if parts == nil {
		return failedClaim{}
	}

	found := failedClaim{consumer: parts[2], inserted: parts[1] != "claim"}
	if key, err := strconv.Unquote(parts[3]); err == nil && !blank(key) {
		found.key = inbox.StoredKey(key)
	}

	return found
}

// poisoningAt returns the poisoning of a letter in a queue. It is zero unless that queue is the topic of the handler: an
// operator who moves a letter has decided whose it is.
func (m *Message) poisoningAt(queue string) poisoning {
	handler := m.header(wire.PoisonHandler)
	if handler == "" || m.header(wire.HeaderReason) != "" || m.header(wire.PoisonTopic) != queue {
		return poisoning{}
	}

	return poisoning{handler: handler, failedClaim: failedClaimOf(m.header(wire.PoisonReason))}
}

// isOf reports whether the handler has its claims under this consumer. Unless the error names the consumer, only an equal
// name shows that.
func (p poisoning) isOf(c inbox.Consumer) bool {
	if p.consumer != "" {
		return slices.Contains(names(c), p.consumer)
	}

	return slices.Contains(names(c), p.handler)
}

// excludes reports whether the letter is of another handler than this consumer's.
func (p poisoning) excludes(c inbox.Consumer) bool { return p.handler != "" && !p.isOf(c) }

// topicAmong is registeredQueue for a poisoned letter. On a stock subscriber, the middleware cannot see the virtual host, so
// the letter's consumer may be registered with the bare topic.
func (l *Letter) topicAmong(all []registered, isOwn func(inbox.Consumer) bool) string {
	isRegisteredFor := func(queue string) bool {
		return slices.ContainsFunc(all, func(c registered) bool { return c.Queue == queue && isOwn(c.Consumer) })
	}
	if l.amqp && !isRegisteredFor(l.registeredQueue()) && isRegisteredFor(l.Queue) {
		return l.Queue
	}

	return l.registeredQueue()
}

// poisonings returns the letters' poisonings by letter ID. It reads nothing unless a letter has the reason Poisoned.
func (l *Letters) poisonings(ctx context.Context, letters []*Letter) (map[int64]poisoning, error) {
	var poisoned []int64
	for _, one := range letters {
		if one.Reason == Poisoned && one.VirtualHost != wire.Application {
			poisoned = append(poisoned, one.ID)
		}
	}

	found := make(map[int64]poisoning)
	for some := range slices.Chunk(poisoned, pageSize) {
		err := l.read(ctx, func(q *tx) {
			q.Each(func(scan func(...any)) {
				var id int64
				var queue string
				var envelope []byte
				scan(&id, &queue, &envelope)
				found[id] = readable(envelope, nil).poisoningAt(queue)
			}, "SELECT id, queue, envelope FROM sekali_dead_letters WHERE id IN ?", some)
		})
		if err != nil {
			return nil, err
		}
	}

	return found, nil
}

// Handlers looks at the letters of f that a PoisonQueue has left under their topic, and returns their handlers' names, sorted.
func (l privateLetters) Handlers(ctx context.Context, f Filter) (_ []string, err error) {
	defer explainf(&err, "read the handlers of letters")
	owners, err := l.poisonedOwners(ctx, f)

	return handlersOf(owners), err
}

// poisonedOwners returns the different poisonings among the letters of f, with only their handlers and consumers.
func (l *Letters) poisonedOwners(ctx context.Context, f Filter) (owners []poisoning, err error) {
	if f.Reason != "" && f.Reason != Poisoned {
		return nil, nil
	}

	f.Reason = Poisoned
	for page, err := range l.pages(ctx, f, OldestFirst) {
		if err != nil {
			return nil, err
		}
		found, err := l.poisonings(ctx, page)
		if err != nil {
			return nil, err
		}

		for _, p := range found {
			p.failedClaim = failedClaim{consumer: p.consumer}
			if p.handler != "" && !slices.Contains(owners, p) {
				owners = append(owners, p)
			}
		}
	}

	return owners, nil
}

func handlersOf(all []poisoning) (handlers []string) {
	for _, p := range all {
		handlers = append(handlers, p.handler)
	}
	slices.Sort(handlers)

	return slices.Compact(handlers)
}

// checkHandlers refuses to move the letters of a topic to a queue that not all of their handlers may read, unless the
// operator has chosen them by their IDs or their handler.
func (l *Letters) checkHandlers(ctx context.Context, f Filter, to editTarget) error {
	if to.queue == "" || len(f.IDs) > 0 || f.Headers[wire.PoisonHandler] != "" {
		return nil
	}
	owners, err := l.poisonedOwners(ctx, f)
	if err != nil {
		return err
	}

	handlers := handlersOf(owners)
	isOfOther := len(owners) > 0 && to.isReadOnlyByOthers(owners)
	if len(handlers) > 1 || isOfOther {
		return fmt.Errorf("the letters are of the handlers %q, and not all of those may read queue %q: "+
			"choose one handler's letters by the header %s", handlers, to.queue, wire.PoisonHandler)
	}

	return nil
}

// isReadOnlyByOthers reports whether the target has consumers, and none of them is known to belong to these handlers.
func (t editTarget) isReadOnlyByOthers(owners []poisoning) bool {
	target := wire.ParseQueueID(t.queue).Name
	hasReader := false
	for _, c := range t.consumers {
		if queue := wire.ParseQueueID(c.Queue).Name; queue != target {
			continue
		}
		if slices.ContainsFunc(owners, func(p poisoning) bool { return p.isOf(c.Consumer) }) {
			return false
		}
		hasReader = true
	}

	return hasReader
}

// isOfOtherHandler reports whether a redrive has sent the letter to its topic, and d is the failure of another reader.
func (q *tx) isOfOtherHandler(l *Letter, d *death) bool {
	handler := d.Message.poisoningAt(d.Queue).handler
	if handler == "" || l.Consumer != "" {
		return false
	}
	first := readable(q.envelope(l.ID, nil), nil).header(wire.PoisonHandler)

	return first != "" && first != handler
}

// judgeUntimed proves that poisoned letters are New. They do not say when their run had the claim. But it was after the
// consumer's registration, so without any purge since then, a missing claim was never committed. Call it after the lookup.
func judgeUntimed(ctx context.Context, letters []*Letter, judged []Judgement) error {
	neverPurged := make(map[*registered]bool)
	for i, one := range letters {
		j := &judged[i]
		c := j.consumer
		if c == nil || j.Verdict != Unknown || !one.hadClaimAtUnknownTime(c.Consumer) {
			continue
		}
		store, isSQL := c.sqlStore()
		if !isSQL {
			continue
		}

		if _, asked := neverPurged[c]; !asked {
			never, err := store.NeverPurged(ctx, c.Name)
			if err != nil {
				return fmt.Errorf("inbox %q: %w", c.name, err)
			}
			neverPurged[c] = never
		}
		if neverPurged[c] {
			j.Verdict = New
			j.Why = neverProcessed
		}
	}

	return nil
}

// hadClaimAtUnknownTime reports whether only its error shows that a run has inserted the claim that judges the letter.
func (l *Letter) hadClaimAtUnknownTime(c inbox.Consumer) bool {
	key, unprocessed := l.claim()
	if l.Reason != Poisoned || key == "" || !unprocessed.IsZero() {
		return false
	}
	failed := failedClaimOf(l.Error)

	return failed.inserted && failed.key == key && slices.Contains(names(c), failed.consumer)
}

// sqlStore returns the store of the consumer's inbox, unless that is Redis or one that a user has written.
func (c *registered) sqlStore() (_ sqldb.InboxStore, ok bool) {
	store, ok := inboxlink.Of(c.inbox).Store.(sqldb.InboxStore)
	return store, ok
}
