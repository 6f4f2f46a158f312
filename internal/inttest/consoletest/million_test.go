//go:build long

package consoletest

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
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
END $$`

func TestThePageIsFastWithAMillionLetters(t *testing.T) {
	s := newShop(t)
	s.die(1, "price of item 4711 is missing", `{"order":#}`, nil)
	for _, statement := range []string{million, "VACUUM ANALYZE"} {
		_, err := s.db.Exec(statement)
		s.must(err)
	}

	const quick, search = time.Second, 2 * time.Second // quick is 0.3 s on an idle machine
	page := s.page("ada").URL
	for _, c := range []struct {
		path, says string
		limit      time.Duration
	}{
		{"", "001 dead letters", quick},
		{"kind?id=kind-7", "would be sent", quick},
		{"curve?id=kind-7", "<svg", quick},
		{"letter?id=1", "order-4711", quick},
		{"letters", "50 letters on this page", quick},
		{"letters?after=500000&queue=" + queue, "50 letters on this page", quick},
		{"key?key=key-500000", "is missing", quick},
		{"letters?text=key-999999", ">key-999999</a>", search},
		{"letters?text=nowhere", "Continue the search", search},
		{"letters?until=2020-01-01", "Dead letters", search},
	} {
		var times []time.Duration
		for range 5 {
			begin := time.Now()
			if status, text := s.get(page + c.path); status != http.StatusOK || !strings.Contains(text, c.says) {
				t.Errorf("/%s: %d, want %q in %.3000s", c.path, status, c.says, text)
			}
			times = append(times, time.Since(begin).Round(time.Millisecond))
		}

		t.Logf("/%s: %s", c.path, times)
		if best := slices.Min(times); best > c.limit {
			t.Errorf("/%s took %s", c.path, best)
		}
	}
}
