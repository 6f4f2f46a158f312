package settle

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// lifeOf delivers a message again after each delay, until it is processed or a dead letter. It returns the last
// delivery, and the longest time for which a delivery kept its worker.
func lifeOf(t *testing.T, s *Settler) (last *delivered, held time.Duration) {
	t.Helper()
	var facts wire.Facts
	for {
		began := time.Now()
		last = s.one(t.Context(), &delivered{before: facts})
		held = max(held, time.Since(began))
		if last.facts.LastError == nil {
			return last, held
		}

		facts = last.facts
		time.Sleep(last.wait)
	}
}

func TestAMessageWithShortHintsOutlastsARateLimit(t *testing.T) {
	for _, hint := range []time.Duration{0, time.Second, 4 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			limitEnds := time.Now().Add(time.Minute)
			s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
				if time.Now().Before(limitEnds) {
					return inbox.Failed, inbox.RetryAfter(errBroken, hint)
				}
				return inbox.Processed, nil
			})

			last, held := lifeOf(t, s)

			if last.letter.Reason != nil || held > 0 {
				t.Errorf("hint %s: the letter is %v, and a worker was held for %s", hint, last.letter.Reason, held)
			}
		})
	}
}

func TestNoSeriesOfHintsShortensTheTimeBeforeTheLetter(t *testing.T) {
	hints := []time.Duration{0, time.Millisecond, time.Second, 7 * time.Second, time.Minute, time.Hour}
	for seed := range uint64(200) {
		synctest.Test(t, func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			policy := delays()
			policy.MaxAttempts = 1 + random.IntN(14)
			usual := hints[random.IntN(len(hints))]

			began := time.Now()
			var runs int
			var notBefore time.Time
			s := newSettler(policy, nil, func(int) (inbox.Outcome, error) {
				runs++
				if time.Now().Before(notBefore) {
					t.Errorf("seed %d: run %d came before the time of its hint", seed, runs)
				}

				hint := usual
				switch random.IntN(5) {
				case 0:
					return inbox.Failed, errBroken
				case 1:
					hint = hints[random.IntN(len(hints))]
				}
				notBefore = time.Now().Add(hint)
				return inbox.Failed, inbox.RetryAfter(errBroken, hint)
			})

			_, held := lifeOf(t, s)

			if took := time.Since(began); took < policy.RetryWindow() {
				t.Errorf("seed %d: a letter after %s, and without hints after %s", seed, took, policy.RetryWindow())
			}
			if runs < policy.MaxAttempts || runs >= 2*policy.MaxAttempts || held > time.Millisecond {
				t.Errorf("seed %d: %d runs with MaxAttempts %d held a worker for %s", seed, runs, policy.MaxAttempts, held)
			}
		})
	}
}

func TestLongHintsAddNoAttempts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		policy := delays()
		s := newSettler(policy, nil, func(int) (inbox.Outcome, error) {
			return inbox.Failed, inbox.RetryAfter(errBroken, time.Hour)
		})

		if last, _ := lifeOf(t, s); last.letter.Attempts != policy.MaxAttempts {
			t.Errorf("a letter after %d attempts, want %d", last.letter.Attempts, policy.MaxAttempts)
		}
	})
}
