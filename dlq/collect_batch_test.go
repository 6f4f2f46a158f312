package dlq_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func (r *rig) wantKeys(keys ...string) {
	r.Helper()
	var got []string
	for _, l := range r.list(dlq.Filter{}, dlq.OldestFirst) {
		got = append(got, l.Key)
	}
	if !slices.Equal(got, keys) {
		r.Errorf("the letters have the keys %q, want %q", got, keys)
	}
}

func TestABatchKeepsItsOrderAroundCopiesAndLettersThatCameBack(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		old := r.store(r.died("old", "body"))
		r.redrive(all())
		back := r.again(r.pub.take()[0], "old")

		merged := 0
		store := letter.CollectorOf(r.letters)(letter.Collecting{Merged: func() { merged++ }})
		for _, err := range store([]*message.Message{
			r.died("z", "body"), r.died("y", "body", map[string]any{"correlation_id": "chain"}), r.died("z", "body"),
			back, r.died("", ""), r.died("a", "body"),
		}) {
			r.must(err)
		}

		r.wantKeys("old", "z", "y", "", "a")
		r.want(old.ID, dlq.Waiting)
		if merged != 1 {
			r.Errorf("%d copies were merged, want 1", merged)
		}

		var related []string
		for relative, err := range private.Of(r.letters).Related(r.Context(), "chain") {
			r.must(err)
			related = append(related, relative.Letter.Key+" "+r.history(relative.Letter.ID))
		}
		if len(related) != 1 || !strings.HasPrefix(related[0], "y collected") {
			r.Errorf("the letters of the chain are %q", related)
		}
	})
}

func TestARefusedLetterDoesNotKeepItsBatchFromBeingStored(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	testkit.Exec(t, r.db, "ALTER TABLE sekali_dead_letters ADD COLUMN rule INT CHECK (message_key <> 'bad')")

	results := letter.CollectorOf(r.letters)(letter.Collecting{})([]*message.Message{
		r.died("b", "body"), r.died("bad", "body"), r.died("a", "body"),
	})
	if results[0] != nil || results[1] == nil || results[2] != nil {
		t.Errorf("the results are %v", results)
	}
	r.wantKeys("b", "a")
}

// renewingKeeper counts the copies that replace deliveries.
type renewingKeeper struct {
	idleKeeper

	renewed *atomic.Int64
}

func (k renewingKeeper) Renew(bool) bool {
	k.renewed.Add(1)
	return true
}

func TestABatchWaitsForItsDatabaseInOrderAndRenewsLettersAtTheirLimit(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	running, shutDown := context.WithCancel(t.Context())
	defer shutDown()

	var renewed atomic.Int64
	var batch []*message.Message
	for _, key := range []string{"c", "at its limit", "b", "a"} {
		d, _ := inbound.AMQPOf(r.died(key, "body").Context())
		d.Keeper = renewingKeeper{renewed: &renewed}
		d.Until = running //nolint:fatcontext // each message gets the same context, and none is derived
		if key == "at its limit" {
			d.Redelivered = true
			d.Headers["x-delivery-count"] = int64(21)
		}
		batch = append(batch, delivered(d.Queue, d))
	}

	testkit.Exec(t, r.db, "CREATE TRIGGER fails BEFORE INSERT ON sekali_dead_letters BEGIN SELECT RAISE(FAIL, 'disk full'); END")
	done := make(chan []error, 1)
	go func() { done <- letter.CollectorOf(r.letters)(letter.Collecting{})(batch) }()
	r.log.Line(t, "the collector keeps trying")
	if batch[1].Nack() {
		t.Error("the letter at its limit still waits in this process")
	}

	testkit.Exec(t, r.db, "DROP TRIGGER fails")
	results := <-done
	r.wantKeys("c", "b", "a")
	if results[1] == nil || renewed.Load() != 1 {
		t.Errorf("%d letters were renewed, and the results are %v", renewed.Load(), results)
	}
}

func TestAPreviewShowsNoSecretAndNoBinaryBody(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("s3cret", 1000)
	each(t, func(r *rig) {
		for body, want := range map[string]string{
			"":                              "(empty)",
			"\x00\x01":                      "(binary, 2 bytes)",
			"{\n  \"order\": 7\n}":          `{ "order": 7 }`,
			`{"token": "` + long + `"}`:     `{"token": "xxxxx...`,
			"amqp://ada:s3cret@rabbit/":     "amqp://ada:xxxxx@rabbit/",
			"x" + strings.Repeat("é", 3000): "x" + strings.Repeat("é", 99) + "...",
		} {
			id := r.store(r.died("", body)).ID
			previews, err := letter.PreviewsOf(r.letters)(r.Context(), []int64{id})
			r.must(err)
			if got := previews[id].BodyStart; got != want {
				r.Errorf("the preview is %q, want %q", got, want)
			}
		}
	})
}
