package positions

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestRefusals(t *testing.T) {
	paused := inbox.Consumer{Name: "orders.stock", PausedSince: time.Unix(1, 0)}
	caller := paused
	caller.KeyRule = "call header:event_id"
	rebuild := Request{Rebuild: true}
	forced := Request{AcceptLoss: true, AcceptRepeats: true}
	passed := Facts{Counts: Counts{Passed: 2}}
	repeated := Facts{Counts: Counts{Repeated: 2}}

	for _, c := range []struct {
		name    string
		request Request
		facts   Facts
		want    string // in the only refusal
	}{
		{"only duplicates", Request{}, Facts{Counts: Counts{Duplicates: 9}, Running: true, Settling: time.Minute}, ""},
		{"not paused", forced, Facts{Consumer: inbox.Consumer{Name: "a"}}, "sekali pause a"},
		{"recovering", forced, Facts{Recovering: true}, "sekali recover stock"},
		{"restored", forced, Facts{BehindGroup: true}, "sekali recover stock"},
		{"a loss names recover", Request{}, passed, "sekali recover stock"},
		{"a loss", Request{AcceptRepeats: true}, passed, "--accept-loss"},
		{"an accepted loss", Request{AcceptLoss: true}, passed, ""},
		{"repeats", Request{AcceptLoss: true}, repeated, "--accept-repeats"},
		{"accepted repeats", Request{AcceptRepeats: true}, repeated, ""},
		{"a trailing group", Request{To: Group}, Facts{Counts: repeated.Counts, Moves: true}, "--mirror-of"},
		{"an instance on the old cluster", forced, Facts{Moves: true, Running: true}, "stop all instances"},
		{"an instance on the new cluster", Request{}, Facts{Moves: true, Running: true, Deployed: true}, ""},
		{"keys that come again", forced, Facts{ReusesKeys: true}, "sekali_record_time"},
		{"a rebuild", rebuild, repeated, ""},
		{"a partial rebuild", rebuild, passed, "--accept-loss"},
		{"an early rebuild", rebuild, Facts{Running: true, Settling: time.Minute}, "1m0s"},
		{"an early rebuild without instances", rebuild, Facts{Settling: time.Minute}, ""},
		{"a rebuild of calls", rebuild, Facts{Consumer: caller}, "makes calls"},
		{"a rebuild with retries", rebuild, Facts{Stored: 1}, "1 stored record"},
		{"a rebuild with letters", rebuild, Facts{Letters: 1}, "1 open dead letter"},
		{"a rebuild with held messages", rebuild, Facts{Held: 1}, "sekali order list"},
	} {
		c.facts.Database = "stock"
		if c.facts.Consumer.Name == "" {
			c.facts.Consumer = paused
		}

		got := Refusals(c.request, c.facts)
		if len(got) != min(1, len(c.want)) || !strings.Contains(fmt.Sprint(got), c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
