package main

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestTheAuditLogCanBeReadToItsEnd(t *testing.T) {
	t.Parallel()
	const changes = 130
	s := newShop(t, places[0])
	testkit.Must(t, s.box.Register(t.Context(), inbox.Consumer{Name: "stock", Queue: "stock"}))
	for i := range changes {
		note := inbox.Note{Who: "ada", Why: fmt.Sprintf("ticket-%03d", i)}
		_, err := s.box.Change(t.Context(), "stock", inbox.Change{Paused: new(i%2 == 0)}, note)
		testkit.Must(t, err)
	}

	// follow reads one page after the other, and wants each change, the newest first.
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
			if want := fmt.Sprintf("ticket-%03d", changes-1-i); ticket != want {
				t.Fatalf("%s shows %s in the place of %s", name, ticket, want)
			}
		}
		if len(tickets) != changes {
			t.Errorf("%s shows %d of %d changes", name, len(tickets), changes)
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
