//go:build long

package console

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// million copies the first letter a million times. Building the indexes afterwards is faster.
const million = `DO $$ DECLARE
	same text := 'state, queue, virtual_host, source, consumer_name, no_key, fingerprint, guessed, body_print, reason,
		error_text, attempts, first_failure, claimed_at, collected_at, changed_at, seen, redrives, run_id, sent_key,
		copy_of, merged_into, size, amqp, envelope, body, linked';
	names text;
	definitions text;
BEGIN
	SELECT string_agg(indexname, ','), string_agg(indexdef, ';') INTO names, definitions FROM pg_indexes
		WHERE tablename IN ('sekali_dead_letters', 'sekali_letter_links') AND indexdef NOT LIKE '%UNIQUE%';
	EXECUTE 'DROP INDEX ' || names;
	EXECUTE format($q$INSERT INTO sekali_dead_letters (message_key, kind, shape, died_at, %1$s)
		SELECT 'key-' || i, 'kind-' || mod(i, 40), 'fault ' || mod(i, 40), now() - i * interval '0.2 seconds', %1$s
		FROM sekali_dead_letters, generate_series(1, 1000000) i WHERE id = 1$q$, same);
	INSERT INTO sekali_letter_links (link, letter_id) SELECT id, id FROM sekali_dead_letters;
	EXECUTE definitions;
	INSERT INTO sekali_dead_letter_events (letter_id, at, what, state, run_id, who, why, note)
		SELECT id, now(), 'collected', state, '', '', '', '' FROM sekali_dead_letters WHERE message_key = 'key-500000';
END $$`

// afterFirst continues a search whose time was over after the newest letter, as on a busy machine.
const afterFirst = "after=1000001"

func TestThePageIsFastWithAMillionLetters(t *testing.T) {
	s := newShop(t)
	s.die(1, "price of item 4711 is missing", `{"order":#}`, nil)
	for _, statement := range []string{million, "VACUUM ANALYZE"} {
		_, err := s.db.Exec(statement)
		s.must(err)
	}

	testkit.Vacuum(t, s.db, "sekali_dead_letters")

	var err error
	recorded, inboxes := testkit.Record(t, "postgres", s.dsn), map[string]*inbox.Inbox{"shop": s.box}
	s.letters, err = dlq.Open(t.Context(), recorded.DB, dlq.Config{Inboxes: inboxes, Logger: silent})
	s.must(err)

	const few, kind, step, all = 1000, 30_000, 51_000, 1_100_000
	page := s.page("ada").URL
	for _, c := range []struct {
		path, says    string
		rows, entries int  // the most that the database may read
		perQuery      bool // a search takes as many steps as fit into its time
	}{
		{"", "001 dead letters", few, all, false},
		{"kind?id=kind-7", "would be sent", 2 * kind, 3 * kind, false},
		{"curve?id=kind-7", "<svg", few, kind, false},
		{"letter?id=1", "order-4711", few, few, false},
		{"letters", "50 letters on this page", few, few, false},
		{"letters?after=500000&queue=" + queue, "50 letters on this page", few, few, false},
		{"key?key=key-500000", "is missing", few, few, false},
		{"letters?text=key-999999", ">key-999999</a>", 2 * few, few, true},
		{"letters?text=nowhere", "Continue the search", 2 * few, few, true},
		{"letters?until=2020-01-01", "Dead letters", step, step, true},
	} {
		var times []time.Duration
		get := func() {
			begin := time.Now()
			status, text := s.get(page + c.path)
			if !strings.Contains(text, c.says) && strings.Contains(text, afterFirst) {
				status, text = s.get(page + c.path + "&" + afterFirst)
			}
			if status != http.StatusOK || !strings.Contains(text, c.says) {
				t.Errorf("/%s: %d, want %q in %.3000s", c.path, status, c.says, text)
			}
			times = append(times, time.Since(begin).Round(time.Millisecond))
		}
		for range 4 {
			get()
		}

		var work testkit.Reads
		for _, query := range recorded.Reads(t, get) {
			if c.perQuery {
				work.Rows, work.Entries = max(work.Rows, query.Rows), max(work.Entries, query.Entries)
			} else {
				work.Add(query)
			}
		}

		t.Logf("/%s: %s, %+v", c.path, times, work)
		if work.Rows+work.Entries == 0 || work.Rows > c.rows || work.Entries > c.entries {
			t.Errorf("/%s read %+v, want some, and at most %d rows and %d entries", c.path, work, c.rows, c.entries)
		}
	}
}
