package inbox

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/contention"
)

// traffic has what is known about the transactions that run side by side.
type traffic struct {
	consumers sync.Map // *flow by name; InTx has the empty name
	watch     contention.Watch
	rules     atomic.Pointer[join.Rules] // of the store; set before watch gets a run
	strays    atomic.Int64               // how many writes outside of runs watch has got
}

// flow is the traffic of one consumer.
type flow struct {
	gate contention.Gate

	declared atomic.Int64 // see SetConcurrency; 0 if it is not known
	overlaps atomic.Bool  // declared, or else seen
	running  atomic.Int64
}

func (t *traffic) of(consumer string) *flow {
	f, ok := t.consumers.Load(consumer)
	if !ok {
		f, _ = t.consumers.LoadOrStore(consumer, new(flow))
	}
	return f.(*flow) //nolint:forcetypeassert // nothing else is stored
}

// SetConcurrency says how many messages of a consumer this process handles at once. inLanes says that messages about
// the same rows still run one after the other. Packages service and router call it. Call it for a loop or a Watermill
// router of your own, before the first message. Of several calls for one consumer, the highest n counts.
//
// With 1, the consumer's transactions never overlap. With more, a handler that can lose updates is reported at its first
// message. Without a call, it is reported only after two messages have overlapped.
func (b *Inbox) SetConcurrency(consumer string, n int, inLanes bool) {
	f := b.traffic.of(consumer)
	if int64(n) > f.declared.Load() {
		f.declared.Store(int64(n))
		f.overlaps.Store(n > 1 && !inLanes)
		f.gate.Single(n == 1)
	}
}

// transaction is transact, once the consumer's gate has room.
func (r *run) transaction(fn func(ctx context.Context) error) (out Outcome, err error) {
	f, result := r.inbox.traffic.of(r.claim.Consumer), contention.Neutral
	if r.claim.Consumer != "" { // InTx is not repeated, and may run inside of a call's handler
		key := r.claim.Key
		if err := f.gate.Enter(r.caller, key); err != nil {
			return r.notBegun(err)
		}
		defer func() { f.gate.Leave(key, result) }()
	}

	out, err = r.transact(func(ctx context.Context) error {
		defer f.running.Add(-1)
		if f.running.Add(1) > 1 && f.declared.Load() == 0 {
			f.overlaps.Store(true)
		}
		return fn(ctx)
	})

	switch {
	case ClassOf(err) == driver.Transient && sqldb.IsConflict(err):
		result = contention.Conflicted
		r.warnIfRaised()
	case err == nil && out != Duplicate && r.committed:
		result = contention.Committed
		r.inbox.observe(r.caller, r.joined, contention.Setting{
			Consumer: r.claim.Consumer, Handler: r.tx.Handler, Ordered: r.tx.Ordered, Isolated: r.joined.Isolated(),
			Overlaps: r.request || f.overlaps.Load(),
		})
	}
	return out, err
}

// unlessConflict returns the deadlock or serialization failure of the transaction in place of an error that hides it.
// A handler that marks every error as permanent has not judged its message.
func (r *run) unlessConflict(err error) error {
	if _, later := RetryDelay(err); sqldb.IsConflict(err) && !isPermanent(err) && !later {
		return err
	}
	if failure := r.tx.Failure(); sqldb.IsConflict(failure) {
		return fmt.Errorf("%w (then the handler returned: %s)", failure, err.Error())
	}
	return err
}

// observe reports the hazards that a committed transaction reveals.
func (b *Inbox) observe(ctx context.Context, joined *join.Join, s contention.Setting) {
	if s.Consumer == "" && b.registry.since().IsZero() { // seed data, before any message
		return
	}

	if b.traffic.rules.Load() == nil {
		b.traffic.rules.Store(joined.Rules())
	}
	found, dormant := b.traffic.watch.Observe(contention.Run{Setting: s, Accesses: joined.Accesses()})
	b.reportHazards(ctx, found)
	if b.observeStrays(ctx); dormant {
		go b.lookForInstances(ctx)
	}
}

