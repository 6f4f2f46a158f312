package blackbox

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
)

var tables = map[string][]string{
	"inbox":  {"processed_messages", "sekali_consumers", "sekali_actions", "sekali_processes"},
	"outbox": {"sekali_outbox", "sekali_outbox_later", "sekali_outbox_aside", "sekali_outbox_numbers", "sekali_outbox_relay"},
	"calls":  {"sekali_calls"},
	"dlq": {
		"sekali_dead_letters", "sekali_dead_letter_events", "sekali_runs", "sekali_run_leases",
		"sekali_letter_actions", "sekali_letter_originals", "sekali_letter_links", "sekali_letter_identities",
	},
}

func TestOpenRefusesOnlyUnwritableTables(t *testing.T) {
	onEachDatabase(t, func(r rig) {
		r.acceptsHarmlessColumns()
		r.refusesChangedColumns()
		if r.kind != "sqlite" {
			r.acceptsReaders()
			r.acceptsColumnOfTrigger()
		}

		for component, names := range tables {
			for _, table := range names {
				repair := r.requireColumn(table)
				_, err := r.open(component, false)
				r.wantConfigError(err, table)
				r.wantConfigError(err, "tenant, which is NOT NULL without a default")
				repair()
			}
		}

		r.exec("DROP TABLE sekali_outbox_later")
		if _, err := r.open("outbox", false); err == nil || !strings.Contains(err.Error(), "Migrate") {
			r.Errorf("without a table: %v", err)
		}
	})
}

func (r rig) acceptsHarmlessColumns() {
	for component, names := range tables {
		add := "ALTER TABLE " + names[len(names)-1] + " ADD COLUMN "
		r.exec(add+"remark TEXT", add+"shard INT NOT NULL DEFAULT 1")
		if log, err := r.open(component, false); err != nil || strings.Contains(log, "GRANT") {
			r.Errorf("%s: %v, log %q", component, err, log)
		}
	}
}

func (r rig) refusesChangedColumns() {
	const later, ledger = "ALTER TABLE sekali_outbox_later ", "ALTER TABLE sekali_calls "
	type change struct{ component, do, undo, want string }
	changes := []change{
		{"outbox", later + "RENAME COLUMN topic TO t", later + "RENAME COLUMN t TO topic", "has no column topic"},
	}
	switch r.kind {
	case "mariadb":
		changes = append(changes,
			change{"outbox", later + "MODIFY id BIGINT", later + "MODIFY id BIGINT AUTO_INCREMENT", "id without its default"},
			change{"calls", ledger + "MODIFY answer BLOB NOT NULL", ledger + "MODIFY answer BLOB", "answer, which is NOT NULL"})
	case "pgx", "lib/pq":
		changes = append(changes,
			change{"outbox", later + "ALTER created_at DROP DEFAULT", later + "ALTER created_at SET DEFAULT now()", "its default"},
			change{"calls", ledger + "ALTER answer SET NOT NULL", ledger + "ALTER answer DROP NOT NULL", "answer, which is NOT NULL"})
	}

	for _, c := range changes {
		r.exec(c.do)
		_, err := r.open(c.component, false)
		r.wantConfigError(err, c.want)
		r.exec(c.undo)
	}
}

func (r rig) acceptsColumnOfTrigger() {
	defer r.requireColumn("sekali_outbox")()
	const trigger = "CREATE TRIGGER fill BEFORE INSERT ON sekali_outbox FOR EACH ROW "
	if r.kind == "mariadb" {
		r.exec(trigger + "SET NEW.tenant = 'a'")
		defer r.exec("DROP TRIGGER fill")
	} else {
		r.exec("CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN NEW.tenant = 'a'; RETURN NEW; END$$",
			trigger+"EXECUTE FUNCTION fill()")
		defer r.exec("DROP FUNCTION fill CASCADE")
	}

	_, err := r.open("outbox", false)
	r.must(err)
}

func (r rig) acceptsReaders() {
	reader, name := r.reader()
	for component := range tables {
		if log, err := reader.open(component, true); err != nil || strings.Contains(log, "GRANT") {
			r.Errorf("%s with AllowReadOnly: %v, log %q", component, err, log)
		}
	}

	for _, component := range []string{"inbox", "outbox", "dlq"} {
		_, err := reader.open(component, false)
		for _, table := range tables[component] {
			r.wantConfigError(err, table)
		}
		if err == nil {
			continue
		}

		for _, grant := range regexp.MustCompile(`(?m)^GRANT .*;$`).FindAllString(err.Error(), -1) {
			if strings.Contains(grant, "SELECT") || !strings.Contains(grant, name) {
				r.Errorf("%s asks for %s", component, grant)
			}
			r.exec(grant)
		}
		if _, err := reader.open(component, false); err != nil {
			r.Errorf("%s with the grants that it asked for: %v", component, err)
		}
	}

	for component, table := range map[string]string{"inbox": "sekali_crashes", "dlq": "sekali_runs"} {
		for _, privilege := range []string{"INSERT", "UPDATE", "DELETE"} {
			r.exec("REVOKE " + privilege + " ON " + table + " FROM " + name)
			_, err := reader.open(component, false)
			r.wantConfigError(err, "GRANT "+privilege+" ON ")
			r.exec("GRANT " + privilege + " ON " + table + " TO " + name)
		}
	}
	if r.kind != "mariadb" {
		r.exec("REVOKE USAGE ON SEQUENCE sekali_outbox_id_seq FROM " + name)
		_, err := reader.open("outbox", false)
		r.wantConfigError(err, "GRANT USAGE ON SEQUENCE public.sekali_outbox_id_seq TO "+name+";")
	}

	ledger, err := calls.Open(r.Context(), reader.db)
	r.must(err)
	_, err = ledger.Inbox(r.box, nil, "", calls.Config{})
	r.wantConfigError(err, "GRANT INSERT, UPDATE, DELETE ON ")
}

// reader returns the rig of a new user that may only read.
func (r rig) reader() (reader rig, name string) {
	reader, name = r, testkit.RoleName(r)
	if r.kind == "mariadb" {
		c, err := mysql.ParseDSN(testkit.MariaDB(r))
		r.must(err)
		c.User, c.Passwd, c.DBName = name, name, r.text("SELECT DATABASE()")
		r.exec("CREATE USER "+name+" IDENTIFIED BY '"+name+"'", "GRANT SELECT ON "+c.DBName+".* TO "+name) //nolint:unqueryvet // no query
		r.Cleanup(func() { r.exec("DROP USER " + name) })
		reader.db = testinbox.Open(r, "mysql", c.FormatDSN())
		return reader, name
	}

	u, err := url.Parse(testkit.Postgres(r))
	r.must(err)
	u.User, u.Path = url.UserPassword(name, name), r.text("SELECT current_database()")
	r.exec("CREATE ROLE "+name+" LOGIN PASSWORD '"+name+"'", "GRANT SELECT ON ALL TABLES IN SCHEMA public TO "+name)
	r.Cleanup(func() { r.exec("DROP OWNED BY "+name, "DROP ROLE "+name) })
	reader.db = testinbox.Open(r, "postgres", u.String())
	return reader, name
}
