package sekalitest_test

import (
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAnEarlyMessageIsReportedAfterOneRun(t *testing.T) {
	t.Parallel()
	shop := sqlite(t)
	runs := 0
	early := func(*sql.DB) func(*message.Message) error {
		return func(*message.Message) error {
			runs++
			return service.NotYet(errors.New("the order is missing"), time.Minute)
		}
	}

	got := reported(t, func(t testing.TB) { sekalitest.Once(t, shop, order(), early) })
	testkit.Says(t, got, "the order is missing", "Does the seed have everything")
	if runs != 1 {
		t.Errorf("the handler has run %d times", runs)
	}
}
