package source

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

func TestOneCommandAfterAnotherWorksBehindPgBouncer(t *testing.T) {
	testkit.FullOnly(t)
	s, err := Parse("--db", testkit.BehindPgBouncer(t, testkit.NewPostgresDatabase(t)))
	if err != nil {
		t.Fatal(err)
	}

	for range 2 { // the second one finds what the first one left on the server
		db, err := s.Open(t.Context(), true)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = db.Close() })

		if err := pginbox.Migrate(t.Context(), db, pginbox.Config{}); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Inbox(t.Context(), db, Options{}); err != nil {
			t.Fatal(err)
		}
	}
}
