package inbox

import (
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// An early claim costs processor time. It pays only if a claim takes longer than fastClaim, and a handler less than
	// slowHandler.
	fastClaim   = 300 * time.Microsecond
	slowHandler = 20 * time.Millisecond
	// earlyAfter is how many claims in a row must take that long, because a busy host also delays some on a local database.
	earlyAfter = 32
	// mostSkipped limits the backoff after early claims that no run has used.
	mostSkipped = 1024
)

// earlyPace decides after which of a consumer's messages an early claim begins. The consumer has at most one at a time.
//
// Only consumers with a concurrency of 1 have early claims, and only the run inside their gate calls the methods.
type earlyPace struct {
	// current is the latest early claim. It is nil once a run has used that claim, or isDue has counted it as unused.
	current atomic.Pointer[earlyClaim]

	slowClaims int // in a row
	backoff    int // messages; it doubles with each unused claim, and halves with each used one
	skip       int // what is left of the backoff
}

// isDue takes the times of a message that is about to commit, and reports whether an early claim should follow it.
func (p *earlyPace) isDue(claimTook, handlerTook time.Duration) bool {
	if unused := p.current.Load(); unused != nil {
		select {
		case <-unused.ended:
		default:
			return false
		}
		p.current.Store(nil)
		p.backoff = min(2*p.backoff+1, mostSkipped)
		p.skip = p.backoff - 1
	}
	if sqldb.EarlyClaimsForced() {
		return true
	}

	p.slowClaims = min(p.slowClaims+1, earlyAfter)
	if claimTook < fastClaim {
		p.slowClaims = 0
	}
	if p.skip > 0 {
		p.skip--
		return false
	}
	return p.slowClaims == earlyAfter && handlerTook < slowHandler
}

// noteUse records that a run has used the current early claim.
func (p *earlyPace) noteUse() {
	p.current.Store(nil)
	p.backoff /= 2
}
