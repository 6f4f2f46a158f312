package health

import (
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestABoundedReadingIsPartialOnlyBesideAProblem(t *testing.T) {
	const retries = 8192
	testinbox.Each(t, func(t *testing.T, database string) {
		ctx := t.Context()
		pool, box := testinbox.New(t, database)
		testkit.Must(t, dlq.Migrate(ctx, pool))
		testkit.Must(t, outbox.Migrate(ctx, pool))
		testkit.Must(t, queued.Tables.Migrate(ctx, pool))
		letters, err := dlq.Open(ctx, pool, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}})
		testkit.Must(t, err)
		events, err := outbox.Open(ctx, pool, outbox.Config{AllowLossOnCrash: true})
		testkit.Must(t, err)
		s := system.New(letters, testkit.Patience)
		s.Host = wire.Application
		s.AddDatabase(system.Stores{Name: "shop", Inbox: box, Outbox: events})

		db, err := queued.Open(ctx, pool)
		testkit.Must(t, err)
		retry := message.NewMessage("1", nil)
		retry.Metadata.Set(wire.HeaderAttempt, "1")
		retry.Metadata.Set(wire.HeaderLastError, "the vendor is unavailable")
		testkit.Must(t, queued.NewQueue(db, wire.Application, "stock").Put(ctx, time.Hour, queued.Row{Message: retry}))
		for n := 1; n < retries; n *= 2 {
			testkit.Exec(t, pool, fmt.Sprintf("INSERT INTO sekali_queued (%[1]s) SELECT %[1]s FROM sekali_queued",
				"broker, topic, lane, lane_name, behind, due_at, event_id, uuid, metadata, payload, created_at"))
		}

		h := ReadBounded(ctx, s, nil, history.Hour)
		if len(h.Problems()) > 0 || h.Partial || h.tableQueues[0].Retries != retries {
			t.Errorf("with the problems %v, it has read %+v, want all rows", h.Problems(), h.tableQueues)
		}

		absent := inbox.Consumer{Name: "stock", Queue: wire.QueueName(wire.Application, "stock"), KeyRule: inbox.DefaultKey.String()}
		absent.Service = private.Of(box).Service()
		_, err = inboxlink.Of(box).Store.Register(ctx, absent) // without a heartbeat
		testkit.Must(t, err)
		h = ReadBounded(ctx, s, nil, history.Hour)
		if r := h.Queues[0].Retries; !r.Partial || r.Known || r.Count != system.RowLimit || len(r.Errors) != 1 {
			t.Errorf("the retries are %+v, want a lower bound and the error", r)
		}
		testkit.Says(t, fmt.Sprint(h.Caveats), "counting stopped at 5000", "sekali status --full")

		if r := Read(ctx, s, nil).Queues[0].Retries; r.Partial || r.Count != retries {
			t.Errorf("the retries are %+v, want the exact count", r)
		}
	})
}

func TestAPartialReadingIsNotRememberedForTheMetrics(t *testing.T) {
	var memory Memory
	for _, partial := range []bool{true, false} {
		found, err := memory.retriesOf("shop", func() (retryReading, error) {
			table := tableQueue{Summary: queued.Summary{Rows: largeTable, Partial: partial}}
			return retryReading{at: time.Now(), tables: []tableQueue{table}}, nil
		})
		if err != nil || found.partial() != partial {
			t.Errorf("read %+v, %v", found, err)
		}
	}
}
