package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// rowAge is how old the row of a consumer may be before it is read again in the
	// background. A row of twice that age is not used any more.
	rowAge = 5 * time.Second
	// pausedAge is the same for a paused consumer: only probes ask for it.
	pausedAge = time.Second
)

// registry remembers the rows of the consumers that this process registered.
type registry struct {
	mu    sync.Mutex
	m     map[string]*entry
	first time.Time // of the first registration
}

// since returns when this process registered its first consumer, or zero.
func (g *registry) since() time.Time {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.first
}

type entry struct {
	row     Consumer // as it was registered
	plan    *plan
	queue   inboxlink.QueueInfo
	mode    Mode
	err     error // paused, or the row is gone
	readAt  time.Time
	triedAt time.Time
	reading chan struct{} // closed when the row was read; nil while nothing reads it
	unused  unused        // see reportUnused
	handler string        // see Owner
	stopped string        // see Stopped
	ended   bool          // see Ended
}

// Register inserts the consumer's row if there is none. It refuses a name that
// belongs to another service or queue, or that was registered with another key rule:
// two owners of one name would take each other's messages for duplicates. The mode
// counts only for the first registration.
//
// A SQL store accepts another key rule if the consumer has never stored a key, and no instance of it runs.
// Register waits up to 3 s to find that out. All of the following must be true:
//
//   - The consumer has no claim, call, held message or ordered group, and no purge has moved its horizon.
//   - None of its claims was forgotten or reported as lost, and no operator has accepted a rule for it.
//   - No instance runs it. A killed instance counts as running until it has missed three heartbeats.
//   - Its first registration has recorded the column first_horizon of sekali_consumers.
//
// The audit log records the change. If an instance with the old rule still runs but sent no heartbeat, it stops
// within 10 s.
//
// Call it before the first message of the consumer. Do refuses a consumer that this
// process did not register.
func (b *Inbox) Register(ctx context.Context, c Consumer) error {
	return private.Of(b).RegisterQueue(ctx, c, inboxlink.QueueInfo{})
}

// RegisterQueue is Register for a transport that can describe the consumer's queue.
func (b privateInbox) RegisterQueue(ctx context.Context, c Consumer, q inboxlink.QueueInfo) error {
	if c.Service == "" {
		c.Service = b.config.Service
	}
	if b.around != nil && c.KeyRule != "" {
		c.KeyRule = registryrow.KeyRule{Rule: c.KeyRule, MakesCalls: true}.String()
	}
	op := fmt.Sprintf("register consumer %q", c.Name)
	if err := checkConsumer(c.Name); err != nil {
		return driver.ConfigErrorf(op, "%w", err)
	}
	if c.Service == "" {
		return driver.ConfigErrorf(op, "Service is empty: set it in the inbox.Config, for instance to \"shop\", and keep it the same in all releases")
	}
	row, err := b.registered(ctx, c, q)
	if err != nil {
		return b.registerError(op, err)
	}
	q, err = b.noteTakeover(ctx, row, c, q)
	if err != nil {
		return b.registerError(op, err)
	}
	switch {
	case row.Service != c.Service:
		return driver.ConfigErrorf(op, "the name belongs to service %q, and this is service %q: if it is the same service, set Name in service.Config or Service in the inbox.Config to the old name; otherwise give this consumer another name", row.Service, c.Service)
	case c.Queue != "" && c.Queue == cmp.Or(row.TakenOver, row.StoredTopic): // an application has taken over from this program
	case q.TakenOver != "" || q.StoredTopic != "":
	case row.Queue != c.Queue:
		return driver.ConfigErrorf(op, "%w: "+movedOrNew, identity.OtherQueue(row.Queue, c.Queue),
			suggest("accept-queue", c.Name, queueOperand(row.Queue, c.Queue)))
	}
	if err := b.checkHost(ctx, op, row, q.VirtualHost); err != nil {
		return err
	}
	if row, err = b.checkKeyRule(ctx, op, row, c.KeyRule); err != nil {
		return err
	}
	origin, err := b.origin(ctx, row, false)
	if err != nil {
		return b.registerError(op, err)
	}
	b.recordTopology(ctx, c.Name, q)
	b.registry.set(row, b.newPlan(row, origin), q)
	b.state(ctx, c.Name, nil)
	b.reporter.timer.Reset(reportFirst)
	b.recorder.Watch(b.Inbox, b.stalled) // the key by which report ends the watch
	if row.Paused() {
		b.config.Logger.WarnContext(ctx, "an operator paused the consumer: its messages wait until it is resumed", "consumer", c.Name, "by", row.PausedBy, "why", row.PausedWhy)
	}
	if row.Mode == Observe {
		b.config.Logger.WarnContext(ctx, "consumer only observes: duplicates are counted, not skipped", "consumer", c.Name)
	}
	return nil
}

