package history

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
)

func TestAPlannedWaitIsNoErrorUntilItBecomesAStall(t *testing.T) {
	var log strings.Builder
	why := Planned(errors.New("it waits to take over"))
	r := Recorder{
		log:     slog.New(slog.NewTextHandler(&log, nil)),
		stalls:  make(map[stallID]*stalled),
		watches: map[any]func() []Stall{t: func() []Stall { return Stalled(Subscription, "stock", why) }},
	}

	for _, want := range []string{`INFO msg="a planned wait has begun"`, `ERROR msg="a stall has begun"`} {
		r.check()
		if !strings.Contains(log.String(), want) {
			t.Errorf("want %s in:\n%s", want, &log)
		}
		why = errors.New("the old consumer has returned")
	}
}
