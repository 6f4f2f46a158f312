package health

import (
	"slices"
	"strings"
	"testing"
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
