package endpoint

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// exchange is one request and its response.
type exchange struct {
	*middleware
	attempt

	w     http.ResponseWriter
	r     *http.Request
	next  http.Handler
	claim inbox.Claim // without a key if the request has none
	body  []byte

	inFiber bool        // see wrappedByFiber
	started atomic.Bool // the handler has been called
	first   *run        // nil before the handler has run
	failure error       // why the request counts as failed
}

// attempt is the result of the last transaction.
type attempt struct {
	response     *response // nil if the handler gave none
	reportsError bool      // the response tells the client of a server error
	redirected   bool      // see response.redirectsHere
}

// errNotAdmitted marks an error of Config.Admit.
var errNotAdmitted = errors.New("the request was not admitted")

// commit runs the handler until its transaction has a final outcome. After a lost reply to COMMIT, the next claim finds
// out what happened.
func (x *exchange) commit() (outcome inbox.Outcome, err error) {
	var reruns backoff.Reruns
	began := time.Now()
	for n := 1; ; n++ {
		if err := x.Admit(x.r.Context()); err != nil {
			return inbox.Failed, fmt.Errorf("%w: %w", errNotAdmitted, err)
		}

		x.attempt = attempt{}
		ctx := inbox.WithAttempt(x.r.Context(), n)
		if x.claim.Key == "" {
			outcome, err = x.inbox.DoUnclaimed(ctx, x.Name, x.handle)
		} else {
			outcome, err = x.inbox.Do(ctx, x.claim, x.handle)
		}

		class := inbox.ClassOf(err)
		repeatable := class == driver.Transient || class == driver.Unknown && x.claim.Key != ""
		if outcome != inbox.Failed || !repeatable || time.Since(began) > backoff.RerunWindow {
			return outcome, err
		}

		wait, again := reruns.Next(sqldb.IsConflict(err), time.Since(began))
		if !again || backoff.Sleep(ctx, wait) != nil {
			return outcome, err
		}
	}
}

func (x *exchange) answer(outcome inbox.Outcome, err error) {
	switch {
	case outcome == inbox.Processed:
		x.response.send(x.w)
	case outcome == inbox.Unclaimed && x.redirected:
		x.sendRedirect()
	case outcome == inbox.Unclaimed:
		x.tally().Count(history.Counts{Processed: 1})
		x.response.send(x.w)
	case outcome == inbox.Duplicate:
		x.replay()
	case outcome == inbox.Later && x.claim.Key != "":
		x.refuse(x.w, inFlight)
	case errors.Is(err, inbox.ErrConflict) && outcome == inbox.Conflict:
		x.answerConflict()
	case errors.Is(err, inbox.ErrPaused), errors.Is(err, errNotAdmitted) && !isOutage(err):
		x.refuse(x.w, unavailable)
	case errors.Is(err, errNoRoute):
		x.failure = err
		x.refuse(x.w, unavailable)
	case errors.Is(err, errOtherRoute), errors.Is(err, errNotAdmitted):
		x.fail(unavailable, err)
	default:
		x.answerFailure(err)
	}
}

// isOutage tells an error of Config.Admit that could not decide from a refusal.
func isOutage(err error) bool {
	class := inbox.ClassOf(err)
	return class == driver.Down || class == driver.Cancelled ||
		errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// storedResponse returns the response to the request that this one repeats, or nil if it is gone.
func (x *exchange) storedResponse(ctx context.Context) (*response, error) {
	stored, err := x.store.load(ctx, x.claim)
	if stored != nil || err != nil {
		return stored, err
	}

	// If only the content prints match, the response has the fingerprint of the first request.
	records, err := x.inbox.Lookup(ctx, inbox.Claim{Consumer: x.Name, Key: inbox.StoredKey(x.claim.Key)})
	if err != nil {
		return nil, err
	}

	first := identity.Prints{Fingerprint: records[0].Fingerprint, Content: records[0].Content}
	retry := identity.Prints{Fingerprint: x.claim.Fingerprint, Content: x.claim.Content}
	if identity.Compare(first, retry) != identity.Same {
		return nil, nil
	}

	return x.store.load(ctx, inbox.Claim{Consumer: x.Name, Key: x.claim.Key, Fingerprint: first.Fingerprint})
}

func (x *exchange) replay() {
	stored, err := x.storedResponse(x.r.Context())
	switch {
	case err != nil:
		x.fail(unavailable, err)
	case stored == nil:
		x.refuse(x.w, gone)
	default:
		x.w.Header().Set(replayedHeader, "true")
		stored.send(x.w)
	}
}

func (x *exchange) answerFailure(err error) {
	switch class := inbox.ClassOf(err); {
	case class == driver.Unknown && x.claim.Key == "":
		x.fail(unknown, err)
	case class == driver.Transient, class == driver.Unknown, class == driver.Down, class == driver.Cancelled:
		x.fail(unavailable, err)
	default:
		x.answerServerError(err)
	}
}

func (x *exchange) answerServerError(err error) {
	switch refusal := x.Admit(x.r.Context()); {
	case isOutage(refusal):
		x.fail(unavailable, err)
	case refusal != nil: // a recovery that began during the run makes Publish fail, for example
		x.log(unavailable.Status, err)
		x.refuse(x.w, unavailable)
	case x.reportsError:
		x.failure = err
		if !errors.Is(err, errServerError) { // the handler has reported that one
			x.log(x.response.status, err)
		}
		x.response.send(x.w)
	default:
		x.fail(broken, err)
	}
}
