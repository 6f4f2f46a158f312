package dlq_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/failover"
)

func TestTheQueriesOfARedriveMayTakeAsLongAsItsLease(t *testing.T) {
	r := newRig(t, databases[0], dlq.Config{})
	r.store(r.died("k", "x"))

	c := all()
	c.Lease = 10 * time.Minute
	r.redrive(c)
	if got := failover.Limit(r.pub.take()[0].Context()); got != c.Lease {
		t.Errorf("they end after %s", got)
	}
}
