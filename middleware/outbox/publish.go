package outbox

import (
	"bytes"
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Publish writes messages in the innermost transaction of their context: that of a handler, or of InTx. They are sent
// after the commit. In a handler for Inbox.Do, make them with message.NewMessageWithContext. The
// handler of a call has no transaction unless it begins one: its messages are written with the answer.
//
// A context without a transaction is refused. On a handler's goroutine, that fails the run even if the error is ignored.
//
// With pgxinbox, a handler's rows travel with COMMIT, or go before its next statement. If the database refuses one, the
// run fails then.
//
// Rows are written at once in InTx, in a repository's transaction, after a savepoint, and above 32 kB.
//
// A message without an event_id gets one, see Config.KeepSent. One that has the event_id of the incoming message gets
// a new one (in observe mode, the same for each duplicate), unless you [Declare] it. In a batch, give each message the
// context of its cause.
//
// Watermill's delay.Message schedules a message, to the second and without a name. A TTL in amqp-expiration starts
// when the relay sends the message.
func (o *Outbox) Publish(topic string, msgs ...*message.Message) error {
	if len(msgs) == 0 {
		return nil
	}
	ctx := msgs[0].Context()
	if slices.ContainsFunc(msgs[1:], func(msg *message.Message) bool { return elsewhere(msg.Context(), ctx) }) {
		err := driver.ConfigErrorf("publish", "the messages to %q have the contexts of different transactions: "+
			"call Publish once for each", topic)
		if first := txn.ScopeOf(ctx); first.Later == nil && !first.Tx.Open() {
			return o.refuseWrite(err)
		}
		return err
	}

	if later := txn.ScopeOf(ctx).Later; later != nil {
		msgs = snapshot(msgs)
		err := later(func(inside context.Context) error {
			return o.publish(inbound.WithMetadata(inside, inbound.From(ctx).Metadata, nil), topic, msgs)
		})
		if err != nil {
			return o.refuseWrite(err)
		}
		return nil
	}
	return o.publish(ctx, topic, msgs)
}

func (o *Outbox) publish(ctx context.Context, topic string, msgs []*message.Message) error {
	tx, err := o.Tx(ctx)
	if err != nil {
		return o.refuseWrite(err)
	}
	return tx.Publish(topic, msgs...)
}

// publishAsIs implements outboxlink.Parts.PublishAsIs.
func (o *Outbox) publishAsIs(topic string, msg *message.Message) error {
	tx, err := o.Tx(msg.Context())
	if err != nil {
		return err
	}
	tx.asIs = true

	return tx.Publish(topic, msg)
}

func (o *Outbox) refuseWrite(err error) error {
	return outboxlink.Of(o).Refusals.Refuse(o.config.Logger, "Outbox.Publish", err)
}

// elsewhere reports whether ctx has a transaction or a call that is not the one of first.
func elsewhere(ctx, first context.Context) bool {
	own, other := txn.ScopeOf(ctx), txn.ScopeOf(first)
	if own.Later != nil {
		return other.Later == nil
	}
	return own.Tx.Open() && (other.Later != nil || own.Tx != other.Tx)
}

// snapshot copies messages that are written later, so that the caller can reuse them.
func snapshot(msgs []*message.Message) []*message.Message {
	copies := make([]*message.Message, len(msgs))
	for i, msg := range msgs {
		copies[i] = msg.CopyWithContext()
		copies[i].Payload = bytes.Clone(msg.Payload)
	}
	return copies
}

// Close implements message.Publisher. It does nothing.
func (o *Outbox) Close() error { return nil }

// String is the name that Watermill's router gives the publisher.
func (o *Outbox) String() string { return "sekali outbox" }

// Tx is an outbox in one transaction. As the transaction itself, it accepts one call at a time.
type Tx struct {
	outbox *Outbox
	ctx    context.Context //nolint:containedctx // of the handler; background without one
	tx     *txn.Tx
	exec   sqldb.Executor // tx itself, or the argument of In or InPgx
	pool   pool           // instead of both, if In got no transaction
	given  any            // that argument
	asIs   bool           // its messages get no event_id, and no cause
}

var _ message.Publisher = (*Tx)(nil)

// Tx returns the outbox in the innermost transaction of ctx: that of a handler, or of InTx.
func (o *Outbox) Tx(ctx context.Context) (*Tx, error) {
	scope := txn.ScopeOf(ctx)
	tx := &Tx{outbox: o, ctx: ctx, tx: scope.Tx}
	switch foreign, isPgx := ctx.Value(driver.HandleKey{}).(pgx.Tx); {
	case scope.Tx != nil && scope.Tx.HasSQL():
		tx.exec = scope.Tx
	case scope.Tx != nil && isPgx:
		tx.exec = pgxExecutor{foreign}
	case scope.Later != nil:
		return nil, driver.ConfigErrorf("publish", "the handler of a call has no transaction: "+
			"use InTx, or schedule and cancel in the handler of the answer")
	default:
		return nil, driver.ConfigErrorf("publish", "%w", errNoTx)
	}
	return tx, nil
}

// In returns the outbox in a transaction of your own: a *sql.Tx, or that of a library on top of it.
// After the commit, Wake makes the relay of this process send at once.
// With a *sql.DB, each call is a transaction of its own. A *sql.Conn must be in a transaction.
//
// A message without an event_id gets its UUID as one. To record its cause, give it the context of that message.
func (o *Outbox) In(tx driver.DBTX) *Tx {
	if p, ok := tx.(pool); ok {
		return &Tx{outbox: o, ctx: context.Background(), pool: p}
	}
	return &Tx{outbox: o, ctx: context.Background(), exec: txn.SQL(tx), given: tx}
}

// InPgx is In for a transaction of pgx.
func (o *Outbox) InPgx(tx pgx.Tx) *Tx {
	return &Tx{outbox: o, ctx: context.Background(), exec: pgxExecutor{tx}, given: tx}
}

// Publish writes messages in the transaction. They are sent after the commit.
func (t *Tx) Publish(topic string, msgs ...*message.Message) error {
	return t.noteIfEnded("outbox.Tx.Publish", t.write(nil, topic, msgs))
}

// PublishAt writes messages that are sent at a later time. Until then, Cancel with the same name
// removes them. The name is a text of at most 255 bytes.
func (t *Tx) PublishAt(at time.Time, name, topic string, msgs ...*message.Message) error {
	return t.noteIfEnded("outbox.Tx.PublishAt", t.write(&timer{at, name}, topic, msgs))
}

// Cancel removes the messages of a name that are not sent yet. Wait for the result: if removed is 0,
// they may have been sent a moment ago. An empty name is refused, because all unnamed messages have it.
// The timers of another service stay, unless it is in Config.SharesWith.
func (t *Tx) Cancel(name string) (removed int64, err error) {
	if name == "" {
		return 0, errors.New("cancel scheduled messages: the name is empty: pass the same name to PublishAt and Cancel")
	}
	if name == retryName {
		return 0, fmt.Errorf("cancel scheduled messages: all delayed retries have the name %q: choose another name", name)
	}

	if t.pool != nil {
		err = t.ownTransaction(t.ctx, func(inside *Tx) (err error) {
			removed, err = inside.Cancel(name)
			return err
		})
		return removed, err
	}

	t, release := t.bound()
	defer release()
	removed, err = t.cancel(name)
	return removed, t.noteIfEnded("outbox.Tx.Cancel", err)
}

// noteIfEnded returns err, which counts as a refused write if the transaction has ended.
func (t *Tx) noteIfEnded(op string, err error) error {
	if err == nil {
		return nil
	}

	ended := t.tx != nil && !t.tx.Open() || errors.Is(err, sql.ErrTxDone) || errors.Is(err, pgx.ErrTxClosed)
	if ended {
		return outboxlink.Of(t.outbox).Refusals.Refuse(t.outbox.config.Logger, op, err)
	}
	return err
}

// Close implements message.Publisher. It does nothing.
func (t *Tx) Close() error { return nil }

// pgxExecutor is a user's transaction of pgx.
type pgxExecutor struct{ tx pgx.Tx }

func (e pgxExecutor) Exec(ctx context.Context, query string, args ...any) (sql.Result, error) {
	tag, err := e.tx.Exec(ctx, query, args...)
	return sqldriver.RowsAffected(tag.RowsAffected()), err
}

func (e pgxExecutor) QueryRow(ctx context.Context, query string, args ...any) sqldb.Row {
	return e.tx.QueryRow(ctx, query, args...)
}

var _ driver.DBTX = (*sql.Tx)(nil)
