package crashes

import (
	"testing"
	"time"
)

func TestAnInstanceIsWaryUntilADeathIsRuledOutOrLongPast(t *testing.T) {
	type ages = []time.Duration
	for name, tt := range map[string]struct {
		ages          ages
		watched       time.Duration
		wary, expired bool
	}{
		"the only instance":        {nil, 0, false, false},
		"a quick restart":          {ages{0}, 0, true, false},
		"not renewed since":        {ages{4 * time.Second}, 3 * time.Second, true, false},
		"a running instance":       {ages{time.Second}, 3 * time.Second, false, false},
		"a silent instance":        {ages{time.Second, SilentAfter}, time.Hour, true, false},
		"a start after a downtime": {ages{time.Hour}, time.Second, true, false},
		"an old death":             {ages{time.Hour, time.Second}, time.Minute, false, true},
		"an old and a new death":   {ages{time.Hour, time.Minute}, time.Hour, true, false},
	} {
		var marks []Mark
		for _, age := range tt.ages {
			marks = append(marks, Mark{Age: age})
		}
		if wary, expired := judgeInstances(marks, tt.watched); wary != tt.wary || expired != tt.expired {
			t.Errorf("%s: wary %t, expired %t", name, wary, expired)
		}
	}
}
