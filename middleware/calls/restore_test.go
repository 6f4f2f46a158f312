package calls_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

var acquirers = []acquirer{
	{},
	{remembers: true},
	{remembers: true, refusalsToo: true},
	{search: "key"},
	{remembers: true, search: "key"},
	{search: "reference"},
	{remembers: true, refusalsToo: true, search: "reference"},
}

func (b *acquirer) String() string {
	return fmt.Sprintf("remembers %t, refusals %t, search %q", b.remembers, b.refusalsToo, b.search)
}

// lostTime is what happens to order 1 before a backup, and after it.
type lostTime struct {
	name          string
	before, after []fate
	firstKey      bool // the charge has the first key that the backup leads to
}

var lostTimes = []lostTime{
	{"a success", nil, []fate{charged}, true},
	{"a refusal, then a charge", nil, []fate{refused, charged}, false},
	{"not made in the backup", []fate{refused}, []fate{charged}, true},
	{"not made in the backup, and refused again", []fate{refused}, []fate{refused, charged}, false},
	{"open in the backup", []fate{unheard}, nil, true},
	{"open in the backup, then made anew", []fate{vanished}, []fate{refused, charged}, false},
}

func (r *restoreRig) checkLostTime(b acquirer, l lostTime) {
	r.story(r.TB, b)
	for _, f := range l.before {
		r.acquirer.next = []fate{f}
		r.pay("1")
	}
	backup := r.backUp()

	r.acquirer.next = l.after
	for r.finish("1") != nil {
		r.resolve()
	}
	r.restore(backup)

	requests := len(r.acquirer.keys)
	if out, err := r.pay("1"); out != inbox.Later {
		r.Errorf("%s, %s: it does not wait for lost requests: %v, %v", l.name, &b, out, err)
	}

	err := r.finish("1")
	firstKey := l.firstKey || b.remembers && slices.Contains(l.before, vanished)
	if decided := b.search == "reference" || b.search == "key" && firstKey; decided != (err == nil) {
		r.Errorf("%s, %s: %v", l.name, &b, err)
	}
	if err != nil {
		testkit.Says(r, err.Error(), "a restore of the database", "sekali calls resolve")
		r.resolve()
	}
	if r.ends(false, 1); len(r.acquirer.keys) != requests {
		r.Errorf("%s, %s: a request was repeated", l.name, &b)
	}
}

func TestRestoreRepeatsNoRequest(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		r := newRestoreRig(t, database)
		if database != "sqlite" { // the rules do not depend on it
			r.checkLostTime(acquirers[1], lostTimes[3])
			r.checkLostTime(acquirers[5], lostTimes[1])
			return
		}

		for _, b := range acquirers {
			for _, l := range lostTimes {
				r.checkLostTime(b, l)
			}
		}
	})
}

