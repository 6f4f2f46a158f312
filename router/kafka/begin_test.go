package kafka

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

func TestWhereAPartitionWithoutARowBegins(t *testing.T) {
	at50 := func(note string) map[int32]commit {
		if c, ok := parseCommit(50, note, "id"); ok {
			return map[int32]commit{0: c}
		}
		return nil
	}
	ours := at50(`sekali first=20 topic="id"`)

	for name, c := range map[string]struct {
		origin origin
		want   int64
	}{
		"oldest":                    {origin{}, 10},
		"newest":                    {origin{newest: true}, 100},
		"added later":               {origin{later: true}, 0},
		"another client's commit":   {origin{group: at50("member-1")}, 50},
		"a restored database":       {origin{group: ours}, 20},
		"an earlier topic's commit": {origin{group: at50(`sekali first=20 topic="old"`)}, 10},
		"taken over":                {origin{takeOver: ours}, 50},
	} {
		if got := c.origin.offset(0, offsets.Found{Start: 10, End: 100}); got != c.want {
			t.Errorf("%s: offset %d, want %d", name, got, c.want)
		}
	}
}
