package calls

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/callanswer"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Each case has one request without an answer. Of the two clocks, the one that allows less must count.
func TestTimeLimitsDecideWhatFollowsAnUnansweredRequest(t *testing.T) {
	const timeout, hour, second = time.Minute, time.Hour, time.Second
	keys := Config{Timeout: timeout, Remembers: hour}
	longer := Config{Timeout: timeout, Remembers: 2 * hour}
	finds := Config{Timeout: timeout, FindAfter: hour, Find: func(context.Context, string) (*message.Message, error) { return nil, nil }}

	synctest.Test(t, func(t *testing.T) {
		for name, test := range map[string]struct {
			config            Config
			database, process time.Duration // the age of the request, by each clock
			want              step
		}{
			"it can still take effect":             {keys, timeout - second, timeout - second, wait},
			"only the database says it is over":    {keys, timeout + second, timeout - second, wait},
			"only the process says it is over":     {keys, timeout - second, timeout + second, wait},
			"it is over":                           {keys, timeout, timeout, request},
			"a repeat ends before the key expires": {keys, hour - timeout - second, hour - timeout - second, request},
			"the key expires during a repeat":      {keys, hour - timeout + second, hour - timeout + second, lost},
			"only the database says it expires":    {keys, hour - second, timeout, lost},
			"only the process says it expires":     {keys, timeout, hour - second, lost},
			"Remembers was raised since":           {longer, hour, hour, lost},
			"Remembers was removed since":          {Config{Timeout: timeout}, timeout, timeout, lost},
			"FindAfter counts from the deadline":   {finds, timeout + hour - second, timeout + hour - second, wait},
			"only one clock is past FindAfter":     {finds, timeout + hour, timeout, wait},
			"FindAfter is over":                    {finds, timeout + hour, timeout + hour, search},
		} {
			sent := time.Now().Add(-test.process)
			r := row{
				requests: 1, firstAt: sent, until: sent.Add(timeout), at: sent.Add(test.database),
				journal: callanswer.Journal{Remembers: hour, Keyed: true},
			}
			if got := (&caller{config: test.config}).applyPolicy(inbox.Claim{}, &r, stored{state: "open"}); got != test.want {
				t.Errorf("%s: step %d, want %d", name, got, test.want)
			}
		}
	})
}
