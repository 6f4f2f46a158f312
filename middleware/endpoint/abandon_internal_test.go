package endpoint

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAbandonedRequestsAreBoundedInNumber(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &middleware{Config: Config{FinishWithin: time.Second}, abandoned: make(chan struct{}, maxAbandoned)}
		abandon := func(started bool, want error) (release func()) {
			ctx, leave := context.WithCancel(t.Context())
			x := &exchange{middleware: m, r: new(http.Request).WithContext(ctx), claim: inbox.Claim{Key: "k"}}
			x.started.Store(started)
			release = x.outliveClient()
			t.Cleanup(release)

			leave()
			synctest.Wait()
			if got := context.Cause(x.r.Context()); !errors.Is(got, want) {
				t.Fatalf("the request ended with %v, want %v", got, want)
			}
			return release
		}

		release := abandon(false, errAbandonedEarly)
		for range maxAbandoned {
			release = abandon(true, nil)
		}
		abandon(true, errAbandonedTooMany)

		release()
		synctest.Wait()
		abandon(true, nil)
	})
}
