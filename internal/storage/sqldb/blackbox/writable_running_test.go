package blackbox

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// A configuration error pauses a consumer, and a permanent one makes a dead letter.
func TestTableBecomesUnwritable(t *testing.T) {
	onEachDatabase(t, func(r rig) {
		out, err := outbox.Open(r.Context(), r.db, outbox.Config{})
		r.must(err)

		r.badMessageFails(out)
		r.publishersWait(out)
		r.timersWait(out)
		r.sequenceIsBehind(out)
		r.repairBeforeProbe(out)
		r.callKeepsItsAnswer()
		r.lettersStayInTheirQueue()
	})
}

type handler = func(context.Context) error

func (r rig) do(key string, h handler) error {
	_, err := r.box.Do(r.Context(), inbox.Claim{Consumer: "stock", Key: key}, h)
	return err
}

func event(ctx context.Context) *message.Message {
	return message.NewMessageWithContext(ctx, "1", []byte("{}"))
}

func publishing(out *outbox.Outbox, topic string) handler {
	return func(ctx context.Context) error { return out.Publish(topic, event(ctx)) }
}

func (r rig) badMessageFails(out *outbox.Outbox) {
	defer r.constrain("sekali_outbox", "topic <> 'bad'")()
	r.must(r.do("good", publishing(out, "good")))

	if err := r.do("bad", publishing(out, "bad")); inbox.ClassOf(err) != driver.Permanent {
		r.Errorf("%s: %v", inbox.ClassOf(err), err)
	}
	if n := r.text("SELECT count(*) FROM sekali_outbox"); n != "1" {
		r.Errorf("%s rows after the probe, want 1", n)
	}
}

func (r rig) publishersWait(out *outbox.Outbox) {
	publish := publishing(out, "paid")
	handlers := map[string]handler{
		"returns the error": publish,
		"with the commit": func(ctx context.Context) error {
			return txn.From(ctx).Closing(func() error { return publish(ctx) })
		},
		"replaces the error": func(ctx context.Context) error {
			if publish(ctx) != nil {
				return inbox.Permanent(errors.New("no event"))
			}
			return nil
		},
	}
	if r.kind != "pgx" {
		handlers["uses In"] = func(ctx context.Context) error {
			tx, err := inbox.Tx(ctx)
			r.must(err)
			return out.In(tx).Publish("paid", event(context.Background()))
		}
	}

	repair := r.requireColumn("sekali_outbox")
	for name, h := range handlers {
		err := r.do(name, h)
		r.wantConfigError(err, "sekali_outbox has the column tenant")
		if refused, ok := errors.AsType[*sqldb.UnwritableError](err); !ok || !refused.Certain {
			r.Errorf("%s: the message would not wait while others succeed: %v", name, err)
		}
	}

	repair()
	for name, h := range handlers {
		r.must(r.do(name, h))
	}
}

func (r rig) timersWait(out *outbox.Outbox) {
	defer r.constrain("sekali_outbox_later", "topic = ''")()
	r.wantConfigError(r.do("timer", func(ctx context.Context) error {
		tx, err := out.Tx(ctx)
		r.must(err)
		return tx.PublishAt(time.Now(), "reminder", "paid", event(ctx))
	}), "sekali_outbox_later refuses a sample row")
}

// sequenceIsBehind also runs the statement that the error recommends.
func (r rig) sequenceIsBehind(out *outbox.Outbox) {
	if r.kind != "pgx" && r.kind != "lib/pq" {
		return
	}

	publish := publishing(out, "paid")
	const columns = "event_id, topic, uuid, metadata, payload"
	r.exec("INSERT INTO sekali_outbox ("+columns+") SELECT "+columns+" FROM sekali_outbox, generate_series(1, 100)",
		"SELECT setval('sekali_outbox_id_seq', max(id) - 100) FROM sekali_outbox")

	err := r.do("behind", publish)
	r.wantConfigError(err, "is behind its rows")
	_, fix, _ := strings.Cut(err.Error(), ": run ")
	fix, _, _ = strings.Cut(fix, ", and check")
	r.text(fix)
	r.must(r.do("behind", publish))
}

// repairBeforeProbe checks that the last write which a broken table refuses is not blamed on its message.
func (r rig) repairBeforeProbe(out *outbox.Outbox) {
	repair := r.requireColumn("sekali_outbox")
	r.wantConfigError(r.do("late", publishing(out, "paid")), "tenant")

	tx, err := r.db.Begin()
	r.must(err)
	refused := out.In(tx).Publish("paid", event(r.Context()))
	r.must(tx.Rollback())
	repair()

	r.wantConfigError(r.do("late", func(context.Context) error { return refused }), "accepts rows again")
	r.must(r.do("late", publishing(out, "paid")))
}

// onLog is called for each line of a log.
type onLog func()

func (f onLog) Write(p []byte) (int, error) {
	f()
	return len(p), nil
}

func (r rig) callKeepsItsAnswer() {
	ledger, err := calls.Open(r.Context(), r.db)
	r.must(err)
	repair := onLog(sync.OnceFunc(r.constrain("sekali_calls", "state <> 'done'")))
	r.box, err = ledger.Inbox(r.box, nil, "", calls.Config{Logger: slog.New(slog.NewTextHandler(repair, nil))})
	r.must(err)
	r.must(r.box.Register(r.Context(), inbox.Consumer{Name: "stock", Service: "shop"}))

	requests := 0
	r.must(r.do("call", func(context.Context) error { requests++; return nil }))
	if state := r.text("SELECT state FROM sekali_calls"); state != "done" || requests != 1 {
		r.Errorf("the call is %s after %d requests", state, requests)
	}
}

func (r rig) lettersStayInTheirQueue() {
	letters, err := dlq.Open(r.Context(), r.db, dlq.Config{Logger: slog.New(slog.DiscardHandler)})
	r.must(err)
	collect := letters.Collector(dlq.CollectorConfig{Queue: "orders"})
	stopped, stop := context.WithCancel(r.Context())
	stop() // saves the pause after a failure

	repair := r.requireColumn("sekali_dead_letter_events")
	if err := collect(event(stopped)); err == nil || !strings.Contains(err.Error(), "refuses others, too") {
		r.Errorf("the letter would be put aside: %v", err)
	}

	repair()
	r.must(collect(event(stopped)))
}
