//go:build long

package cli

import (
	"regexp"
	"strings"
	"testing"
)

var advised = regexp.MustCompile(`GRANT ([A-Z, ]+) ON ((?:SEQUENCE )?\S+) TO `)

// A user begins without privileges on the tables, and gets what the errors advise.
func TestTheAdvisedPrivilegesAreEnoughAndNoMore(t *testing.T) {
	t.Parallel()
	atServers(t, func(d *desk) {
		c := d.as("sekali_reader")
		user := regexp.MustCompile(`(\w+):\w+@`).FindStringSubmatch(c.env[0])[1]
		if d.place.name == "MariaDB" { // it would hide the other tables
			for _, table := range []string{"sekali_actions", "sekali_dead_letter_events", "sekali_runs"} {
				d.exec("GRANT REFERENCES ON " + table + " TO " + user) // keeps the table visible
				d.exec("REVOKE SELECT ON " + table + " FROM " + user)
			}
		} else {
			d.exec("REVOKE SELECT ON ALL TABLES IN SCHEMA public FROM " + user)
		}

		follow := func(command string) (granted []string) {
			for {
				r := c.call(strings.Fields(command)...)
				found := advised.FindStringSubmatch(r.errText)
				if found == nil {
					r.wants(exitDone)
					return granted
				}
				if granted = append(granted, found[1]+" ON "+found[2]); len(granted) > 30 {
					d.t.Fatalf("sekali %s: the advice does not help: %s", command, r.errText)
				}
				d.exec(found[0] + user)
			}
		}

		var reads []string
		for _, command := range []string{"inbox stats", "actions", "dlq list", "dlq show 1", "dlq runs", "outbox list", "calls list"} {
			reads = append(reads, follow(command)...)
		}
		for _, privilege := range reads {
			if !strings.HasPrefix(privilege, "SELECT ON ") {
				d.t.Errorf("a reader is advised to get %s", privilege)
			}
		}
		if len(reads) < 3 {
			d.t.Errorf("a reader needed only %q", reads)
		}

		d.register("other")
		d.process("other", "k")
		for _, command := range []string{"pause orders.stock", "dlq park 1", "dlq edit 2 --set-header a=b", "inbox forget other k"} {
			granted := strings.Join(follow(command+" --why x"), "; ")
			if granted == "" || strings.Contains(granted, "DELETE") != strings.Contains(command, "forget") {
				d.t.Errorf("sekali %s is advised to get %q", command, granted)
			}
		}
	})
}
