package settle

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// marksOf reads s as a death in a shared run, a as a death alone, o as an old one, and r as a renewed run alone.
func marksOf(text string) (marks []crashes.Mark) {
	for i, c := range text {
		m := crashes.Mark{Subject: subjectOf("c", "", keyed{&delivered{}, "k"}), Owner: strconv.Itoa(i), Alone: c != 's'}
		m.Age = map[rune]time.Duration{'a': time.Minute, 'o': proofLasts}[c]
		marks = append(marks, m)
	}
	return marks
}

func TestOnlyThreeDeathsAloneMakeADeadLetter(t *testing.T) {
	for marks, want := range map[string]struct {
		how   treatment
		limit time.Duration
	}{
		"": {runShared, 0}, "s": {runAlone, aloneFirst}, "saa": {runAlone, aloneFirst}, "saaa": {refuseRun, 0},
		"ss": {runAlone, time.Minute}, "ssssssssaa": {runAlone, 8 * time.Minute},
		"sooo": {runAlone, aloneFirst}, "soooa": {refuseRun, 0},
		"saar": {awaitProof, aloneFirst}, "rrrr": {awaitProof, aloneFirst}, "aaar": {refuseRun, 0},
	} {
		if how, limit := treat(marksOf(marks)); how != want.how || limit != want.limit {
			t.Errorf("%q: got %d and %s, want %v", marks, how, limit, want)
		}
	}
}

type keyed struct {
	*delivered

	id string
}

func (k keyed) MessageID() string { return k.id }
func (keyed) Body() []byte        { return nil }

// markTable is a crashes.Store in memory, whose transactions take a millisecond.
type markTable struct {
	mu           sync.Mutex
	marks        []crashes.Mark
	transactions int
}

func (s *markTable) ChangeMarks(_ context.Context, c crashes.Change) error {
	time.Sleep(time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()

	s.transactions++
	s.marks = slices.DeleteFunc(s.marks, func(m crashes.Mark) bool {
		replaced := slices.Contains(c.Unmark, m.Subject) || slices.Contains(c.Read, m.Subject)
		return slices.Contains(c.Clear, m.Subject) || m.Owner == c.Owner && replaced
	})
	s.marks = append(s.marks, c.Put(s.marks)...)
	return nil
}

func (s *markTable) HasMarks(context.Context, time.Duration, string) (bool, error) {
	marks, _ := s.state()
	return len(marks) > 0, nil
}

func (s *markTable) state() (marks []crashes.Mark, transactions int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.marks), s.transactions
}

// counting returns a Settler on a table in which the message "k" has marks.
func counting(t *testing.T, marks string) (*Settler, *markTable) {
	s, table := newSettler(delays(), nil, nil), &markTable{marks: marksOf(marks)}
	s.config.Key, _ = inbox.ParseKey("message-id")
	s.runs, s.ledger = new(runLock), crashes.Open(table, s.config.Logger)
	t.Cleanup(func() { s.ledger.Close(context.Background()) })

	s.once = func(ctx context.Context, _ *inbox.Claim, _ Message, handle Handler) (inbox.Outcome, error) {
		if err := handle(ctx); err != nil {
			return inbox.Failed, err
		}
		return inbox.Processed, nil
	}
	return s, table
}

func (s *Settler) redeliver(ctx context.Context, id string, handle func() error) *delivered {
	m := keyed{&delivered{}, id}
	in := &inbound.Delivery{Arrival: &inbound.Arrival{Redelivered: true}}
	s.Delivery(ctx, "c", in, m, func(context.Context) error { return handle() }).Settle()
	return m.delivered
}