// registerError gives an error of the store its class. Without one, it counts as an outage.
func (b *Inbox) registerError(op string, err error) error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e
	}
	class := b.store.Class(err)
	if class == driver.Plain {
		class = driver.Down
	}
	return &Error{Op: op, Class: class, Err: err}
}

// registered returns the row of a consumer, and inserts it if there is none. It does
// not insert over an existing row, which would wait for a rename or purge that has
// the row locked.
func (b *Inbox) registered(ctx context.Context, c Consumer, q inboxlink.QueueInfo) (Consumer, error) {
	rows, err := b.listing.Refresh(ctx, c.Name)
	if err != nil {
		return Consumer{}, err
	}
	for _, row := range rows {
		if row.Name == c.Name {
			b.warnOfIgnoredRows(ctx)
			return b.adoptVirtualHost(ctx, row, c)
		}
	}
	if err := b.checkRenamed(ctx, rows, c); err != nil {
		return Consumer{}, err
	}
	if err := b.checkVacated(ctx, rows, c.Name); err != nil {
		return Consumer{}, err
	}
	if err := b.checkLeftBehind(ctx, rows, c); err != nil {
		return Consumer{}, err
	}
	if err := b.checkAdoption(ctx, c); err != nil {
		return Consumer{}, err
	}
	if err := b.checkSecondName(rows, c, q); err != nil {
		return Consumer{}, err
	}
	c.Queue = cmp.Or(q.StoredTopic, c.Queue)
	return b.listing.Register(ctx, c)
}

// movedOrNew is the advice for a name that belongs to another queue.
const movedOrNew = "if the queue moved, run: %s (it needs the old broker's URL, to count what is left there; " +
	"only a new consumer needs another name, under which it has no claims). " + advice.OnCopy

// suggest returns the command that accepts a change of a consumer.
func suggest(verb, consumer, value string) string {
	return shell.Command("sekali inbox "+verb, `--why "..."`, shell.Quote(consumer), shell.Quote(value))
}

func (g *registry) set(row Consumer, p *plan, q inboxlink.QueueInfo) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.m == nil {
		g.m, g.first = make(map[string]*entry), time.Now()
	}
	e := &entry{row: row, plan: p, queue: q, mode: row.Mode, err: pausedError(row), readAt: time.Now()}
	if was := g.m[row.Name]; was != nil {
		e.handler, e.unused, e.stopped = was.handler, was.unused, was.stopped
	}
	g.m[row.Name] = e
}

// end marks a consumer as ended in this process, until it gets a message.
func (g *registry) end(consumer string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if e := g.m[consumer]; e != nil {
		e.ended = true
	}
}

func pausedError(row Consumer) error {
	if !row.Paused() {
		return nil
	}
	return &Error{Op: "claim", Claim: Claim{Consumer: row.Name}, Class: driver.Down, Err: fmt.Errorf("%w: %s, since %s: %s", ErrPaused, row.PausedBy, row.PausedSince.UTC().Format(time.RFC3339), row.PausedWhy)}
}

