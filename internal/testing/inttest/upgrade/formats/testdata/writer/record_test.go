// Package writer runs the shop at a release, and records what it leaves. See ../record.
package writer

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
)

var out = flag.String("out", "", "directory of the recordings")

func record(t *testing.T, folder string, s *shop.Shop, view shop.View, names ...string) {
	queues := map[string][]amqp.Publishing{}
	for _, queue := range names {
		queues[queue] = s.Take(queue)
		for _, p := range queues[queue] {
			for name, value := range p.Headers {
				if _, ok := value.(string); !ok {
					t.Fatalf("JSON would lose the type %T of header %q", value, name)
				}
			}
		}
	}

	writeFiles(t, folder, s.Database, view, lines(t, queues))
}

func writeFiles(t *testing.T, folder string, d shop.Database, view shop.View, queues string) {
	files := map[string]string{".sql": dump(t, d), ".queues.json": queues, ".view.json": lines(t, view)}
	shop.Must(t, os.MkdirAll(filepath.Join(*out, folder), 0o755))
	for ending, text := range files {
		shop.Must(t, os.WriteFile(filepath.Join(*out, folder, d.Driver+ending), []byte(text), 0o644))
	}
}

// lines returns a JSON object with one member on each line.
func lines[T any](t *testing.T, object map[string]T) string {
	var members []string
	for _, name := range slices.Sorted(maps.Keys(object)) {
		value, err := json.Marshal(object[name])
		shop.Must(t, err)
		members = append(members, fmt.Sprintf("%q: %s", name, value))
	}
	return "{\n" + strings.Join(members, ",\n") + "\n}\n"
}

// session matches what pg_dump writes for psql and for its own version of the server.
var session = regexp.MustCompile(`(?m)^(--.*|SET .*|SELECT pg_catalog.set_config.*|\\(un)?restrict .*|)\n`)

func dump(t *testing.T, d shop.Database) string {
	switch d.Driver {
	case "postgres":
		text, err := exec.Command("pg_dump", "--rows-per-insert=100", "--no-owner", "--no-privileges", d.DSN).Output()
		shop.Must(t, err)
		return session.ReplaceAllString(string(text), "")
	case "sqlite":
		text, err := exec.Command("sqlite3", d.Column(t, "SELECT file FROM pragma_database_list")[0], ".dump").Output()
		shop.Must(t, err)
		return string(text)
	}

	var text strings.Builder
	for _, table := range d.Column(t, "SHOW TABLES") {
		var create string
		shop.Must(t, d.DB.QueryRow("SHOW CREATE TABLE "+table).Scan(&table, &create))
		fmt.Fprintf(&text, "%s;\n", create)

		columns := d.Column(t, "SELECT CONCAT('`', column_name, '`') FROM information_schema.columns "+
			"WHERE table_schema = DATABASE() AND table_name = '"+table+"' AND is_generated = 'NEVER' ORDER BY ordinal_position")
		var literals []string
		for _, c := range columns { // printable ASCII is quoted, all else is hex
			quoted := fmt.Sprintf("IF(LENGTH(%s) > 65535, CONCAT('CONCAT(', QUOTE(%[1]s), ')'), QUOTE(%[1]s))", c) // see shortenRuns
			literals = append(literals, fmt.Sprintf("IF(BINARY %s REGEXP '[^ -~]', CONCAT('0x', HEX(%[1]s)), %s)", c, quoted))
		}
		if rows := d.Column(t, "SELECT CONCAT_WS(', ', "+strings.Join(literals, ", ")+") FROM "+table); len(rows) > 0 {
			fmt.Fprintf(&text, "INSERT INTO %s (%s) VALUES\n(%s);\n", table, strings.Join(columns, ", "), strings.Join(rows, "),\n("))
		}
	}
	return shortenRuns(text.String())
}

// shortenRuns keeps the dump of a large body small. It replaces each long run of one lower-case letter by a REPEAT, so
// CONCAT('xaaa…az') becomes CONCAT('x', REPEAT('a', 5000), 'z'). Only the values that dump puts into a CONCAT may have such runs.
func shortenRuns(text string) string {
	const shortestRun = 1000

	var short strings.Builder
	for text != "" {
		first := text[0]
		n := 1
		for n < len(text) && text[n] == first {
			n++
		}

		if n >= shortestRun && 'a' <= first && first <= 'z' {
			fmt.Fprintf(&short, "', REPEAT('%c', %d), '", first, n)
		} else {
			short.WriteString(text[:n])
		}
		text = text[n:]
	}

	return short.String()
}
