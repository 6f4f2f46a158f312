package outbox

import (
	"context"
	"fmt"
	"strings"

	wsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// chunkRows is the number of rows of one INSERT. pgx and PostgreSQL keep a prepared statement for each number,
	// and longer ones are slower.
	chunkRows = 100
	// chunkBytes limits an INSERT of several rows.
	chunkBytes = 1 << 20
)

// bound returns t with its txn.Tx, for one call. Until release, no rollback of another goroutine undoes its statements.
func (t *Tx) bound() (_ *Tx, release func()) {
	b := *t
	if t.given != nil {
		b.tx = txn.Of(t.given)
		if b.tx.Joined != nil && t.given == b.tx.Handle {
			b.exec = b.tx
		}
	}

	if b.tx.Owner != nil { // the caller does not see the commit
		b.tx.AfterCommit(t.outbox.Wake)
		b.tx.MarkPublished()
	}
	if b.exec != sqldb.Executor(b.tx) { // a transaction of a repository has its turn already
		return &b, func() {}
	}
	return &b, b.tx.Reserve(t.ctx)
}

// write is the one way of all messages into the tables. later is nil for Publish.
func (t *Tx) write(later *timer, topic string, msgs []*message.Message) error {
	if len(msgs) == 0 {
		return nil
	}
	if t.pool != nil {
		return t.ownTransaction(msgs[0].Context(), func(inside *Tx) error { return inside.write(later, topic, msgs) })
	}

	t.outbox.published.Store(true)
	if written := t.outbox.written.Load(); written != nil && later == nil {
		written.Note(topic)
	}
	t, release := t.bound()
	defer release()

	p := publication{Tx: t, topic: topic}
	p.tx.Published.Lock()
	defer p.tx.Published.Unlock()

	rows, err := p.rows(later, msgs)
	if err == nil {
		err = p.checkEchoes(rows)
	}
	if err == nil {
		err = p.checkPhase(rows, msgs)
	}
	if err == nil {
		err = p.number(rows)
	}
	if err != nil {
		return err
	}

	for len(rows) > 0 {
		n := t.outbox.chunk(rows)
		if err := p.insert(rows[:n]); err != nil {
			return err
		}
		p.remember(rows[:n])
		rows = rows[n:]
	}
	p.noteErrorReply(msgs)

	return t.checkDatabase()
}

// rows makes and checks all rows before the first one is written.
func (p publication) rows(later *timer, msgs []*message.Message) ([]*row, error) {
	if later != nil && len(later.name) > maxName && p.outbox.db.MySQL() { // without strict mode, the server cuts it
		return nil, inbox.Permanent(fmt.Errorf("publish: the name of a scheduled message to %q has %d bytes: "+
			"use at most %d bytes, such as a hash", p.topic, len(later.name), maxName))
	}

	rows, signature := make([]*row, len(msgs)), p.signature()
	for i, msg := range msgs {
		r, err := p.row(msg, later)
		if err != nil {
			return nil, err
		}
		if limit := p.outbox.maxPacket; len(r.payload) > limit { // the server would close the connection
			return nil, inbox.Permanent(fmt.Errorf("publish: a message to %q has %d bytes, and max_allowed_packet is %d: "+
				"raise it and restart the service, or send less", p.topic, len(r.payload), limit))
		}
		r.metadata += signature
		rows[i] = r
	}
	return rows, p.checkUnique(rows)
}

// chunk returns how many of the first rows go into one INSERT.
func (o *Outbox) chunk(rows []*row) int {
	const syntax = 200                     // of a row
	left := min(chunkBytes, o.maxPacket/3) // escaping can double the bytes

	for i, r := range rows {
		left -= syntax + len(r.eventID) + len(r.topic) + len(r.uuid) + len(r.metadata) + len(r.payload)
		if i > 0 && (i == chunkRows || left < 0 || r.table() != rows[0].table()) {
			return i
		}
	}
	return len(rows)
}

