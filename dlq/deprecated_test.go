package dlq_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestDeprecatedListPagesInBothOrders(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.store(r.died("a", "x"), r.died("b", "x"), r.died("c", "x"))

	for order, want := range map[dlq.Order]string{dlq.OldestFirst: "ab|c||", dlq.NewestFirst: "cb|a||"} {
		var got strings.Builder
		var after int64
		for range 3 {
			page, err := r.letters.List(t.Context(), dlq.Filter{Limit: 2}, order, after)
			r.must(err)
			for _, l := range page {
				got.WriteString(l.Key)
				after = l.ID
			}
			got.WriteString("|")
		}
		if got.String() != want {
			t.Errorf("pages %s, want %s", &got, want)
		}
	}
}

// patientPublisher fails the test unless it gets more time than any default allows.
type patientPublisher struct{ *rig }

func (p patientPublisher) PublishEach(ctx context.Context, queue string, msgs ...*message.Message) []error {
	if deadline, _ := ctx.Deadline(); time.Until(deadline) < time.Minute {
		p.Errorf("publish to %s has the default timeout", queue)
	}
	return p.pub.PublishEach(ctx, queue, msgs...)
}

func TestDeprecatedFieldsTakeEffect(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.collect = r.letters.Collector(dlq.CollectorConfig{
		Source: "dead", Timeout: time.Hour, Unstorable: patientPublisher{r},
		UnstorableTopic: func(source string) string { return "aside." + source },
	})

	stored := r.store(r.died("k", "x"), r.died("bad", "x", map[string]any{wire.HeaderQueue: strings.Repeat("q", 999)}))
	if stored.Source != "dead" || !slices.Equal(r.pub.to, []string{"aside.dead"}) {
		t.Errorf("source %q, put aside to %q", stored.Source, r.pub.to)
	}

	config := all()
	config.Note, config.PublishTimeout = note, time.Hour
	run, err := r.letters.Redrive(t.Context(), patientPublisher{r}, config)
	r.must(err)
	read, err := r.letters.Run(t.Context(), run.ID)
	r.must(err)
	if run.Sent != 1 || run.Note != note || read.Note != note {
		t.Errorf("run %+v, read %+v", run, read)
	}

	r.process("k", "x")
	_, err = r.letters.RetainOnce(t.Context(), dlq.RetainConfig{})
	r.must(err)
	r.want(stored.ID, dlq.Resolved)
}
