package cli

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestTheAuditLogCanBeReadToItsEnd(t *testing.T) {
	t.Parallel()
	const pauses = 65
	s := newShop(t, places[0])
	testkit.Must(t, s.box.Register(t.Context(), inbox.Consumer{Name: "stock", Queue: "stock"}))
	for i := range pauses {
		note := inbox.Note{Who: "ada", Why: fmt.Sprintf("ticket-%03d", i)}
		_, err := s.box.Change(t.Context(), "stock", inbox.Change{Paused: new(true)}, note)
		testkit.Must(t, err)
		_, err = s.box.Change(t.Context(), "stock", inbox.Change{Paused: new(false)}, inbox.Note{Who: "ada", Why: "fixed"})
		testkit.Must(t, err)
	}

	// follow reads one page after the other, and wants each pause, the newest first.
	follow := func(name string, next *regexp.Regexp, read func(after string) string) {
		var tickets []string
		for after := ""; ; {
			page := read(after)
			tickets = append(tickets, regexp.MustCompile(`ticket-\d+`).FindAllString(page, -1)...)
			link := next.FindStringSubmatch(page)
			if link == nil {
				break
			}
			after = link[1]
		}

		tickets = slices.Compact(tickets) // a resume quotes the reason of its pause
		for i, ticket := range tickets {
			if want := fmt.Sprintf("ticket-%03d", pauses-1-i); ticket != want {
				t.Fatalf("%s shows %s in the place of %s", name, ticket, want)
			}
		}
		if len(tickets) != pauses {
			t.Errorf("%s shows %d of %d pauses", name, len(tickets), pauses)
		}
	}

	follow("the CLI", regexp.MustCompile(`--after (\S+)\)`), func(after string) string {
		if after == "" {
			return s.call("actions").wants(exitDone).both
		}
		return s.call("actions", "--after", after).wants(exitDone).both
	})
	s.call("actions", "--after", "7").wants(exitUsage, "what the last page has printed")

	v := logIn(s.caller)
	follow("the console", regexp.MustCompile(`href="actions\?after=([^"]+)"`), func(after string) string {
		return html.UnescapeString(v.sees("actions?after="+after, http.StatusOK))
	})
	v.sees("actions?after=7", http.StatusBadRequest)
}

func TestTheListOfRedrivesCanBeReadToItsEnd(t *testing.T) {
	t.Parallel()
	const runs = 31
	s := newShop(t, places[0])
	letters, err := dlq.Open(t.Context(), s.db, dlq.Config{AllowLossOnCrash: true, Logger: silent.Logger})
	testkit.Must(t, err)
	for i := range runs {
		c := dlq.RedriveConfig{Filter: dlq.Filter{Queue: "stock"}, Note: dlq.Note{Who: "ada", Why: fmt.Sprint("ticket-", i)}}
		_, err := letters.Redrive(t.Context(), port.Queues(&memory{name: "nats"}), c)
		testkit.Must(t, err)
	}
	wantAll := func(pages string) {
		t.Helper()
		tickets := regexp.MustCompile(`ticket-\d+`).FindAllString(pages, -1)
		slices.Sort(tickets)
		if len(tickets) != runs || len(slices.Compact(tickets)) != runs {
			t.Errorf("two pages do not show each of %d redrives once:\n%s", runs, pages)
		}
	}

	first := s.call("dlq", "runs", "--limit", "20").wants(exitDone).both
	wantAll(first + s.call("dlq", "runs", "--after", found(t, first, `--after (\S+)\)`)).wants(exitDone).both)

	v := logIn(s.caller)
	first = v.sees("redrives", http.StatusOK)
	wantAll(first + v.sees(html.UnescapeString(found(t, first, `href="(redrives\?after=[^"]+)"`)), http.StatusOK))
}