// observeStrays reports the hazards that new kinds of writes outside of runs reveal.
func (b *Inbox) observeStrays(ctx context.Context) {
	rules := b.traffic.rules.Load()
	if rules == nil {
		return
	}

	writes := rules.Strays.Writes()
	if b.traffic.strays.Load() == int64(len(writes)) {
		return
	}
	b.traffic.strays.Store(int64(len(writes)))
	onPool := contention.Setting{Isolated: true, Overlaps: true}
	for i := range writes {
		found, _ := b.traffic.watch.Observe(contention.Run{Setting: onPool, Accesses: writes[i : i+1]})
		b.reportHazards(ctx, found)
	}
}

// lookForInstances reports the handlers that are right in one loop, if a second instance runs another loop.
func (b *Inbox) lookForInstances(ctx context.Context) {
	if !b.traffic.watch.Dormant() {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), ReportEvery)
	defer cancel()

	// A predecessor that was killed looks alive for a while, but has sent no heartbeat since this process began.
	within := min(silentAfter, time.Since(b.registry.since()))
	other, err := b.recorder.OtherInstance(ctx, within)
	if err != nil { // the history is optional
		other = b.otherProcess(ctx, within)
	}
	if other != "" {
		b.reportHazards(ctx, b.traffic.watch.Beside(other))
	}
}

// otherProcess returns a process that has lately run one of this process's consumers, or "".
func (b *Inbox) otherProcess(ctx context.Context, within time.Duration) string {
	for _, own := range b.registry.processes() {
		others, _ := b.othersRunning(ctx, own.Consumer) // the next heartbeat asks again
		for _, p := range others {
			if p.Silent < within {
				return p.Name
			}
		}
	}
	return ""
}

func (b *Inbox) reportHazards(ctx context.Context, all []contention.Hazard) {
	for _, h := range all {
		var tables, reads, writes []string
		for _, r := range h.Races {
			tables, reads, writes = append(tables, strconv.Quote(r.Table)), append(reads, r.Read), append(writes, r.Write)
		}
		read, write := strings.Join(reads, "; "), strings.Join(writes, "; ")

		cause, fix := b.explain(h, "table "+strings.Join(tables, " and table "))
		log := b.config.Logger.With("consumer", h.Reader.Consumer)
		if h.Reader.Handler != "" {
			log = log.With("handler", h.Reader.Handler)
		}
		log.WarnContext(ctx, "updates can be lost: "+cause, "read", read, "write", write, "fix", fix)

		b.recorder.Notify(history.Notice{
			Consumer: h.Reader.Consumer,
			Text:     fmt.Sprintf("updates can be lost: %s. To fix it, %s. Read: %s. Write: %s", cause, fix, read, write),
		})
	}
}

// explain says how a hazard comes about, and how to end it.
func (b *Inbox) explain(h contention.Hazard, tables string) (cause, fix string) {
	rules := b.traffic.rules.Load()
	serializable, readCommitted := rules.Declarations()
	fix = "set " + serializable

	reader, writer := "the handler", fmt.Sprintf("consumer %q", h.Writer.Consumer)
	if h.Reader.Consumer == "" {
		reader = "InTx"
	}
	switch {
	case h.Instance != "":
		writer = "a second instance, " + h.Instance + ","
	case h.Writer.Consumer == "":
		writer = "code outside of handlers"
	case h.Writer.Consumer != h.Reader.Consumer:
	case b.registry.servesRequests(h.Reader.Consumer):
		writer = "a concurrent request"
	default:
		writer, fix = "a concurrent message", "set Concurrency: 1 in service.Config if nothing else writes there, or "+serializable
	}
	cause = fmt.Sprintf("%s reads %s without a lock, and %s can write there meanwhile", reader, tables, writer)

	switch declared := rules.Isolation.Declared; {
	case rules.SeemsSafe(declared):
		return cause, fix + ", or read with FOR UPDATE: REPEATABLE READ does not prevent this on MySQL and MariaDB"
	case declared != 0 && h.Reader.Consumer == "":
		return cause, "pass sql.LevelSerializable to InTxAt, or read with FOR UPDATE"
	case declared != 0: // only a batch runs below the declared level
		fix = "send the statements of the batch through App.DB, which gives them the level of Isolation"
	}

	return cause, fix + "; if all handlers are right as they are, set " + readCommitted +
		" (as when the broker groups messages by the row's key; see docs/guides/adopting.md)"
}
