package dlq_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
)

func TestDeathsAreCountedByPeriod(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.store(r.died("a", "1"), r.died("b", "2"), r.died("c", "3"))
		const period = 30 * time.Minute
		deaths, err := private.Of(r.letters).Deaths(r.Context(), dlq.Filter{MaxAge: 24 * time.Hour}, period)
		r.must(err)
		total := int64(0)
		for begin, n := range deaths {
			total += n
			if !begin.Equal(begin.Truncate(period)) || r.clock().Sub(begin) > 2*period {
				r.Errorf("%d died in the period from %s", n, begin)
			}
		}
		if total != 3 {
			r.Errorf("%v, want 3 deaths", deaths)
		}
		if _, err := private.Of(r.letters).Deaths(r.Context(), dlq.Filter{Limit: 1}, period); err == nil {
			r.Error("a limit has no meaning here, and is accepted")
		}
	})
}
