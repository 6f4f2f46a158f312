package outbox

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	wsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/internal/txscope"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Publish writes messages in the innermost transaction of their context: that of a handler, or of InTx. They are sent
// after the commit. In a handler for rabbit.Handle, make them with message.NewMessageWithContext. The
// handler of a call has no transaction unless it begins one: its messages are written with the answer.
func (o *Outbox) Publish(topic string, msgs ...*message.Message) error {
	if len(msgs) == 0 {
		return nil
	}
	ctx := msgs[0].Context()
	if slices.ContainsFunc(msgs[1:], func(msg *message.Message) bool { return elsewhere(msg.Context(), ctx) }) {
		return driver.ConfigErrorf("publish", "the messages to %q have the contexts of different transactions: "+
			"call Publish once for each", topic)
	}

	if later, ok := ctxkey.LaterOf(ctx); ok {
		msgs = snapshot(msgs)
		return later(func(inside context.Context) error {
			return o.publish(ctxkey.WithMetadata(inside, ctxkey.MetadataOf(ctx)), topic, msgs)
		})
	}
	return o.publish(ctx, topic, msgs)
}

func (o *Outbox) publish(ctx context.Context, topic string, msgs []*message.Message) error {
	tx, err := o.Tx(ctx)
	if err != nil {
		return err
	}
	return tx.Publish(topic, msgs...)
}

// elsewhere reports whether ctx has a transaction or a call that is not the one of first.
func elsewhere(ctx, first context.Context) bool {
	_, firstInCall := ctxkey.LaterOf(first)
	if _, inCall := ctxkey.LaterOf(ctx); inCall {
		return !firstInCall
	}

	scope := txscope.From(ctx)
	return scope.Open() && (firstInCall || scope != txscope.From(first))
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
	exec   wsql.ContextExecutor
	pool   pool // instead of exec, if In got no transaction
	given  any  // the argument of In or InPgx
}

var _ message.Publisher = (*Tx)(nil)

// Tx returns the outbox in the innermost transaction of ctx: that of a handler, or of InTx.
func (o *Outbox) Tx(ctx context.Context) (*Tx, error) {
	tx := &Tx{outbox: o, ctx: ctx}
	switch h := ctx.Value(driver.HandleKey{}).(type) {
	case driver.DBTX:
		tx.exec = executor{h}
	case pgx.Tx:
		tx.exec = wsql.TxFromPgx(h)
		if l, ok := h.(laster); ok && ctxkey.IsLast(ctx) && o.checked(tx.currentScope()) {
			tx.exec = last{tx.exec, l}
		}
	default:
		if _, inCall := ctxkey.LaterOf(ctx); inCall {
			return nil, driver.ConfigErrorf("publish", "the handler of a call has no transaction: "+
				"use InTx, or schedule and cancel in the handler of the answer")
		}
		return nil, driver.ConfigErrorf("publish", "%w", errNoTx)
	}
	if run, ok := ctxkey.RunOf(ctx); ok {
		run.DiscountUse()
		run.AfterCommit(o.Wake)
	}
	return tx, nil
}

// In returns the outbox in a transaction of your own: a *sql.Tx, or that of a library on top of it.
// After the commit, Wake makes the relay of this process send at once.
// With a *sql.DB, each call is a transaction of its own. A *sql.Conn must be in a transaction.
func (o *Outbox) In(tx driver.DBTX) *Tx {
	if p, ok := tx.(pool); ok {
		return &Tx{outbox: o, ctx: context.Background(), pool: p}
	}
	return &Tx{outbox: o, ctx: context.Background(), exec: executor{tx}, given: tx}
}

// InPgx is In for a transaction of pgx.
func (o *Outbox) InPgx(tx pgx.Tx) *Tx {
	return &Tx{outbox: o, ctx: context.Background(), exec: wsql.TxFromPgx(tx), given: tx}
}

// Publish writes messages in the transaction. They are sent after the commit.
func (t *Tx) Publish(topic string, msgs ...*message.Message) error {
	return t.write(nil, topic, msgs)
}

// PublishAt writes messages that are sent at a later time. Until then, Cancel with the same name
// removes them. The name is a text of at most 255 bytes.
func (t *Tx) PublishAt(at time.Time, name, topic string, msgs ...*message.Message) error {
	return t.write(&timer{at, name}, topic, msgs)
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

	return t.cancel(name)
}

// Close implements message.Publisher. It does nothing.
func (t *Tx) Close() error { return nil }

// executor is a transaction as watermill-sql wants it.
type executor struct{ tx driver.DBTX }

// ExecContext implements wsql.ContextExecutor.
func (e executor) ExecContext(ctx context.Context, query string, args ...any) (wsql.Result, error) {
	return e.tx.ExecContext(ctx, query, args...)
}

// QueryContext implements wsql.ContextExecutor.
func (e executor) QueryContext(ctx context.Context, query string, args ...any) (wsql.Rows, error) {
	return e.tx.QueryContext(ctx, query, args...)
}

// laster is a handle that can send last statements in one round trip with COMMIT, as that of pgxinbox. If one of them
// fails, nothing is committed.
type laster interface {
	Last(query string, args ...any) error
}

// last writes in one round trip with the commit.
type last struct {
	wsql.ContextExecutor

	handle laster
}

// ExecContext implements wsql.ContextExecutor.
func (l last) ExecContext(_ context.Context, query string, args ...any) (wsql.Result, error) {
	return nil, l.handle.Last(query, args...)
}

var _ driver.DBTX = (*sql.Tx)(nil)
