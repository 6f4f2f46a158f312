package inbox_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var allStopped = inbox.Note{Who: "ana", Why: "test", Stopped: true}

// registryRig is an inbox with the consumer "stock", and its log.
type registryRig struct {
	*inbox.Inbox

	t   *testing.T
	db  *sql.DB
	log bytes.Buffer
}

func newRegistryRig(t *testing.T) *registryRig {
	r := &registryRig{t: t}
	r.db, r.Inbox = openPool(t, sqliteDSN(t), inbox.Config{Logger: slog.New(slog.NewTextHandler(&r.log, nil))})
	return r
}

// want checks that an error has a text, or is nil if the text is empty.
func (r *registryRig) want(err error, text string) {
	r.t.Helper()
	if (err == nil) != (text == "") || !strings.Contains(fmt.Sprint(err), text) {
		r.t.Errorf("got %v, want %q", err, text)
	}
}

// warned checks what was logged since the last call.
func (r *registryRig) warned(texts ...string) {
	r.t.Helper()
	got := r.log.String()
	r.log.Reset()

	ok := (got == "") == (len(texts) == 0)
	for _, text := range texts {
		ok = ok && strings.Contains(got, text)
	}
	if !ok {
		r.t.Errorf("logged %q, want %q", got, texts)
	}
}

func (r *registryRig) change(name string, ch inbox.Change) error {
	_, err := r.Change(r.t.Context(), name, ch, allStopped)
	return err
}

func (r *registryRig) rename(from, to string) error {
	_, err := r.Rename(r.t.Context(), from, to, allStopped)
	return err
}

// heartbeat writes the row of another process, as it was some time ago.
func (r *registryRig) heartbeat(consumer string, ago time.Duration) {
	_, err := r.db.Exec("INSERT OR REPLACE INTO sekali_processes VALUES (?, 'old/1', '', 0, ?)",
		consumer, time.Now().Add(-ago).UnixMilli())
	r.want(err, "")
}

func TestAFormerNameIsRefusedOnEveryQueueThatTheConsumerHad(t *testing.T) {
	r, ctx := newRegistryRig(t), t.Context()
	r.want(r.Register(ctx, inbox.Consumer{Name: "a", Queue: "1"}), "")
	r.want(errors.Join(
		r.change("a", inbox.Change{Queue: new("2")}), r.rename("a", "b"),
		r.change("b", inbox.Change{Queue: new("3")}), r.rename("b", "c"),
		r.change("c", inbox.Change{Queue: new("4")}), r.rename("c", "b"),
	), "")

	for _, name := range []string{"a", "c"} {
		for _, queue := range []string{"1", "2", "3", "4"} {
			r.want(r.Register(ctx, inbox.Consumer{Name: name, Queue: queue}), `renamed to "b"`)
		}
	}
	r.want(r.Register(ctx, inbox.Consumer{Name: "a", Queue: "unrelated"}), "")
	r.want(r.rename("b", "a"), "the name is taken")
}

func TestAnInstanceThatOutlivesARenameDoesNotJoinTheNextOwnerOfItsName(t *testing.T) {
	for _, service := range []string{"shop", "audit"} {
		dsn := sqliteDSN(t)
		synctest.Test(t, func(t *testing.T) {
			ctx := t.Context()
			old, other := openWith(t, dsn, inbox.Config{}), openWith(t, dsn, inbox.Config{})
			_, err := other.Rename(ctx, "stock", "warehouse", allStopped)
			err = errors.Join(err, other.Register(ctx, inbox.Consumer{Name: "stock", Queue: "new", Service: service}))
			if err != nil {
				t.Fatal(err)
			}

			<-time.After(11 * time.Second) // of the bubble's clock
			out, err := old.Do(ctx, inbox.Claim{Consumer: "stock", Key: "k"}, func(context.Context) error { return nil })
			if !errors.Is(err, inbox.ErrNotRegistered) {
				t.Errorf("service %s has taken the name, and the old instance got %v, %v", service, out, err)
			}
		})
	}
}

