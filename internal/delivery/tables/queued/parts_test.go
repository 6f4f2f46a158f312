package queued_test

import (
	"bytes"
	"crypto/rand"
	"database/sql"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

// packetQueue is a queue on MariaDB or MySQL, with a payload that exceeds max_allowed_packet.
type packetQueue struct {
	queued.Queue

	t       *testing.T
	pool    *sql.DB
	db      *sqldb.DB
	payload []byte
}

func newPacketQueue(t *testing.T) *packetQueue {
	pool := testinbox.Open(t, "mysql", testinbox.NewSource(t, "mysql"))
	testkit.Must(t, queued.Tables.Migrate(t.Context(), pool))
	db, err := queued.Open(t.Context(), pool)
	testkit.Must(t, err)

	payload := make([]byte, testkit.Count(t, pool, "SELECT @@max_allowed_packet")+1)
	_, _ = rand.Read(payload) // it never fails

	return &packetQueue{Queue: queued.NewQueue(db, "kafka", "stock"), t: t, pool: pool, db: db, payload: payload}
}

// add appends small rows to the lane "a". The row "large" has the payload.
func (u *packetQueue) add(uuids ...string) {
	for _, uuid := range uuids {
		row := queued.Row{Message: message.NewMessage(uuid, []byte(uuid)), Lane: "a"}
		if uuid == "large" {
			row.Message.Payload = u.payload
		}
		testkit.Must(u.t, u.PutLast(u.t.Context(), row))
	}
}

func (u *packetQueue) write(change func(q *sqldb.Tx)) error {
	return u.db.Write(u.t.Context(), func(q *sqldb.Tx) error {
		change(q)
		return nil
	})
}

func (u *packetQueue) count(from string) int {
	return testkit.Count(u.t, u.pool, "SELECT count(*) FROM "+from)
}

func (u *packetQueue) wantWhole(msg *message.Message) {
	u.t.Helper()
	if !bytes.Equal(msg.Payload, u.payload) || len(msg.Metadata) > 0 {
		u.t.Errorf("row %s has %d of %d bytes, and the metadata %v", msg.UUID, len(msg.Payload), len(u.payload), msg.Metadata)
	}
}

func (u *packetQueue) wantEmpty() {
	u.t.Helper()
	if rows, parts := u.count("sekali_queued"), u.count("sekali_queued_parts"); rows > 0 || parts > 0 {
		u.t.Errorf("%d rows and %d parts are left", rows, parts)
	}
}

func TestAPayloadAboveThePacketLimitRunsWholeAndInItsTurn(t *testing.T) {
	t.Parallel()
	u := newPacketQueue(t)
	u.add("first", "large", "last")

	// This is how releases before format 9 select the rows of a queue.
	if n := u.count("sekali_queued WHERE topic = 'stock' AND broker = 'kafka' AND uuid = 'large'"); n > 0 {
		t.Error("an earlier release would run the beginning of the payload")
	}

	renamed := queued.NewQueue(u.db, "kafka", "renamed")
	testkit.Must(t, renamed.Adopt(t.Context(), "stock"))
	holder := queued.Holder{Queue: renamed, Name: "ada"}

	var pages []queued.Page
	for _, want := range []string{"first", "large", "last"} {
		var err error
		pages, err = holder.Exchange(t.Context(), pages, queued.Demand{Pages: 10})
		testkit.Must(t, err)
		if len(pages) != 1 || pages[0].Message.UUID != want {
			t.Fatalf("got %d pages, want only the row %q", len(pages), want)
		}
		if want == "large" {
			u.wantWhole(pages[0].Message)
		}
	}

	_, err := holder.Exchange(t.Context(), pages, queued.Demand{})
	testkit.Must(t, err)
	u.wantEmpty()
}

func TestOperatorsSeeARowInPartsAsAnyOther(t *testing.T) {
	t.Parallel()
	u := newPacketQueue(t)
	u.add("large")

	var shown []outboxrow.Waiting
	var summaries []queued.Summary
	testkit.Must(t, u.db.Read(t.Context(), func(q *sqldb.Tx) {
		summaries = queued.Summarize(q)
		ids := sqldb.Column[int64](q, "SELECT id FROM sekali_queued WHERE broker IN ?", queued.WithPartsMark([]string{"kafka"}))
		queued.Load(q, ids, len(u.payload), func(w outboxrow.Waiting) { shown = append(shown, w) })
	}))
	if len(summaries) != 1 || summaries[0].Broker != "kafka" || summaries[0].Rows != 1 {
		t.Errorf("the summaries are %+v", summaries)
	}
	if len(shown) != 1 {
		t.Fatalf("%d rows are shown", len(shown))
	}
	if w := shown[0]; w.Broker != "kafka" || w.Size != int64(len(u.payload)) || !bytes.Equal(w.Body, u.payload) {
		t.Errorf("the row is shown with the broker %q, the size %d, and %d bytes", w.Broker, w.Size, len(w.Body))
	}

	err := u.write(u.MoveToOutbox)
	if err == nil {
		t.Fatal("the outbox has taken the beginning of the payload")
	}
	testkit.Says(t, err.Error(), "exceeds max_allowed_packet")

	pages, err := queued.Holder{Queue: u.Queue, Name: "ada"}.Exchange(t.Context(), nil, queued.Demand{Pages: 1})
	if err != nil || len(pages) != 1 {
		t.Fatalf("the refused move has left %d pages: %v", len(pages), err)
	}
	u.wantWhole(pages[0].Message)
}

func TestARowWithAMissingPartDoesNotRunAndCanBeErased(t *testing.T) {
	t.Parallel()
	u := newPacketQueue(t)
	u.add("large")
	testkit.Exec(t, u.pool, "DELETE FROM sekali_queued_parts WHERE number = 7")

	pages, err := queued.Holder{Queue: u.Queue, Name: "ada"}.Exchange(t.Context(), nil, queued.Demand{Pages: 1})
	if err == nil || len(pages) > 0 {
		t.Fatalf("%d pages, and the error is %v", len(pages), err)
	}
	testkit.Says(t, err.Error(), "is incomplete")

	testkit.Must(t, u.write(func(q *sqldb.Tx) {
		q.Exec("DELETE FROM sekali_queued")
		queued.Repair(u.db, q)
	}))
	u.wantEmpty()
}
