package source

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

func TestOneCommandAfterAnotherWorksBehindPgBouncer(t *testing.T) {
	testkit.FullOnly(t)
	s, err := Parse("--db", testkit.BehindPgBouncer(t, testkit.NewPostgresDatabase(t), "binary_parameters=yes"))
	if err != nil {
		t.Fatal(err)
	}

	for _, brief := range []bool{false, false, true} { // each finds what the earlier ones left on the server
		s.Brief = brief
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

func TestABriefCommandReadsBytesInBothFormats(t *testing.T) {
	database := testkit.NewPostgresDatabase(t)
	for _, format := range []string{"hex", "escape"} {
		s, err := Parse("--db", database+"&bytea_output="+format)
		testkit.Must(t, err)
		s.Brief = true
		db, err := s.Open(t.Context(), false)
		testkit.Must(t, err)
		t.Cleanup(func() { _ = db.Close() })

		var got []byte
		testkit.Must(t, db.QueryRowContext(t.Context(), "SELECT decode('00ff', 'hex')").Scan(&got))
		if string(got) != "\x00\xff" {
			t.Errorf("%s: got %q", format, got)
		}
	}
}
