package sqliteinbox_test

import (
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

func TestOnlyTheFirstRegistrationAfterAnUpgradeAddsAVirtualHost(t *testing.T) {
	t.Parallel()
	db, err := sql.Open("sqlite", sqliteinbox.DSN(t.TempDir()+"/db"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	const insert = "INSERT INTO sekali_consumers (name, service, queue, key_rule, mode) VALUES "
	run(t, db, sqliteinbox.Schema()+"ALTER TABLE sekali_consumers DROP COLUMN purger_until;"+
		insert+"('old', 'shop', 'q', '', 'enforce'), ('running', 'shop', 'q', '', 'enforce')")
	if err := sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{}); err != nil {
		t.Fatal(err)
	}
	run(t, db, insert+"('new', 'shop', 'q', '', 'enforce'); INSERT INTO sekali_processes VALUES ('running', 'p', '', 0, 0)")

	box, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, queue string
		accepted    bool
	}{
		{"old@events", "q@events", false},
		{"new@events", "q@events", true},
		{"old", "/north/other", false},
		{"old", "/north/q", true},
		{"old", "/north/q", true},
		{"old", "/south/q", false},
		{"running", "/north/q", false},
		{"new", "/north/q", false},
	} {
		if err := box.Register(t.Context(), inbox.Consumer{Name: c.name, Queue: c.queue}); (err == nil) != c.accepted {
			t.Errorf("%s on %s: %v", c.name, c.queue, err)
		}
	}
}