// insert writes rows of one table with one statement.
func (p publication) insert(rows []*row) error {
	table := rows[0].table()
	publisher, err := wsql.NewPublisher(inserter{tx: p.Tx, topic: p.topic, table: table}, wsql.PublisherConfig{SchemaAdapter: insert{outbox: p.outbox, rows: rows}}, nil)
	if err != nil {
		return err
	}

	one := new(message.Message) // the publisher takes the context from it, and the adapter has the rows
	one.SetContext(p.ctx)
	switch err := publisher.Publish("outbox", one); {
	case err == nil:
		return nil
	case !p.checked():
		return p.writeFailed(table, fmt.Errorf("%w (if the table is missing, %s)", err, useSameDatabase))
	default:
		return p.writeFailed(table, err)
	}
}

const (
	useSameDatabase = "the transaction must be in the database of the outbox: call outbox.Open with the database of the inbox"
	selectName      = "SELECT holder FROM sekali_outbox_relay WHERE id = 0"
)

func (t *Tx) checked() bool {
	_, ok := t.tx.Checked.Load(t.outbox.name)
	return ok
}

// checkDatabase refuses a transaction of another database, where no relay would find the messages. It asks once for
// each inbox, and once in each transaction of a producer. It comes after the first write, because SQLite refuses to
// write after a read if another transaction has written in between.
func (t *Tx) checkDatabase() error {
	if t.checked() {
		return nil
	}

	found, err := t.exists("sekali_outbox_relay WHERE id = 0 AND holder = ?", t.outbox.name)
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", useSameDatabase, err)
	case !found: // the row is written, and the relay of that database would send it
		return t.tx.Abort(driver.ConfigErrorf("publish", useSameDatabase+". "+advice.AfterReset))
	}
	t.tx.Checked.Store(t.outbox.name, true)
	return nil
}

// exists reports whether the transaction sees a row. from is a table and a condition.
func (t *Tx) exists(from string, args ...any) (found bool, err error) {
	text, args := t.outbox.db.Compose("SELECT EXISTS (SELECT 1 FROM "+t.outbox.db.Schema+from+")", args...)
	err = t.exec.QueryRow(t.ctx, text, args...).Scan(&found)
	return found, err
}

// inserter is a transaction as watermill-sql's publisher wants it.
type inserter struct {
	wsql.ContextExecutor // nil: the publisher calls only ExecContext

	tx           *Tx
	topic, table string
}

// ExecContext implements wsql.ContextExecutor.
func (i inserter) ExecContext(ctx context.Context, query string, args ...any) (wsql.Result, error) {
	t := i.tx
	if t.exec != sqldb.Executor(t.tx) || !t.checked() {
		return t.exec.Exec(ctx, query, args...)
	}

	return nil, t.tx.WithCommit(ctx, txn.Pending{SQL: query, Args: args, Explain: func(err error) error {
		return t.writeFailed(i.table, fmt.Errorf("publish to %q: %w", i.topic, err))
	}})
}

// insert is watermill-sql's adapter for our tables. Only its publisher is in use.
type insert struct {
	wsql.SchemaAdapter // nil: the publisher calls only InsertQuery

	outbox *Outbox
	rows   []*row
}

// InsertQuery implements wsql.SchemaAdapter.
func (i insert) InsertQuery(wsql.InsertQueryParams) (wsql.Query, error) {
	names, places := i.outbox.owner.inserted()
	if i.rows[0].timer != nil {
		names, places = "send_at, name, "+names, "?, ?, "+places
	}

	args := make([]any, 0, len(i.rows)*strings.Count(places, "?"))
	for _, r := range i.rows {
		if r.timer != nil {
			args = append(args, r.timer.at, r.timer.name)
		}
		args = append(args, r.values()...)
	}

	values := "(" + places + strings.Repeat("), ("+places, len(i.rows)-1) + ")"
	text, args := i.outbox.db.Compose("INSERT INTO "+i.outbox.db.Schema+i.rows[0].table()+" ("+names+") VALUES "+values, args...)
	return wsql.Query{Query: text, Args: args}, nil
}
