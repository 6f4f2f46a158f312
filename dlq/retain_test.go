package dlq_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func (r *rig) claimed(key string) bool {
	r.Helper()
	recs, err := r.box.Lookup(r.Context(), inbox.Claim{Consumer: queue, Key: inbox.StoredKey(key)})
	r.must(err)
	return recs[0].Found
}

// Without its claim, a letter that was processed would run again.
func TestRetentionKeepsWhatOpenLettersNeed(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		needed := r.store(r.died("needed", "x"))
		closed := r.store(r.died("closed", "x"))
		for _, key := range []string{"needed", "closed", "plain"} {
			r.process(key, "x")
		}
		_, err := r.letters.Discard(r.Context(), dlq.Filter{IDs: []int64{closed.ID}}, note)
		r.must(err)
		r.exec(r.of.aged)

		waiting := retention.Config{Uncollected: func(context.Context, inbox.Consumer) (int64, error) { return 7, nil }}
		got, err := private.Of(r.letters).Retain(r.Context(), waiting)
		r.must(err)
		if len(got.Kept) != 1 || !strings.Contains(got.Kept[0], "7 uncollected dead letters") || !r.claimed("plain") {
			r.Errorf("with uncollected letters: %+v", got)
		}

		got, err = private.Of(r.letters).Retain(r.Context(), retention.Config{})
		r.must(err)
		if !r.claimed("needed") || r.claimed("closed") || r.claimed("plain") || got.Claims["main"][queue] != 2 || len(got.Kept) != 1 {
			r.Errorf("%+v, needed %v", got, r.claimed("needed"))
		}
		if !strings.HasSuffix(strings.Join(got.Kept, ""), ": kept 1 old claim for open dead letters or held messages") {
			r.Errorf("Kept is %q", got.Kept)
		}
		r.verdict(needed.ID, dlq.Processed, "same content")

		got, err = private.Of(r.letters).Retain(r.Context(), retention.Config{Letters: time.Nanosecond})
		r.must(err)
		if got.Letters != 1 || r.count(dlq.Filter{}) != 1 {
			r.Errorf("old letters: %+v", got)
		}
	})
}

func TestRetentionResolvesSentLettersThatWereProcessed(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	l := r.store(r.died("k", "x"))
	r.redrive(all())
	r.process("k", "x")
	_, err := private.Of(r.letters).Retain(t.Context(), retention.Config{})
	r.must(err)
	r.want(l.ID, dlq.Resolved)
}

// Only the service knows which claims a letter of such a rule needs.
func TestRetentionKeepsAllClaimsIfKeysAreNotKnown(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.must(r.box.Register(t.Context(), inbox.Consumer{Name: "custom", Queue: "custom", KeyRule: "func:mine"}))
	r.store(delivered("custom.dlq", &inbound.AMQP{Body: []byte("x")}))
	got, err := private.Of(r.letters).Retain(t.Context(), retention.Config{})
	r.must(err)
	if len(got.Kept) != 1 || !strings.Contains(got.Kept[0], "only its service can compute") {
		t.Errorf("%+v", got)
	}

	for name, want := range map[string]bool{"custom": true, queue: false} { // the CLI purges with Needs
		stay, err := r.letters.Needs(inbox.Consumer{Name: name})(t.Context(), []inbox.Claim{{Consumer: name, Key: "k"}})
		r.must(err)
		if stay[0] != want {
			t.Errorf("the claim of %s stays: %t, want %t", name, stay[0], want)
		}
	}
}

func TestOpenSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	for _, d := range testkit.Sample(t, databases...) {
		t.Run(d.name, func(t *testing.T) {
			db := d.empty(t)
			if _, err := dlq.Open(t.Context(), db, dlq.Config{}); err == nil || !strings.Contains(err.Error(), "dlq.Migrate") {
				t.Errorf("without tables: %v", err)
			}
			for range 2 {
				if err := dlq.Migrate(t.Context(), db); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := dlq.Open(t.Context(), db, dlq.Config{}); err != nil {
				t.Error(err)
			}
		})
	}
	unsafe := unsafeSQLite.open(t)
	err := dlq.Migrate(t.Context(), unsafe)
	if err == nil {
		_, err = dlq.Open(t.Context(), unsafe, dlq.Config{})
	}
	if inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), "synchronous is 0") {
		t.Errorf("a database that can lose commits: %v", err)
	}
	if _, err := dlq.Open(t.Context(), nil, dlq.Config{}); err == nil || !strings.Contains(err.Error(), "db is nil") {
		t.Errorf("%v", err)
	}
	for _, name := range []string{"postgres", "mysql", "sqlite"} {
		if text, err := dlq.Schema(name); err != nil || !strings.Contains(text, "sekali_dead_letters") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := dlq.Schema("oracle"); err == nil {
		t.Error("oracle")
	}
}

// A letter that the database refuses must neither block its queue forever nor be lost.
func TestWhatCannotBeStoredIsPutAside(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, databases[2], dlq.Config{})
	aside := &publisher{}
	var most int
	r.must(r.db.QueryRowContext(t.Context(), "SELECT @@max_allowed_packet").Scan(&most))
	collect := r.letters.Collector(dlq.CollectorConfig{Unstorable: aside})
	headers := map[string]any{"note": strings.Repeat("x", most)} // only a body can be stored in parts
	m := r.died("huge", strings.Repeat("x", most+1000), headers)
	r.must(collect(m))
	if len(aside.sent) != 1 || aside.to[0] != queue+".dlq.unstorable" || len(aside.sent[0].Payload) != most+1000 || r.count(dlq.Filter{}) != 0 {
		t.Errorf("%d put aside to %v, %d letters", len(aside.sent), aside.to, r.count(dlq.Filter{}))
	}
	err := r.letters.Collector(dlq.CollectorConfig{})(m)
	if err == nil || !strings.Contains(err.Error(), "set CollectorConfig.Unstorable") {
		t.Errorf("without a place: %v", err)
	}
	r.must(collect(r.died("k", "x", map[string]any{wire.HeaderQueue: "no\x00queue"})))
	if len(aside.sent) != 2 {
		t.Errorf("a letter with a broken name was not put aside: %d", len(aside.sent))
	}
	r.must(collect(r.died("k", "x")))
	if r.count(dlq.Filter{}) != 1 {
		t.Error("the next letter was not stored")
	}
}
