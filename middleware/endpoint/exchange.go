package endpoint

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// exchange is one request and its response.
type exchange struct {
	*middleware

	w     http.ResponseWriter
	r     *http.Request
	next  http.Handler
	claim inbox.Claim // without a key if the request has none
	body  []byte

	first    *run      // nil before the handler has run
	response *response // of the last attempt; nil if its handler gave none
}

// errNotAdmitted marks an error of Config.Admit.
var errNotAdmitted = errors.New("the request was not admitted")

// commit runs the handler until its transaction has a final outcome. After a lost reply to COMMIT, the next claim finds
// out what happened.
func (x *exchange) commit() (outcome inbox.Outcome, err error) {
	var reruns backoff.Reruns
	began := time.Now()
	for attempt := 1; ; attempt++ {
		if err := x.Admit(x.r.Context()); err != nil {
			return inbox.Failed, fmt.Errorf("%w: %w", errNotAdmitted, err)
		}

		x.response = nil
		ctx := inbox.WithAttempt(x.r.Context(), attempt)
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
	case outcome == inbox.Processed, outcome == inbox.Unclaimed:
		x.response.send(x.w)
	case outcome == inbox.Duplicate:
		x.replay()
	case outcome == inbox.Later && x.claim.Key != "":
		x.refuse(x.w, inFlight)
	case errors.Is(err, inbox.ErrConflict) && outcome == inbox.Conflict:
		x.refuse(x.w, keyReused)
	case errors.Is(err, inbox.ErrPaused), errors.Is(err, errNoRoute):
		x.refuse(x.w, unavailable)
	case errors.Is(err, errNotAdmitted) && inbox.ClassOf(err) != driver.Down: // only an outage is logged
		x.refuse(x.w, unavailable)
	case errors.Is(err, errOtherRoute):
		x.fail(x.w, x.r, unavailable, err)
	default:
		x.answerFailure(err)
	}
}

func (x *exchange) replay() {
	stored, err := x.store.load(x.r.Context(), x.claim)
	switch {
	case err != nil:
		x.fail(x.w, x.r, unavailable, err)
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
		x.fail(x.w, x.r, unknown, err)
	case class == driver.Transient, class == driver.Unknown, class == driver.Down, class == driver.Cancelled:
		x.fail(x.w, x.r, unavailable, err)
	case x.Admit(x.r.Context()) != nil: // a recovery that began during the run makes Publish fail, for example
		x.fail(x.w, x.r, unavailable, err)
	case x.response != nil && x.response.status >= http.StatusInternalServerError:
		if !errors.Is(err, errServerError) { // the handler has reported that one
			x.log(x.r, x.response.status, err)
		}
		x.response.send(x.w)
	default:
		x.fail(x.w, x.r, broken, err)
	}
}