// mode returns a registered consumer's mode. The row that it comes from is never older than
// twice rowAge. Runs do not wait for the database as long as the row is younger.
func (b *Inbox) mode(ctx context.Context, consumer string) (Mode, error) {
	for waited := false; ; waited = true {
		b.registry.mu.Lock()
		e := b.registry.m[consumer]
		if e.ended { // another loop of this process still has messages
			e.ended = false
			b.reporter.timer.Reset(0)
		}
		age := time.Since(e.readAt)
		old := age > 2*rowAge || e.err != nil && age > pausedAge
		if e.reading == nil && !waited && (old || age > rowAge && time.Since(e.triedAt) > rowAge) {
			e.reading, e.triedAt = make(chan struct{}), time.Now()
			go b.reread(context.WithoutCancel(ctx), consumer, e)
		}
		mode, err, reading := e.mode, e.err, e.reading
		b.registry.mu.Unlock()
		switch {
		case !old:
			return mode, err
		case reading == nil:
			return Enforce, &Error{Op: "claim", Claim: Claim{Consumer: consumer}, Class: driver.Down, Err: errors.New("the " +
				"consumer's mode could not be read from the database")}
		}
		select {
		case <-reading:
		case <-ctx.Done():
			return Enforce, context.Cause(ctx)
		}
	}
}

// reread reads the row again. It waits for a connection as long as claims do: a pool that is busy is no
// outage.
func (b *Inbox) reread(ctx context.Context, consumer string, e *entry) {
	ctx, cancel := context.WithTimeout(ctx, b.config.Deadline)
	defer cancel()
	read := b.store.Consumer
	if s, ok := b.store.(sqldb.InboxStore); ok {
		read = s.RefreshConsumer
	}
	row, ok, err := read(ctx, consumer)
	var taken error
	if ok && err == nil {
		err = b.checkOwnRow(ctx, e.row, row)
		if err == nil {
			err = b.checkOwnRule(ctx, e.row, row)
		}
		if errors.Is(err, ErrNotRegistered) {
			taken, err = err, nil
		}
	}

	b.registry.mu.Lock()
	defer b.registry.mu.Unlock()
	defer func() { close(e.reading); e.reading = nil }()
	log := b.config.Logger.With("consumer", consumer)
	if err != nil {
		log.WarnContext(ctx, "the consumer's mode and pause could not be read from the database, which will be retried",
			"err", err)
		return
	}
	b.reporter.resume()
	b.lost.Store(false)

	was := errors.Is(e.err, ErrPaused)
	e.mode, e.err, e.readAt = row.Mode, pausedError(row), time.Now()
	switch {
	case taken != nil:
		e.err = taken
	case !ok:
		e.err = driver.ConfigErrorf(fmt.Sprintf("consumer %q", consumer), "the consumer is not registered in the "+
			"database any more (was it renamed?): deploy with the name that is in use: %w. %s",
			ErrNotRegistered, advice.AfterReset)
	case row.Paused() && !was:
		log.WarnContext(ctx, "an operator paused the consumer: its messages wait until it is resumed", "by", row.PausedBy, "why", row.PausedWhy)
	case was && !row.Paused():
		log.InfoContext(ctx, "an operator resumed the consumer")
	}
}

// Observes reports whether a consumer that this process registered is in mode
// Observe.
func (b privateInbox) Observes(consumer string) bool {
	b.registry.mu.Lock()
	defer b.registry.mu.Unlock()
	e := b.registry.m[consumer]
	return e != nil && e.mode == Observe
}

// Owner returns which handler of this process uses a consumer name: handler, or an
// earlier one for which Owner was called. Two handlers must not share a name, because
// each would skip the messages that the other has processed.
func (b *Inbox) Owner(consumer, handler string) string {
	b.registry.mu.Lock()
	defer b.registry.mu.Unlock()
	e := b.registry.m[consumer]
	if e == nil {
		return handler
	}
	if e.handler == "" {
		e.handler = handler
	}
	return e.handler
}