func TestTheVirtualHostFollowsARename(t *testing.T) {
	r := newRegistryRig(t)
	register := func(host, name, queue string) error {
		return private.Of(r).RegisterQueue(t.Context(), inbox.Consumer{Name: name, Queue: queue}, inboxlink.QueueInfo{VirtualHost: host})
	}
	r.want(errors.Join(register("/", "a", "q"), r.rename("a", "b")), "")

	_, err := r.db.Exec(`WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i <= 10000)
		INSERT INTO sekali_actions (at, who, why, action, consumer, message_key, detail)
		SELECT 0, 'ana', 'x', 'forget', 'stock', '', '' FROM n`)
	r.want(err, "")

	r.want(register("eu", "b", "q"), `of virtual host "/"`)
	r.want(register("eu", "a", "unrelated"), "")
}

func TestARenameDoesNotBelieveStoppedWhileHeartbeatsArrive(t *testing.T) {
	r := newRegistryRig(t)
	r.heartbeat("stock", 0)

	var beating sync.WaitGroup
	ctx, kill := context.WithCancel(t.Context())
	beating.Go(func() {
		for tick := time.Tick(20 * time.Millisecond); ctx.Err() == nil; <-tick {
			r.heartbeat("stock", 0)
		}
	})
	r.want(r.rename("stock", "warehouse"), "process old/1 still runs")
	kill()
	beating.Wait()

	r.heartbeat("stock", 11800*time.Millisecond)
	r.want(r.rename("stock", "warehouse"), "")
}

func TestASecondNameForAQueueIsRefused(t *testing.T) {
	r, rabbit := newRegistryRig(t), inboxlink.QueueInfo{VirtualHost: "/"}
	r.want(private.Of(r).RegisterQueue(t.Context(), inbox.Consumer{Name: "a", Queue: "q"}, rabbit), "")
	r.want(private.Of(r).RegisterQueue(t.Context(), inbox.Consumer{Name: "b", Queue: "q"}, rabbit), "sekali inbox rename 'a' 'b'")

	r.want(r.Register(t.Context(), inbox.Consumer{Name: "of another broker", Queue: "q"}), "")
	r.warned()
}

func TestAcceptingAKeyRuleNamesRunningInstances(t *testing.T) {
	r := newRegistryRig(t)
	r.heartbeat("stock", 0)
	r.want(r.change("stock", inbox.Change{KeyRule: new("call message-id")}), "")
	r.warned("old/1")
}

// originAfterStart registers a consumer, and returns what its handlers derive their IDs from.
func (r *registryRig) originAfterStart(name, queue string) (origin string) {
	r.t.Helper()
	ctx := r.t.Context()
	r.want(r.Register(ctx, inbox.Consumer{Name: name, Queue: queue}), "")
	_, err := r.Do(ctx, inbox.Claim{Consumer: name, Key: rand.Text()}, func(ctx context.Context) error {
		origin = txn.ScopeOf(ctx).Tx.Origin
		inbox.NoWrites(ctx)
		return nil
	})
	r.want(err, "")
	r.Ended(ctx, name)

	return origin
}

func TestTheFirstStartAfterTheMigrationStoresTheOriginOfARenamedConsumer(t *testing.T) {
	t.Parallel()
	r := newRegistryRig(t)
	want := r.originAfterStart("a", "q")
	r.warned()
	start := func() {
		t.Helper()
		if got := r.originAfterStart("b", "q"); got != want {
			t.Errorf("the origin is %q, want %q", got, want)
		}
	}

	r.want(r.rename("a", "b"), "")
	testkit.Exec(t, r.db, "UPDATE sekali_consumers SET origin = NULL") // as after a rename by an older release
	start()
	testkit.Exec(t, r.db, "DELETE FROM sekali_actions")
	start()
	r.warned()
}
