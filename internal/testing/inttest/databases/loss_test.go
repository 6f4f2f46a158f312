package databases

import (
	"context"
	"errors"
	"io"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestALossOnAnyPathIsAProblemUntilTheHorizonsMove(t *testing.T) {
	onEachDriver(t, func(r *lossRig) {
		app, post := r.start(0)
		paths := map[string]func(){"endpoint": post, "once": func() { r.once(app, "job", "k") }}
		for _, topic := range []service.Topic[int]{plain, batch, ordered, call} {
			paths[topic.Name] = func() {
				testkit.Must(r, app.InTx(r.Context(), func(ctx context.Context) error {
					return errors.Join(topic.Publish(ctx, app, 1), topic.Publish(ctx, app, 2))
				}))
			}
		}

		alarms := 0
		for name, commit := range paths {
			commit()
			r.wantAlarms(alarms, "a commit of "+name)
			r.lose()
			alarms++
			r.wantAlarms(alarms, "a loss of "+name)
		}
		r.log.Line(r, "ERROR", "has lost commits", "sekali inbox horizon")

		consumers, err := app.Inbox().Consumers(r.Context())
		testkit.Must(r, err)
		for _, c := range consumers {
			r.heartbeat()
			testkit.Says(r, r.problems(app), c.Name+": its database lost commits", "inbox horizon")
			now, err := app.Inbox().Clock(r.Context())
			testkit.Must(r, err)
			_, err = app.Inbox().Change(r.Context(), c.Name, inbox.Change{Horizon: &now}, note)
			testkit.Must(r, err)
		}
		if left := r.problems(app); left != "" {
			r.Errorf("problems are left: %s", left)
		}
	})
}

func TestInstancesWithKeepSentAreHeldByOneRestore(t *testing.T) {
	onEachDriver(t, func(r *lossRig) {
		first, _ := r.start(service.Day)
		second, _ := r.start(service.Day)
		r.once(first, "job", "1")
		r.once(second, "job", "2")
		r.lose()

		r.wantAlarms(1, "a loss in two instances")
		r.log.Line(r, "ERROR", "has lost commits", "sekali recover shop")
		if n := testkit.Count(r, r.db, "SELECT count(*) FROM sekali_restores WHERE phase = 'hold'"); n != 1 {
			r.Errorf("%d restores, want 1", n)
		}
		store, err := outboxlink.Of(first.Outbox()).Recovery.Store(r.Context())
		testkit.Must(r, err)
		if marks, err := store.Marked(r.Context(), recovery.StartedEarly); len(marks) != 1 {
			r.Errorf("a recovery would not know that the service was running: %v", err)
		}
		for _, app := range []*service.App{first, second} {
			if _, err := app.Once(r.Context(), "job", "3", nothing); !errors.Is(err, recovery.ErrInProgress) {
				r.Errorf("an instance is not held: %v", err)
			}
		}
		if text := r.problems(first); !strings.Contains(text, "recover shop") || strings.Contains(text, "horizon") {
			r.Errorf("the status must only advise a recovery: %s", text)
		}
	})
}

func TestNothingRunsOnAnOutdatedCheck(t *testing.T) {
	onEachDriver(t, func(r *lossRig) {
		app, _ := r.start(service.Day)
		testkit.Must(r, app.Stop(r.Context())) // no check runs in the background, as during an outage
		r.once(app, "job", "1")
		synctest.Wait()
		r.lose()

		time.Sleep(2 * recovery.Notice)
		if _, err := app.Once(r.Context(), "job", "2", nothing); !errors.Is(err, recovery.ErrInProgress) {
			r.Errorf("the job was not held: %v", err)
		}
	})
}

func TestOtherMissingClaimsAreNoLoss(t *testing.T) {
	onEachDriver(t, func(r *lossRig) {
		app, _ := r.start(service.Day)
		ctx, box := r.Context(), app.Inbox()

		const key = `o'k \ ? now() é 🙂`
		r.once(app, "purged", key)
		r.once(app, "forgotten", key)
		r.once(app, "renamed", strings.Repeat(key, 30))
		app.Once(ctx, "job", "failed", func(context.Context) error { return io.EOF })
		app.Once(ctx, "job", "skipped", func(context.Context) error { return inbox.Skip })
		r.wantAlarms(0, "odd keys and rollbacks")

		_, err := private.Of(box).Forget(ctx, inbox.Claim{Consumer: "once:forgotten", Key: inbox.StoredKey(key)}, note)
		testkit.Must(r, err)
		_, err = box.Rename(ctx, "once:renamed", "once:other", note)
		testkit.Must(r, err)
		_, err = box.Purge(ctx, "once:purged", inbox.PurgeOptions{Keep: time.Microsecond})
		testkit.Must(r, err)
		if n := testkit.Count(r, r.db, "SELECT count(*) FROM processed_messages"); n != 1 {
			r.Fatalf("%d claims are left, want only the renamed claim", n)
		}
		r.wantAlarms(0, "a forget, a rename and a purge")

		store, err := outboxlink.Of(app.Outbox()).Recovery.Store(ctx)
		testkit.Must(r, err)
		for _, phase := range []recovery.Phase{recovery.Done, recovery.Hold} {
			r.once(app, "job", string(phase))
			testkit.Must(r, store.DB.Write(ctx, func(q *sqldb.Tx) error {
				store.BeginRestore(q, time.Time{})
				store.SetPhase(q, store.RestoreIn(q).ID, phase)
				return nil
			}))
			r.lose()
			r.wantAlarms(0, "a declared restore")
		}

		if r.log.Count("could not be checked") > 0 {
			r.Errorf("a check has failed:\n%s", &r.log)
		}
	})
}

func TestAnUnknownCommitIsNoLoss(t *testing.T) {
	onEachDriver(t, func(r *lossRig) {
		app, _ := r.start(0)
		_, err := app.Once(r.Context(), "job", "k", func(context.Context) error {
			synctest.Wait()
			r.proxy.Cut()
			return nil
		})
		if err == nil {
			r.Fatal("the commit has succeeded")
		}
		r.wantAlarms(0, err.Error())
	})
}

func TestSamplingCostsACommitNoRoundTrip(t *testing.T) {
	onEachDriver(t, func(r *lossRig) {
		app, _ := r.start(0)
		const commits = 50
		trips := func(prefix string, on bool) int64 {
			inboxlink.Of(app.Inbox()).Commits.On.Store(on)
			synctest.Wait()
			before := r.proxy.RoundTrips()
			for i := range commits {
				r.once(app, "job", prefix+strconv.Itoa(i))
			}
			return r.proxy.RoundTrips() - before
		}

		trips("warm", false)
		without, with := trips("off", false), trips("on", true)
		if r.Logf("%d commits: %d round trips without sampling, %d with it", commits, without, with); with > without {
			r.Error("sampling costs round trips")
		}
	})
}
