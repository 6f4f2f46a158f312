//go:build !race

package costs

import (
	"context"
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestThePurgeDoesNotGrowWithRows(t *testing.T) {
	t.Parallel()
	const rows, factor = 2000, 10
	conditions := []string{"analysed while empty", "analysed"}

	for _, driver := range drivers {
		for _, condition := range testkit.Size(conditions[:1], conditions) {
			t.Run(driver+"/"+condition, func(t *testing.T) {
				t.Parallel()
				with := func(rows int) *shop {
					s := newPurgedShop(t, driver, 1)
					s.analysePurged()
					s.addClaims(rows, 0)
					s.addLetters()
					if condition == "analysed" {
						s.analysePurged()
					}
					return s
				}
				small := with(rows)
				large := with(factor * rows)

				growsAtMost(t, "a restart", flat, small.cheapestRestart(), large.cheapestRestart())

				smallLook, smallStep := small.purgeStep()
				largeLook, largeStep := large.purgeStep()
				growsAtMost(t, "a step", flat, smallStep, largeStep)

				// The aliases of a letter's key are only in its message, so a purge reads each open letter once.
				// PostgreSQL scans the small table, and uses an index for the large one, so the limit is for each letter.
				const readsForALetter = 5
				t.Logf("the first look at the letters: %+v, then %+v", smallLook, largeLook)
				if limit := (counts{factor * smallLook.trips, readsForALetter * factor * rows}); !largeLook.within(limit) {
					t.Errorf("the first look at the letters: want at most %+v", limit)
				}
			})
		}
	}
}

func TestThePurgeDoesNotGrowWithHandlers(t *testing.T) {
	t.Parallel()
	const claims = 20_000
	handlers := testkit.Size(10, 50)

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			small := newPurgedShop(t, driver, 1)
			large := newPurgedShop(t, driver, handlers)

			// A start registers each handler, so only what retention adds can be flat. The limit leaves room for the
			// background work during a start.
			limit := large.restartWithoutPurge()
			without := limit.trips
			limit.trips += flat * small.cheapestRestart().trips
			limit.reads = math.MaxInt
			got := large.cheapestRestart()
			t.Logf("a restart: %d round trips without Keep, %d with it", without, got.trips)
			if !got.within(limit) {
				t.Errorf("a restart: want at most %d round trips", limit.trips)
			}

			// Each consumer has a lease and a horizon of its own, so the round trips of a whole purge are linear.
			if driver == postgres { // InnoDB stores the claims of each consumer together
				growsAtMost(t, "the claims' pages in a whole purge", flat, small.wholePurge(claims), large.wholePurge(claims))
			}
		})
	}
}

func TestAPurgeAsksForHeldMessagesOnceInEachStep(t *testing.T) {
	t.Parallel()
	const claims = 6000

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := newPurgedShop(t, driver, 1)
			s.reopen()
			s.addClaims(claims, claims)
			purge := func(o inbox.PurgeOptions, wantDeleted int64) counts {
				o.Keep = time.Hour
				o.Batch = claims + 1
				return s.measure(func() {
					purged, err := s.app.Inbox().Purge(t.Context(), "handler0", o)
					if err != nil || purged.Deleted != wantDeleted {
						t.Fatalf("purged %+v, want %d deleted claims: %v", purged, wantDeleted, err)
					}
				})
			}

			noneIsOld := purge(inbox.PurgeOptions{DryRun: true, Until: time.Now().Add(-50 * 24 * time.Hour)}, 0)
			allAreOld := purge(inbox.PurgeOptions{DryRun: true}, claims)
			const oneTransaction = 10
			t.Logf("%d round trips without old claims, and %d with them", noneIsOld.trips, allAreOld.trips)
			if allAreOld.trips > noneIsOld.trips+oneTransaction {
				t.Errorf("want at most %d further round trips", oneTransaction)
			}

			s.exec("INSERT INTO sekali_order_held (consumer, group_key, number, digest, message_key, message, held_at) " +
				"SELECT 'handler0', 'g', n, '', md5(concat(n)), '', now() FROM numbers WHERE mod(n, 3) = 0")
			purge(inbox.PurgeOptions{}, claims-claims/3)
		})
	}
}

// After a large discard, PostgreSQL's statistics still say that no letter is finished.
func TestDeletingOldLettersReadsEachOnlyAFewTimes(t *testing.T) {
	t.Parallel()
	const letters, readsForALetter = 20_000, 5

	s := newPurgedShop(t, postgres, 1)
	s.reopen()
	s.addNumbers(letters)
	s.addLetters()
	s.analysePurged()
	s.exec("UPDATE sekali_dead_letters SET state = 'discarded' WHERE consumer_name = 'handler0'")
	rowsRead := func() int {
		s.reads()
		return s.count("SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_user_tables WHERE relname = 'sekali_dead_letters'")
	}

	before := rowsRead()
	noClaims := func(inbox.Consumer) bool { return false }
	_, err := private.Of(s.app.Letters()).Retain(t.Context(), retention.Config{Letters: time.Hour, Only: noClaims})
	s.must(err)
	read := rowsRead() - before

	left := s.count("SELECT count(*) FROM sekali_dead_letters WHERE state = 'discarded'")
	t.Logf("%d rows were read", read)
	if left > 0 || read > readsForALetter*letters {
		t.Errorf("%d letters are left: want none, after at most %d rows", left, readsForALetter*letters)
	}
}

