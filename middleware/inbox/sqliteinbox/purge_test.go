package sqliteinbox_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// TestPurgeOfTimesAsText checks an existing table whose times are texts, of SQLite or of a driver in
// another time zone. A purge keeps what it cannot read.
func TestPurgeOfTimesAsText(t *testing.T) {
	t.Parallel()
	db := newFile(t)
	run(t, db, plainTable)
	box := boxOn(t, db, sqliteinbox.Config{})
	for key, expression := range map[string]string{
		"old":   "datetime('now', '-70 minutes')",
		"young": "datetime('now', '-50 minutes')",
		// The same times on a clock in Tokyo, or in Los Angeles.
		"old-tokyo":   "datetime('now', '-70 minutes', '+9 hours') || '+09:00'",
		"young-tokyo": "datetime('now', '-50 minutes', '+9 hours') || '+09:00'",
		"old-la":      "strftime('%Y-%m-%dT%H:%M:%f', 'now', '-70 minutes', '-8 hours') || '-08:00'",
		"young-la":    "strftime('%Y-%m-%dT%H:%M:%f', 'now', '-50 minutes', '-8 hours') || '-08:00'",
		"unreadable":  "'2001-01-01 00:00:00 +0900 JST'",
	} {
		run(t, db, "INSERT INTO processed_messages (consumer_name, message_key, processed_at) VALUES ('c', '"+key+"', "+expression+")")
	}
	p, err := box.Purge(t.Context(), "c", inbox.PurgeOptions{Keep: time.Hour})
	if err != nil || p.Deleted != 3 || p.Looked != 7 {
		t.Errorf("purged %+v, %v", p, err)
	}
	for _, key := range []string{"young", "young-tokyo", "young-la", "unreadable"} {
		records, err := box.Lookup(t.Context(), claim(key))
		if err != nil || !records[0].Found {
			t.Errorf("%s was deleted, %v", key, err)
		}
	}
}

// TestPurgeTakesTurns checks that handlers run between the steps of a purge.
func TestPurgeTakesTurns(t *testing.T) {
	t.Parallel()
	db := newFile(t)
	box := boxOn(t, db, sqliteinbox.Config{})
	run(t, db, "WITH RECURSIVE n(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM n WHERE n < 4000) INSERT INTO processed_messages (consumer_name, message_key, processed_at, fingerprint) SELECT 'c', printf('k%06d', n), 0, NULL FROM n")
	done := make(chan error, 1)
	stepped := make(chan struct{}, 1)
	go func() {
		p, err := box.Purge(t.Context(), "c", inbox.PurgeOptions{Keep: time.Hour, Batch: 100, Pause: -1, Progress: func(inbox.Purged) {
			select {
			case stepped <- struct{}{}:
			default:
			}
		}})
		if err == nil && p.Deleted != 4000 {
			t.Errorf("purged %+v", p)
		}
		done <- err
	}()
	<-stepped
	for between := 0; ; between++ {
		if out, err := box.Do(t.Context(), claim(time.Now().Format(time.RFC3339Nano)), none); out != inbox.Processed {
			t.Fatalf("%s, %v", out, err)
		}
		select {
		case err := <-done:
			if err != nil || between == 0 {
				t.Errorf("%d handlers ran during the purge, %v", between, err)
			}
			return
		default:
		}
	}
}
