package errorkind

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

func TestCodesStayAndDataGoes(t *testing.T) {
	for _, c := range [][2]string{
		{"order 4711: 503 Service Unavailable", "order #: 503 Service Unavailable"},
		{"receipts: 503", "receipts: 503"},
		{"order 17: the bank returned 429, try later", "order #: the bank returned 429, try later"},
		{"too many items: 517", ""},
		{"pq: order 17 is closed (P0001)", "pq: order # is closed (P0001)"},
		{"order 17: see " + advice.Manual + "guides/keys.md", "order #: see " + advice.Manual + "guides/keys.md"},
		{"Error 1213 (40001): Deadlock", "Error 1213 (40001): Deadlock"},
		{`pq: lock timeout at column 13 (55P03)`, `pq: lock timeout at column # (55P03)`},
		{`no "Ada" (SQLSTATE 40P01)`, `no "#" (SQLSTATE 40P01)`},
		{`Post "http://10.0.0.7:8080/users/ada": EOF`, `Post "http://10.0.0.7:8080/#": EOF`},
		{"dial tcp 203.0.113.9:443: refused", "dial tcp #:443: refused"},
		{"ada@example.com: status code: 429", "#: status code: 429"},
		{"run sekali calls resolve 17", "run sekali calls resolve 17"},
		{"order 7 took longer than the Deadline of 1m0s: late", "order # took longer than the Deadline of 1m0s: late"},
		{"gave up after 3 attempts in 1.5s, a cable of 5m", "gave up after 3 attempts in 1.5s, a cable of #m"},
		{`note "Ada has status 404 now"`, `note "#"`},
		{"status 404@example.com, status 404-555-1234, status 404.50, code 1234", ""},
		{`no "Ada": use service.JSONAt[main.Order]("/data/4711")`, `no "#": use service.JSONAt[main.Order]("/data/#")`},
		{`got "1.5": add ",string" to the tag`, `got "#": add ",string" to the tag`},
		{`no value at "Ada"`, ""},
		{"key ada status 410 failed", ""},
	} {
		if got := WithCodes(c[0], "ada status 410"); got != c[1] {
			t.Errorf("%s: got %q, want %q", c[0], got, c[1])
		}
	}
}

func TestNoCommandIsCut(t *testing.T) {
	for _, command := range []string{"sekali calls resolve 17", "sekali migrate --apply"} {
		for _, limit := range []int{maxShape, maxExample} {
			for before := limit - len(command); before < limit; before++ {
				got := WithCodes(strings.Repeat("x", before)+" "+command, "")

				want := command
				if limit == maxExample {
					want = "…"
				}
				if end := strings.TrimLeft(got, "x "); end != want || len(got) > maxExample {
					t.Fatalf("after %d bytes: got %q, want %q", before, end, want)
				}
			}
		}
	}
}
