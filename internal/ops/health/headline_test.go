package health

import (
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

func TestANoticeIsGivenOnce(t *testing.T) {
	const shared = "a middleware drops messages"
	h := Health{Notices: []Notice{
		{Service: "shop", Consumer: "orders", Text: shared},
		{Service: "shop", Consumer: "returns", Text: shared},
		{Service: "shop", Consumer: "bills", Text: "a queue has no reader"},
		{Service: "shop", Text: "a session holds a lock"},
	}}

	var got []string
	for _, n := range h.DistinctNotices() {
		got = append(got, n.Advice().String())
	}
	want := []string{
		"orders, returns: " + shared,
		"bills: a queue has no reader",
		"shop: a session holds a lock",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if headline := h.Headline(); !strings.HasSuffix(headline, "; 3 notices") {
		t.Errorf("the headline is %q", headline)
	}
}

func TestABacklogThatMayBeTooLowIsNotCalledHealthy(t *testing.T) {
	for want, reports := range map[string][]history.UnackedReport{"Healthy": {{Process: "host/1"}}, "No known problems": nil} {
		status := dlq.Status{Queue: "q", Consumer: "q", State: dlq.Runs, Broker: &dlq.Depth{Consumers: 1}}
		h := Health{Queues: []queues.Queue{{Status: status, Backlog: history.Backlog{Unacked: reports}}}}
		if got := h.Headline(); got != want {
			t.Errorf("with the reports %v, the headline is %q, want %q", reports, got, want)
		}
	}
}
