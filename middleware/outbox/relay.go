package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// poll is how often a busy relay looks for messages of other processes, and idlePoll how often an idle one does.
	poll     = 30 * time.Millisecond
	idlePoll = 400 * time.Millisecond
	// standbyPoll is how often a relay without the lease asks for it.
	standbyPoll = leaseTime / 5
	// replayPoll replaces poll during a recovery, whose replay waits for the relay in each window.
	replayPoll = 3 * time.Millisecond
	// The waits after a failure of the database or the broker.
	failFirst = 100 * time.Millisecond
	failLimit = 5 * time.Second
	// finish limits the work that was begun before the relay is stopped.
	finish = 5 * time.Second
	// publishTimeout limits how long the messages of one page wait for the broker.
	publishTimeout = 10 * time.Second
	// stepTimeout limits one page, so that a network that swallows everything cannot stop the relay.
	stepTimeout = 2 * time.Minute
)

// Relay sends messages to target until ctx ends. target must return nil only after its broker has
// stored the message: a *rabbit.Publisher does, and middleware.Trust adapts others. A message whose
// error is marked with inbox.Permanent is set aside.
//
// Run it in every instance of the service, or alone. One of them sends, and another one takes over
// within about 5 s if that one dies. All relays of an outbox must have the same target, unless they are of one
// service that moves: then those of the new target stand by until the others have stopped.
//
// The error is nil when ctx has ended. A database or a broker that is away is no error: Relay waits for
// it, however long that takes.
//
// Close the database only after Relay has returned. It holds about 32 MB of messages in memory, or a single larger one.
//
// # Shutdown
//
// When ctx ends, Relay sends the messages that are committed and due, for at most 10 s, and logs a warning that counts
// the rest. It returns as soon as another relay has sent them, or has taken or renewed the lease. So end ctx after your
// last commit, and close target after Relay has returned.
//
// # Latency
//
// A commit of a handler or of InTx wakes the relay of its process. For other messages, the relay polls every 30 ms.
// When idle, it waits a tenth of the time for which it has been so, up to 400 ms. On a slow database it waits ten times
// as long as a poll took, up to 400 ms, and never less than the poll took. Timers and delayed retries can be about a
// second late. So can the messages of a transaction that was open for over 2 minutes, and those after the table's IDs
// have restarted. A look for timers that keeps finding none waits 20 times as long as it took, up to 10 s.
//
// # Copies of the database
//
// On PostgreSQL and MySQL, a Relay on a restored dump withholds the events and timers that were waiting in it, and
// later events of the same topics, until an operator runs "sekali environment". See docs/operations/copies.md.
//
// # Full queues
//
// If a queue with reject-publish is full, the relay retries the oldest message of its topic, and the topic's other queues
// get a duplicate with each retry. A message above the queue's max-length-bytes blocks that topic until the limit is raised.
func (o *Outbox) Relay(ctx context.Context, target broker.Publisher) error {
	if target == nil {
		return errors.New("relay: target is nil: pass a publisher that waits for its broker")
	}
	service := port.ServiceOf(ctx)
	r := &relay{
		outbox: o, lease: o.newLease(service, target), target: target, waits: backoff.New(failFirst, failLimit),
		table:  table{name: outboxTable.Name, db: o.db, owner: o.owner},
		parked: table{name: asideTable.Name, db: o.db, owner: o.owner},
	}
	r.unrouted = r.routes.unroutedNames
	r.blockers = make(blockers)
	r.sender = o.newSender(service, target)
	o.sender.Store(r.sender)
	r.restart()
	_, direct := target.(broker.VirtualHoster)
	r.wrapped = !direct
	r.keeping.inUse = o.link.On()
	defer r.release(ctx)
	defer o.sends.Leads.Store(false)
	defer r.flushReceipts(ctx)
	defer r.expiry.follow(ctx, o, false)
	stoppedAt := make(chan time.Time, 1)
	defer context.AfterFunc(ctx, func() { stoppedAt <- time.Now() })()
	waits := backoff.New(failFirst, failLimit)
	for ctx.Err() == nil {
		idle, err := r.watchedStep(ctx)
		r.causes.clear("", time.Now())
		r.causes.note("", err)
		o.link.Job(history.Outbox, "").Report(ctx, err, history.Soon)
		r.expiry.follow(ctx, o, r.keeping.inUse && !r.renewed.IsZero())
		o.sends.Leads.Store(!r.renewed.IsZero())
		switch {
		case errors.Is(err, errOtherTarget), errors.Is(err, errOtherRouting):
			return fmt.Errorf("relay: %w", err)
		case ctx.Err() != nil:
		case errors.Is(err, environment.ErrSettling): // the watch has logged it
			_ = backoff.Sleep(ctx, standbyPoll)
		case err != nil:
			wait := waits.Next()
			o.config.Logger.ErrorContext(ctx, "outbox: the database fails, so messages wait", "next_try", wait.Round(time.Millisecond), "err", err)
			_ = backoff.Sleep(ctx, wait)
		case r.renewed.IsZero(): // another relay sends, so a commit in this process changes nothing
			waits.Reset()
			_ = backoff.Sleep(ctx, idle)
		case r.turn.isOver():
			waits.Reset()
			r.yield(ctx)
		default:
			waits.Reset()
			r.wait(ctx, idle)
		}
	}
	r.drain(ctx, <-stoppedAt)
	return nil
}