func (c counts) times(factor int) counts { return counts{factor * c.trips, factor * c.reads} }

func growsAtMost(t *testing.T, work string, factor int, small, large counts) {
	t.Helper()
	t.Logf("%s: %+v, then %+v", work, small, large)
	if !large.within(small.times(factor)) {
		t.Errorf("%s: want at most %+v", work, small.times(factor))
	}
}

// newPurgedShop returns a running shop whose first purge is complete.
func newPurgedShop(t *testing.T, driver string, handlers int) *shop {
	s := newShop(t, driver, handlers)
	s.open()
	s.start()
	s.awaitNone("sekali_consumers WHERE purged_at IS NULL")

	return s
}

// reopen replaces the instance with one that has not started.
func (s *shop) reopen() {
	s.must(s.app.Stop(s.Context()))
	s.must(s.app.Close())
	s.open()
}

func (s *shop) cheapestRestart() counts {
	return lowest(5, func() counts {
		s.reopen()
		return s.measure(s.start)
	})
}

func (s *shop) restartWithoutPurge() counts {
	keep := s.keep
	s.keep = 0
	s.reopen()
	s.keep = keep

	return s.measure(func() { s.must(s.app.Start(s.Context())) })
}

// purgeStep measures the first look at the letters, and then one step that deletes all the claims that it reads.
func (s *shop) purgeStep() (look, step counts) {
	s.reopen()
	needs := s.app.Letters().Needs(inbox.Consumer{Name: "handler0"})
	look = s.measure(func() {
		_, err := needs(s.Context(), []inbox.Claim{{Key: "any"}})
		s.must(err)
	})

	ctx, stop := context.WithCancel(s.Context())
	defer stop()
	options := inbox.PurgeOptions{Keep: time.Hour, Stay: needs, Progress: func(inbox.Purged) { stop() }}
	step = s.measure(func() {
		purged, err := s.app.Inbox().Purge(ctx, "handler0", options)
		if !errors.Is(err, context.Canceled) || purged.Deleted < 1000 {
			s.Fatalf("the step has purged %+v: %v", purged, err)
		}
	})

	return look, step
}

// wholePurge counts the pages of claims for one period's purge, in which a sixtieth of them has expired.
func (s *shop) wholePurge(claims int) counts {
	pages := func() int {
		s.reads()
		return s.count("SELECT heap_blks_read + heap_blks_hit + idx_blks_read + idx_blks_hit " +
			"FROM pg_statio_user_tables WHERE relname = 'processed_messages'")
	}
	old := claims / 60
	s.reopen()
	s.exec("ALTER TABLE processed_messages SET (autovacuum_enabled = false)") // the deletions would start it, and its pages count
	s.addClaims(claims, old)

	before := pages()
	_, err := private.Of(s.app.Letters()).Retain(s.Context(), retention.Config{})
	s.must(err)
	if left := s.count("SELECT count(*) FROM processed_messages"); left != claims-old {
		s.Errorf("%d claims are left, want %d", left, claims-old)
	}

	return counts{reads: pages() - before}
}

func (s *shop) analysePurged() { s.analyseTables("processed_messages, sekali_dead_letters") }

// addClaims gives claims to the handlers in turn. The first ones are old.
func (s *shop) addClaims(claims, old int) {
	s.addNumbers(claims)
	s.exec(fmt.Sprintf(`INSERT INTO processed_messages (consumer_name, message_key, processed_at)
		SELECT concat('handler', mod(n, %d)), md5(concat(n)),
			CASE WHEN n <= %d THEN now() - INTERVAL '40' DAY ELSE now() - INTERVAL '2' DAY END
		FROM numbers ORDER BY n`, s.handlers, old))
}

// addLetters adds as many open letters as there are claims, with other keys. They are day-old copies of a real row.
func (s *shop) addLetters() {
	s.must(s.app.Letters().Collector(dlq.CollectorConfig{})(message.NewMessage("dead", []byte(neverWorks))))

	const copied = "state, queue, virtual_host, source, no_key, guessed, body_print, reason, error_text, kind, shape, " +
		"attempts, collected_at, seen, redrives, run_id, sent_key, copy_of, merged_into, size, amqp, envelope, body, linked"
	s.exec("INSERT INTO sekali_dead_letters (consumer_name, message_key, changed_at, " + copied + ") " +
		"SELECT 'handler0', md5(concat(-n)), changed_at - INTERVAL '1' DAY, " + copied + " FROM sekali_dead_letters, numbers")
}
