package txn

import (
	"strings"
	"testing"
)

func TestALongStatementIsNotKept(t *testing.T) {
	for _, dialect := range dialects {
		w := Words{Dialect: dialect}
		for _, length := range []int{LongestKept, LongestKept + 1} {
			const head, tail = "UPDATE notes SET body = '", "'"
			query := head + strings.Repeat("x", length-len(head+tail)) + tail
			if r := w.Reuse(query); r.Keep != (length == LongestKept) || r.Unsettles {
				t.Errorf("%d bytes: %+v", length, r)
			}
		}
		if r := w.Reuse("SET app.tenant = '" + strings.Repeat("x", LongestKept) + "'"); !r.Unsettles {
			t.Errorf("a long SET: %+v", r)
		}
	}
}