func TestDoubtsAfterARestore(t *testing.T) {
	t.Parallel()
	r := newRestoreRig(t, "sqlite")
	story := func(name string, b acquirer, test func(empty int)) {
		t.Run(name, func(t *testing.T) {
			r.story(t, b)
			test(r.backUp())
		})
	}

	story("not made calls, until the next restore", acquirer{}, func(empty int) {
		r.restore(empty)
		r.ends(true, 0)
		if !r.call().Forgotten {
			r.Error("the call does not name the restore")
		}
		r.resolve()
		resolved := r.backUp()
		r.ends(false, 1)

		r.restore(resolved)
		r.ends(true, 1)
	})
	story("a settled doubt does not return after a refusal or a lost response", acquirer{remembers: true}, func(empty int) {
		r.restore(empty)
		r.ends(true, 0)
		r.resolve()
		r.acquirer.next = []fate{refused, unheard}
		r.ends(false, 1)
	})
	story("uncertain in the backup, and made since", acquirer{}, func(int) {
		r.acquirer.next = []fate{vanished}
		r.ends(true, 0)
		uncertain := r.backUp()
		r.resolve()
		r.ends(false, 1)

		r.restore(uncertain)
		r.acquirer.search = "key" // finds nothing under the old key
		r.caller = r.process(r.acquirer.config())
		r.ends(true, 1)
	})
	story("uncertain in the backup, and resolved before its next delivery", acquirer{}, func(int) {
		r.acquirer.next = []fate{vanished}
		r.ends(true, 0)
		r.restore(r.backUp())
		r.resolve()
		r.ends(false, 1)
	})
	story("answered or done in the backup", acquirer{}, func(int) {
		r.acquirer.next = []fate{unheard}
		r.ends(true, 1)
		r.resolve()
		for range 2 {
			r.restore(r.backUp())
			r.ends(false, 1)
		}
	})
	story("a search by reference leads to a key that the lost time did not use", acquirers[6], func(empty int) {
		r.acquirer.next = []fate{refused, refused}
		r.pay("1")
		r.pay("1")
		r.restore(empty)
		if r.ends(false, 1); len(r.acquirer.keys) != 3 {
			r.Errorf("keys %q", r.acquirer.keys)
		}
	})
	story("MayRepeat repeats with the same key", acquirer{mayRepeat: true}, func(empty int) {
		r.ends(false, 1)
		r.restore(empty)
		if r.ends(false, 2); r.acquirer.keys[0] != r.acquirer.keys[1] {
			r.Errorf("keys %q", r.acquirer.keys)
		}
	})
	story("a later message is live", acquirer{}, func(empty int) {
		r.restore(empty)
		r.headers = firstTime(time.Hour)
		r.ends(false, 1)
	})
	story("a replay without a first time is in doubt", acquirer{}, func(empty int) {
		r.restore(empty)
		r.headers = map[string]string{wire.HeaderReplay: "1"}
		r.ends(true, 0)
	})
	story("a foreign message walks the same keys", acquirers[2], func(empty int) {
		r.headers, r.acquirer.next = nil, []fate{refused}
		r.ends(false, 1)
		r.restore(empty)
		if r.ends(false, 1); len(r.acquirer.keys) != 4 {
			r.Errorf("keys %q", r.acquirer.keys)
		}
	})
	story("a foreign message is searched for, for KeepSent", acquirer{search: "reference"}, func(empty int) {
		r.headers = nil
		r.ends(false, 1)
		r.restore(empty)
		r.ends(false, 1)

		r.setBack(empty)
		r.write(func(q *sqldb.Tx) { r.store.BeginRestore(q, time.Now().Add(-2*time.Hour)) })
		r.ends(false, 2)
	})
	story("so is a later message, unless it was sent as new", acquirer{search: "reference", stable: true}, func(empty int) {
		r.ends(false, 1)
		r.restore(empty)
		r.headers = firstTime(time.Hour) // its cause was sent again
		r.ends(false, 1)

		r.restore(empty)
		r.headers = firstTime(time.Hour)
		r.headers[wire.HeaderKey] = wire.GivenKey(consumer, "1"+wire.RedriveMark+"1-1")
		r.ends(false, 2)
	})
	story("a later message does not take the charge of a reference that may be reused", acquirer{search: "reference"}, func(empty int) {
		r.ends(false, 1)
		r.restore(empty)
		r.headers = firstTime(time.Hour)
		r.ends(true, 1)
		r.ends(true, 1) // a redrive proves no more

		restore, err := r.store.Restore(r.Context())
		testkit.Must(r, err)
		testkit.Must(r, r.store.SetMark(r.Context(), restore.ID, recovery.Stable, consumer))
		r.ends(false, 1)
		testkit.Must(r, r.store.ClearMark(r.Context(), restore.ID, recovery.Stable, consumer))
	})
	story("a later message with an unused reference finds its own charge", acquirer{search: "reference"}, func(empty int) {
		r.restore(empty)
		r.headers = firstTime(time.Hour)
		r.acquirer.next = []fate{unheard}
		r.ends(false, 1)
	})
	story("the row promises older releases nothing", acquirer{remembers: true, search: "key"}, func(int) {
		r.acquirer.next = []fate{vanished}
		r.pay("1")
		r.restore(r.backUp())
		r.pay("1")
		if testkit.Count(r, r.db, `SELECT count(*) FROM sekali_calls WHERE first_at IS NOT NULL AND key_until IS NULL AND NOT searchable
			AND CAST(answer AS TEXT) ->> 'unkeyed' AND CAST(answer AS TEXT) ->> 'remembers' IS NULL`) != 1 {
			r.Error("an older release would repeat the request")
		}
	})
}

func TestProcessWithoutKeepSentKnowsOfARestore(t *testing.T) {
	t.Parallel()
	for name, noticed := range map[string]func(r *restoreRig){
		"at its start": func(r *restoreRig) {
			var err error
			r.ledger, err = calls.Open(r.Context(), r.db)
			testkit.Must(r, err)
			r.caller = r.process(r.acquirer.config())
		},
		"by a replayed message": func(r *restoreRig) { r.headers[wire.HeaderReplay] = "1" },
		"after a while": func(r *restoreRig) {
			n := 1
			r.eventually("an old message waits", func() bool {
				n++
				out, _ := r.pay(fmt.Sprint(n))
				return out == inbox.Later
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRestoreRig(t, "sqlite")
			var err error
			r.outbox, err = outbox.Open(t.Context(), r.db, outbox.Config{})
			testkit.Must(t, err)

			r.story(t, acquirer{remembers: true})
			empty := r.backUp()
			r.ends(false, 1)
			r.restore(empty)
			noticed(r)
			r.ends(true, 1)
		})
	}
}

func TestAnyHistoryWithRestoresChargesOnce(t *testing.T) {
	t.Parallel()
	checkHistories(t, "sqlite", 0, 14)
}

// checkHistories mixes deliveries, faults, operators, backups and restores.
func checkHistories(t *testing.T, database string, from, seeds uint64) {
	r, orders := newRestoreRig(t, database), []string{"1", "2"}
	for seed := from; seed < from+seeds; seed++ {
		random := rand.New(rand.NewPCG(seed, 0))
		r.story(t, acquirers[seed%uint64(len(acquirers))])
		first, operated := r.backUp(), 0

		for range 40 {
			switch n := random.IntN(20); {
			case n < 10:
				r.acquirer.next = []fate{[]fate{charged, refused, refused, unheard, vanished, vanished, lateDone}[random.IntN(7)]}
				r.pay(orders[random.IntN(len(orders))])
			case n < 14:
				r.passTimeout()
			case n < 16:
				operated += r.resolve()
			case n < 18:
				r.backUp()
			default:
				r.restore(first + random.IntN(r.backups-first+1))
			}
		}

		r.acquirer.next = nil
		for _, order := range orders {
			for errors.Is(r.finish(order), calls.ErrUncertain) {
				operated += r.resolve()
			}
		}
		r.passTimeout()
		if b := r.acquirer; b.charges["1"] != 1 || b.charges["2"] != 1 || b.mixedUp || b.search == "reference" && operated > 0 {
			t.Fatalf("seed %d, %s: charges %v, a key for both: %t, resolved calls: %d", seed, b, b.charges, b.mixedUp, operated)
		}
	}
}