// Wake makes the relay of this process look for messages at once. After a handler's commit, this
// happens by itself.
func (o *Outbox) Wake() {
	o.published.Store(true)
	select {
	case o.woken <- struct{}{}:
	default: // it will look anyway
	}
}

// Sent returns how many messages the relay of this process has sent. Some can be copies.
func (o *Outbox) Sent() int64 { return o.sent.Load() }

func (r *relay) wait(ctx context.Context, d time.Duration) {
	if d == 0 {
		return
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-r.outbox.woken:
		r.table.busyAt = time.Now()
	case <-t.C:
	case <-ctx.Done():
	}
}

// relay is one Relay.
type relay struct {
	lease

	outbox *Outbox
	table  table // sekali_outbox
	parked table // the parked rows of sekali_outbox_aside
	routes routes
	target broker.Publisher
	sender *sender
	waits  *backoff.Backoff // for the target

	turn     turn
	setback  setback
	blockers blockers
	failover failover
	keeping  keeping
	expiry   expiry
	unkept   unkeptTopics
	dropped  once.Set[string] // the optional topics that the log has named

	hasLeftRows bool // the last publish has left rows that later rows must not overtake
	withheld    bool // it has set messages aside for a recovery
}

// restart forgets all about the tables, because another relay has sent messages.
func (r *relay) restart() {
	r.table.restart()
	r.parked.restart()
	r.routes = newRoutes()
}

// step sends the next messages. It returns how long to wait before the next step.
func (r *relay) step(ctx context.Context) (idle time.Duration, err error) {
	// What was begun is finished when ctx ends, because a message whose result is not known is sent again.
	begun, cancel := lasting(ctx)
	defer cancel()
	restore, err := r.outbox.link.Restore(begun) // so that a process without messages learns of a recovery, too
	if err != nil {
		return 0, err
	}
	state, err := r.environment.State(begun)
	if err != nil {
		return 0, err
	}
	r.follow(state) // a relay that stands by needs it for its drain
	leaseAge := renewAfter
	isIdle := time.Since(r.table.busyAt) > leaseTime && len(r.routes.parked) == 0
	if isIdle {
		leaseAge = idleRenewAfter
	}
	leads, err := r.renew(begun, leaseAge, state.AndSameServer())
	if err != nil || !leads {
		r.restart()
		return r.check.Rest(standbyPoll), err
	}
	if r.isNewTerm {
		r.isNewTerm = false
		r.restart()
	}
	if err := r.lookForKeeping(begun); err != nil {
		return 0, err
	}
	hasMoreParked, err := r.sendParked(ctx)
	if err != nil {
		return 0, err
	}

	began := time.Now()
	page, err := r.nextPage(begun)
	r.turn.caughtUp = len(page) < r.table.limit && !hasMoreParked
	switch {
	case err != nil:
		return 0, fmt.Errorf("read messages: %w", err)
	case r.routes.findAt.IsZero(): // after a restart, the page might overtake parked rows
		r.table.lookEverywhere()
		return 0, nil
	case len(page) > 0 && isIdle && time.Since(r.renewed) >= renewAfter: // the next step renews the lease first
		r.table.lookEverywhere()
		return 0, nil
	case len(page) == 0 && hasMoreParked:
		return 0, nil
	case len(page) == 0:
		took := time.Since(began) // a slow database gets fewer questions
		least := max(poll, 10*took)
		if restore.Phase == recovery.Replay {
			least = max(replayPoll, took)
		}
		return min(max(least, time.Since(r.table.busyAt)/10), max(idlePoll, took)), nil
	}

	defer func() { r.table.busyAt = time.Now() }()
	return 0, r.sendRows(ctx, page)
}

