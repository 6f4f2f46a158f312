package crashes

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// fixedMarks is a Store whose marks never change.
type fixedMarks []Mark

func (s fixedMarks) ChangeMarks(_ context.Context, c Change) error {
	c.Put(slices.DeleteFunc(slices.Clone(s), func(m Mark) bool { return !slices.Contains(c.Read, m.Subject) }))
	return nil
}

func (s fixedMarks) HasMarks(context.Context, time.Duration, string) (bool, error) {
	return len(s) > 0, nil
}

func TestHowLongFirstDeliveriesAreSuspectsAfterAMarkWasFound(t *testing.T) {
	for name, tt := range map[string]struct {
		alone, watches bool
		lasts          time.Duration
	}{
		"a death beside other messages":      {watches: true, lasts: waryAfterMark},
		"a death alone":                      {alone: true, watches: true, lasts: waryAfterDeath},
		"a router that watches no instances": {alone: true, lasts: waryAfterMark},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := Open(fixedMarks{
				{Subject: Subject(nil, "shop"), Owner: "dead", Age: time.Minute},
				{Subject: "poison", Owner: "dead", Alone: tt.alone},
			}, slog.Default())
			defer l.Close(t.Context())
			if tt.watches {
				l.Watch(t.Context(), "shop")
			}
			if l.WaryOfCopies() {
				t.Errorf("%s: wary before a mark was found", name)
			}

			l.MarkFirst(t.Context(), "poison")
			time.Sleep(tt.lasts - time.Second)
			before := l.WaryOfCopies()
			time.Sleep(time.Second)
			if after := l.WaryOfCopies(); !before || after {
				t.Errorf("%s: wary just before %s: %t, and then: %t", name, tt.lasts, before, after)
			}
		})
	}
}
