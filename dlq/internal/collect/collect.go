// Package collect makes letters of the messages in dead letter queues, and merges their copies.
package collect

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Intake is where collectors store letters.
type Intake struct {
	*store.Table

	Whole  *store.Table // with all inboxes, if Table lacks one; nil for most
	Logger *slog.Logger
}

// Config is dlq.CollectorConfig, which documents the fields.
type Config struct {
	Queue      string
	Unstorable broker.Publisher
	Merged     func()
	Confirm    func(queue string) bool
}

const (
	// returnPause comes before a letter that could not be stored goes back to its queue.
	returnPause = time.Second
	// collectTimeout limits the storing of one letter.
	collectTimeout = 30 * time.Second
)

// Collector implements dlq.Letters.Collector.
func (l *Intake) Collector(c Config) message.NoPublishHandlerFunc {
	if l.Whole != nil {
		l = &Intake{Table: l.Whole, Logger: l.Logger}
	}

	store := l.newCollector(c).collectBatch
	return func(msg *message.Message) error {
		if letter.InApplication(msg.Context()) {
			return driver.ConfigErrorf("collect dead letter", "a claim would drop the second death of a message: "+
				"add the collector to a router from message.NewRouter, not from App.NewRouter")
		}

		if watermillcheck.RejectRoutedPhantom(msg, l.Logger) {
			return nil
		}

		return store([]*message.Message{msg})[0]
	}
}

// collect stores one message. A shutdown does not interrupt it. repeat says that the error is not due to the message.
func (c collector) collect(msg *message.Message) (repeat bool, err error) {
	l := c.letters
	d, unstorable := dead.ReadDeath(msg, c.Queue, "")
	isDead := d.Evident(c.Queue)
	if !isDead && !c.Confirm(d.Source) {
		return false, errAlive
	}
	if isDead {
		letter.ReturnsOf(msg.Context()).Collected()
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(msg.Context()), collectTimeout)
	defer cancel()
	all, err := l.Consumers(ctx)
	if err != nil {
		return true, err
	}
	if !isDead {
		if err := d.RefuseWorkQueue(all); err != nil {
			return false, err
		}
	}
	if unstorable != nil {
		return false, l.putAside(ctx, msg, c.Config, d.Source, unstorable)
	}

	if err := dead.Assign(ctx, all, d); err != nil {
		return true, err
	}
	if err = c.storeDeaths(ctx, d); err == nil {
		return false, nil
	}
	// Does the database refuse only this letter, or every one?
	if perr := l.probe(ctx); perr != nil {
		return true, fmt.Errorf("%w (the database refuses others, too: %w)", err, perr)
	}
	if err = c.storeDeaths(ctx, d); err == nil || ctx.Err() != nil || !l.refuses(ctx, d, err) {
		return err != nil, err
	}
	return false, l.putAside(ctx, msg, c.Config, d.Source, err)
}

// refuses reports whether storing a letter failed because of its content. A successful probe does not prove that: the
// database can fail again right after it.
func (l *Intake) refuses(ctx context.Context, d *dead.Death, err error) bool {
	row := row(d, d.Identity, 0)
	if len(d.Message.Body) > sqldb.HeadBytes { // the rest of the body is no reason, because parts can take it
		row = store.MarkSplit(row, sqldb.Digest{})
	}

	return sqldb.Refuses(ctx, l.DB, err, store.ValuesOf(row))
}

// probe stores a small letter with its history, changes it, and undoes that.
func (l *Intake) probe(ctx context.Context) error {
	return l.DB.Rehearse(ctx, func(t *sqldb.Tx) {
		q := &store.Tx{Tx: t}
		d := &dead.Death{Letter: dead.Letter{Reason: dead.Unexplained, Message: &dead.Message{}}, Envelope: []byte{0}}
		dead.StoredOf(&d.Letter).BodyPrint = []byte{0}
		id := q.InsertLinked(&dead.Message{Properties: inbound.Properties{CorrelationID: "probe"}}, row(d, nil, 0))
		q.Update(id, []store.Field{store.Set("seen", 2)})
		q.Log(store.Event{Letter: id, State: dead.Waiting})
	})
}

// putAside publishes a letter that the table cannot keep.
func (l *Intake) putAside(ctx context.Context, msg *message.Message, c Config, source string, cause error) error {
	if c.Unstorable == nil {
		return fmt.Errorf("the database cannot keep it: set CollectorConfig.Unstorable to put it aside: %w", cause)
	}
	out, queue := letter.Copy(msg), source+wire.Unstorable
	copyid.Renew(out)
	out.SetContext(ctx) // which has the typed headers
	if err := c.Unstorable.PublishEach(ctx, queue, out)[0]; err != nil {
		return fmt.Errorf("the database cannot keep it (%w), and queue %q does not accept it: %w", cause, queue, err)
	}
	l.Logger.Error("the database cannot keep a dead letter, so it was put aside", "queue", queue, "uuid", msg.UUID, "err", cause)
	return nil
}