// dispatch sends a page, except for the messages that their writer would send elsewhere.
func (r *relay) dispatch(ctx context.Context, page []*row) error {
	topics, msgs := make([]string, 0, len(page)), make([]*message.Message, 0, len(page))
	var sendable, misrouted []*row
	var reasons []error
	for _, row := range page {
		topic, msg := row.message()
		copyid.Renew(msg) // of a delayed retry
		if err := cmp.Or(r.checkRetry(ctx, topic, msg), r.respect(ctx, row.writer, topic, msg)); err != nil {
			misrouted, reasons = append(misrouted, row), append(reasons, err)
			continue
		}
		sendable, topics, msgs = append(sendable, row), append(topics, topic), append(msgs, msg)
	}

	begun, cancel := lasting(ctx)
	defer cancel()
	if err := r.setAside(begun, misrouted, reasons, "messages would reach the wrong queue"); err != nil || len(sendable) == 0 {
		return err
	}
	return r.send(ctx, sendable, topics, msgs)
}

// setAside moves rows out of the way, and logs why.
func (r *relay) setAside(ctx context.Context, rows []*row, reasons []error, why string) error {
	if len(rows) == 0 {
		return nil
	}

	if err := rows[0].source.setAside(ctx, rows, reasons); err != nil {
		return fmt.Errorf("set messages aside: %w", err)
	}
	if reasons = slices.DeleteFunc(reasons, func(err error) bool { return errors.Is(err, letter.ErrNoHandler) }); len(reasons) == 0 {
		return nil
	}
	r.outbox.config.Logger.ErrorContext(ctx, "outbox: "+why+", so they were set aside: see sekali outbox list",
		"messages", len(reasons), "err", reasons[0])
	return nil
}

