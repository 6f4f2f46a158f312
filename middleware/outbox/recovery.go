package outbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// mayFire continues a condition on scheduled messages. During a recovery, a timer may be one that was cancelled after
// the backup: the replay cancels it again.
func mayFire(p recovery.Phase) string {
	switch p {
	case recovery.Done:
		return ""
	case recovery.Replay:
		return " AND " + recovery.IsReplayed
	default:
		return " AND 1 = 0"
	}
}

// phase is that of the database. A relay without KeepSent obeys it, too, because it may send another service's timers.
func (r *relay) phase(ctx context.Context) (recovery.Phase, error) {
	link := r.outbox.link
	if link.On() || !r.keeping.inUse {
		restore, err := link.Restore(ctx)
		return restore.Phase, err
	}

	var restore recovery.Restore
	store, err := link.Store(ctx)
	if err == nil {
		restore, err = store.Restore(ctx)
	}
	if errors.Is(err, recovery.ErrNoTable) || sqldb.IsDenied(err) { // then it cannot be sending for such a service
		return recovery.Done, nil
	}

	return restore.Phase, err
}

// flushReceipts is for a router of the user's own, whose end nothing else of ours sees.
func (r *relay) flushReceipts(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	r.outbox.link.Flush(ctx)
}

// checkPhase refuses a number that was given out before a restore, or that would overtake replayed work.
func (p publication) checkPhase(rows []*row, msgs []*message.Message) error {
	link := p.outbox.link
	if !link.On() {
		return nil
	}
	if p.warnOfStranger(link); !slices.ContainsFunc(rows, func(r *row) bool { return r.counter.Key != "" }) {
		return nil
	}

	phase, err := p.phase(link)
	switch {
	case err != nil:
		return fmt.Errorf("number a message to %q: read sekali_restores: %w", p.topic, err)
	case phase == recovery.Done, phase.Admits(p.replays(msgs[0].Context())):
		return nil
	}

	return &driver.Error{
		Op: "publish", Class: driver.Down, Err: fmt.Errorf("a message to %q cannot get its number yet: %w", p.topic, phase.Err()),
	}
}

// warnOfStranger names a consumer of a running service that publishes here, but knows nothing of the setting.
func (p publication) warnOfStranger(link *recovery.Link) {
	if p.tx.Owner == nil || p.outbox.sender.Load() == nil {
		return
	}

	claim, _ := inbox.Current(p.tx.Owner)
	if _, consumed := broker.DeliveryOf(p.tx.Owner); consumed && claim.Consumer != "" && !link.Knows(claim.Consumer) {
		p.outbox.warnOnce(p.ctx, claim.Consumer, "outbox: a consumer publishes here through its own Inbox.Do, so sekali recover "+
			"cannot hold it: stop it during a recovery, or run it with service.Handle or middleware.Attach",
			"consumer", claim.Consumer)
	}
}

// phase asks in the transaction if this process does not know: the pool may have no second connection.
func (p publication) phase(link *recovery.Link) (recovery.Phase, error) {
	if known, fresh := link.Known(); fresh {
		return known.Phase, nil
	}

	store, err := link.Store(p.ctx) // Open has opened it
	if err == nil && store.DB.Dialect == sqldb.SQLite {
		_, err = p.run("UPDATE sekali_restores SET id = id WHERE 1 = 0") // see checkDatabase
	}
	if err != nil {
		return "", err
	}

	phase := string(recovery.Done)
	err = p.exec.QueryRow(p.ctx, "SELECT phase FROM "+store.DB.Schema+"sekali_restores ORDER BY id DESC LIMIT 1").Scan(&phase)
	if errors.Is(err, sql.ErrNoRows) {
		err = nil
	}

	return recovery.Phase(phase), err
}

// followsRepeats reports whether a new event must be withheld with the repeated ones, which it would otherwise overtake.
// A replay also has messages from after the restore, and a Watermill application's events have no numbers.
func followsRepeats(cause context.Context, restore recovery.Restore, msg *message.Message) bool {
	return restore.Phase == recovery.Replay && msg.Metadata[wire.HeaderSendPublisher] != "" &&
		letter.Incoming(cause, wire.HeaderReplay) != ""
}

// replays reports whether the handler of a replayed message publishes.
func (p publication) replays(own context.Context) bool {
	return slices.ContainsFunc(append([]context.Context{own, p.ctx, p.tx.Caller}, p.tx.Messages()...), func(ctx context.Context) bool {
		return ctx != nil && letter.Incoming(ctx, wire.HeaderReplay) != ""
	})
}
