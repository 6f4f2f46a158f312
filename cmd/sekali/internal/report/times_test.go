package report

import (
	"strings"
	"testing"
	"time"
)

func TestATableNeverCutsATime(t *testing.T) {
	var out strings.Builder
	at, long := time.Unix(1_800_000_000, 0), strings.Repeat("x", 60)
	table := New(&out, false).Table("A", "B", "C", "D", "E")
	table.Row(nil, at, long, long, long, "processed at "+Time(at))
	table.End("")

	if strings.Count(out.String(), Time(at)) != 2 {
		t.Error(out.String())
	}
}