// send publishes the messages of rows, and removes the rows that need nothing more.
func (r *relay) send(ctx context.Context, page []*row, topics []string, msgs []*message.Message) error {
	source, began := page[0].source, time.Now()
	publishing, cancel := confirming(ctx)
	var done func(errs []error)
	if hook := r.outbox.config.Hooks.Publish; hook != nil {
		r.protect(func() { done = hook(topics, msgs) })
	}
	errs := port.PublishPage(publishing, r.target, topics, msgs)
	r.dropOptional(ctx, page, topics, msgs, errs)
	r.resendOvertaken(publishing, topics, msgs, errs)
	needsRows := r.blockers.examine(publishing, pageResult{
		target: r.target, logger: r.outbox.config.Logger, rows: page, topics: topics, msgs: msgs, errs: errs,
	})
	if done != nil {
		r.protect(func() { done(errs) })
	}
	cancel()
	took := time.Since(began)
	if took > leaseTime/3 {
		source.limit = max(1, source.limit/4) // or another relay takes over, and sends the same
	}
	if needsRows { // a slow rejection shrinks the page to one row
		source.limit = max(source.limit, firstRows)
	}
	// The table gets its own time: if a slow target has used up all of it, what was sent must still be deleted.
	ctx, cancel = lasting(ctx)
	defer cancel()
	var sent, nacked, unrouted, refused, left []*row
	taken := make(map[string]int64) // the last id by topic
	var reasons []error
	var failed, full error
	for i, err := range errs {
		r.routes.note(page[i].topic, err)
		switch {
		case err == nil:
			sent = append(sent, page[i])
			r.causes.clear(topics[i], began)
			taken[page[i].topic] = page[i].id
		case errors.Is(err, letter.ErrNotBegun): // the next page has it, without the topic that took the time
		case errors.Is(err, broker.ErrFull):
			nacked, full = append(nacked, page[i]), err
			r.causes.note(topics[i], err)
		case errors.Is(err, port.ErrNoPublisher):
			left = append(left, page[i])
			r.causes.note(topics[i], err)
			r.noteNoPublisher(ctx, page[i], err)
		case lacksQueue(err):
			unrouted = append(unrouted, page[i])
		case broker.ResultOf(err) == broker.Refused, inbox.ClassOf(err) == driver.Permanent:
			refused, reasons = append(refused, page[i]), append(reasons, err)
			taken[page[i].topic] = page[i].id
		default:
			left, failed = append(left, page[i]), fmt.Errorf("topic %q: %w", topics[i], err)
			r.causes.note(topics[i], err)
			r.setback.err = failed
			r.setback.at = time.Now()
		}
	}
	r.hasLeftRows = len(sent)+len(refused)+len(unrouted) < len(page)
	source.throttles.update(sent, nacked, time.Now())
	if full != nil {
		r.outbox.config.Logger.WarnContext(ctx,
			"outbox: a topic waits for a full queue: start its consumers, or raise its length limit", "err", full)
	}
	r.noteSent(sent)
	if err := r.remove(ctx, sent); err != nil {
		source.restart()
		r.failover.undeleted = sent
		return fmt.Errorf("messages were sent and cannot be deleted, so they may be sent again: %w", err)
	}
	if err := r.setAside(ctx, refused, reasons, "the broker refused messages"); err != nil {
		return err
	}
	if err := r.awaitQueue(ctx, unrouted); err != nil {
		return err
	}
	switch {
	case failed != nil:
		wait := r.waits.Next()
		if broker.ResultOf(failed) == broker.Unknown {
			wait = max(wait, r.setback.penalty(took, r.outbox.Sent()))
		}
		source.skip(left, withoutHeld(taken, page, errs), wait)
		r.outbox.config.Logger.ErrorContext(ctx, "outbox: messages wait, and will be sent later", "sent", len(sent), "of", len(page), "next_try", wait.Round(time.Millisecond), "err", failed)
	case len(left) > 0: // they wait for another instance
		source.skip(left, taken, longestTurn)
	case !r.table.hasFailures() && !r.parked.hasFailures():
		r.waits.Reset()
	}
	return nil
}

// withoutHeld removes the topics from taken that must wait as a whole, although the broker took some of their rows.
func withoutHeld(taken map[string]int64, page []*row, errs []error) map[string]int64 {
	for i, err := range errs {
		if letter.HoldsTopic(err) {
			delete(taken, page[i].topic)
		}
	}
	return taken
}

// noteSent counts rows, and has the queues of their topics watched. Retries, replays and replies have no topic.
func (r *relay) noteSent(rows []*row) {
	last := ""
	for _, row := range rows {
		if row.keepable && row.topic != last {
			r.outbox.sends.Note(decode(row.topic))
			last = row.topic
		}
	}
	r.outbox.sent.Add(int64(len(rows)))
}

// protect runs a hook. If it panicked for one message, that message would end the process again and again.
func (r *relay) protect(hook func()) {
	defer func() {
		if v := recover(); v != nil {
			r.outbox.config.Logger.Error("outbox: a hook panicked", "panic", fmt.Sprint(v))
		}
	}()
	hook()
}

// lasting returns a context for one step, which ends a while after ctx.
func lasting(ctx context.Context) (context.Context, context.CancelFunc) {
	later, stop := linger.Context(ctx, finish)
	step, cancel := context.WithTimeout(later, stepTimeout)
	return step, func() { cancel(); stop() }
}