func TestWhatASuspectLeavesBehind(t *testing.T) {
	for name, tt := range map[string]struct {
		marks     string
		unhandled bool // the claim ends the run with err, or as a duplicate
		err       error
		letter    bool
		left      int
	}{
		"success":              {marks: "saa"},
		"ordinary failure":     {marks: "saa", err: errBroken},
		"guilty":               {marks: "saaa", letter: true, left: 4},
		"committed meanwhile":  {marks: "saaa", unhandled: true},
		"copies run elsewhere": {marks: "srrr"},
		"paused":               {marks: "saa", unhandled: true, err: errPaused, left: 3},
		"outage":               {marks: "saaa", unhandled: true, err: errDown, left: 4},
		"waits":                {marks: "sa", unhandled: true, err: errUndone, left: 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, table := counting(t, tt.marks)
			if tt.unhandled {
				s.once = func(context.Context, *inbox.Claim, Message, Handler) (inbox.Outcome, error) {
					if tt.err == nil {
						return inbox.Duplicate, nil
					}
					return inbox.Failed, tt.err
				}
			}

			d := s.redeliver(t.Context(), "k", func() error { return tt.err })
			time.Sleep(crashes.SilentAfter)
			left, _ := table.state()
			if !d.acked || errors.Is(d.letter.Reason, errCrashes) != tt.letter || len(left) != tt.left {
				t.Errorf("%s: acked %t, dead letter %v, marks %v", name, d.acked, d.letter.Reason, left)
			}
		})
	}
}

func TestCopiesAreRefusedButEachRedriveHasAFreshCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, table := counting(t, "saaa")
		s.redeliver(t.Context(), "k", func() error { return nil })
		message := func(redriven bool) keyed { return keyed{&delivered{before: wire.Facts{Redriven: redriven}}, "k"} }
		refused := func(m keyed) bool {
			s.Delivery(t.Context(), "c", new(inbound.Delivery), m, func(context.Context) error { return nil }).Settle()
			return m.letter.Reason != nil
		}
		if !refused(message(false)) || refused(message(true)) {
			t.Error("a copy has run, or the redrive has not")
		}

		s.ledger.Flush(t.Context())
		for i := range table.marks {
			table.marks[i].Subject = subjectOf("c", "k", message(true))
		}
		if !refused(message(true)) || refused(message(true)) {
			t.Error("a redrive that crashes has run, or the next redrive has not")
		}
	})
}

func TestACopyIsMarkedAfterARedeliveryHasWaitedWithoutARun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, table := counting(t, "")
		runs := s.once
		s.once = func(context.Context, *inbox.Claim, Message, Handler) (inbox.Outcome, error) {
			return inbox.Failed, errUndone
		}
		s.redeliver(t.Context(), "k", func() error { return nil })

		s.once = runs
		var marks []crashes.Mark
		s.Delivery(t.Context(), "c", new(inbound.Delivery), keyed{&delivered{}, "k"}, func(context.Context) error {
			marks, _ = table.state()
			return nil
		}).Settle()
		if len(marks) != 1 {
			t.Errorf("the copy runs with the marks %v, want one", marks)
		}
	})
}

func TestFirstDeliveriesCostNothingAndSuspectsShareTransactions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, table := counting(t, "")
		s.one(t.Context(), &delivered{})
		if _, n := table.state(); n != 0 {
			t.Errorf("a first delivery took %d transactions", n)
		}

		var all sync.WaitGroup
		for i := range 1000 {
			all.Go(func() { s.redeliver(t.Context(), strconv.Itoa(i), func() error { return nil }) })
		}
		all.Wait()
		if _, n := table.state(); n > 3 {
			t.Errorf("1,000 suspects took %d transactions", n)
		}
	})
}

func TestASlowSuspectStopsOthersOnlyUntilItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, table := counting(t, "s")
		s.redeliver(t.Context(), "k", func() error {
			before, _ := table.state()
			began := time.Now()
			s.one(t.Context(), &delivered{})

			after, _ := table.state()
			if waited := time.Since(began).Round(time.Second); waited != aloneFirst || !before[1].Alone || after[1].Alone {
				t.Errorf("another message waited %s, and the marks changed from %v to %v", waited, before, after)
			}
			return nil
		})
	})
}

func TestASuspectBesideAHangingHandlerIsNotAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, table := counting(t, "s")
		began := time.Now()
		s.runs.enter(t.Context())
		s.redeliver(t.Context(), "k", func() error {
			if marks, _ := table.state(); marks[1].Alone {
				t.Error("it is marked as alone")
			}
			return nil
		})

		s.runs.enter(t.Context())
		if s.runs.isolate(t.Context(), time.Hour) || time.Since(began).Round(time.Second) != aloneFirst {
			t.Errorf("two suspects took %s", time.Since(began))
		}
	})
}
