package dlq_test

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Handlers share the pool with the letters, and may leave settings on its connections.
func TestSettingsThatOthersLeftOnAConnectionChangeNothing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	left := map[string][]string{
		"postgres": {"CREATE SCHEMA other", "SET search_path = other", "SET client_encoding = 'LATIN1'", "SET synchronous_commit = off"},
		"mariadb":  {"USE information_schema", "SET NAMES latin1"},
	}
	left["pgx"] = left["postgres"]
	for _, d := range databases[:3] {
		t.Run(d.name, func(t *testing.T) {
			r := newRig(t, d, dlq.Config{})
			r.db.SetMaxOpenConns(1)
			for _, statement := range left[d.name] {
				r.exec(statement)
			}
			l := r.store(r.died("żółw", "body"))
			if l.Key != "żółw" || r.count(dlq.Filter{Key: "żółw"}) != 1 {
				t.Errorf("the key is %q", l.Key)
			}
			if run := r.redrive(all()); run.Sent != 1 {
				t.Errorf("%+v", run.Counts)
			}
		})
	}
}
