package redisinbox_test

import (
	"context"
	"errors"
	"log/slog"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	noSavepoints = "commands wait until the handler has returned, so none of them can be undone before"
	noLocks      = "Redis has no locks on data"
)

func TestInbox(t *testing.T) {
	inboxtest.Run(t, inboxtest.Config{
		Database: newDatabase,
		NoSQLTx:  true,
		Cannot: map[string]string{
			"Savepoints":        noSavepoints,
			"IgnoredErrors":     noSavepoints,
			"Refusals":          "there is no command that could end the transaction, because it begins after the handler",
			"IgnoredLockWait":   noLocks,
			"BatchWaitsForRows": noLocks,
			"Renaming":          "Redis cannot move all claims of a consumer at once",
		},
		// Claims expire, so there are no purges, and Earlier is not set.
	})
}

// The suite speaks SQL. These are the two statements of it that Redis has something like.
var (
	insert = regexp.MustCompile(`^INSERT INTO inboxtest_effects \(name, amount\) VALUES \('(.*)', 1\)$`)
	count  = regexp.MustCompile(`^SELECT count\(\*\) FROM inboxtest_effects(?: WHERE name = '(.*)')?$`)
)

var errNoSQL = errors.New("redis has nothing like this statement")

const effects = "effects" // a list of names

func newDatabase(t *testing.T) inboxtest.Database {
	t.Helper()
	url := testkit.Start(t, "redis").URL()
	client := connect(t, url, 0)
	return inboxtest.Database{
		Open: func(t *testing.T, c inbox.Config, maxConns int) *inbox.Inbox {
			t.Helper()
			box, err := redisinbox.Open(t.Context(), connect(t, url, maxConns), redisinbox.Config{Config: c})
			if err != nil {
				t.Fatal(err)
			}
			return box
		},
		Exec: func(ctx context.Context, statement string) error {
			tx, err := redisinbox.Tx(ctx)
			if err != nil {
				return err
			}
			if m := insert.FindStringSubmatch(statement); m != nil {
				return tx.Do("RPUSH", effects, m[1])
			}
			if strings.HasSuffix(statement, ", 0)") { // a row that is not valid
				return tx.Do()
			}
			return errNoSQL
		},
		Outside: func(_ context.Context, statement string) error {
			if strings.HasPrefix(statement, "CREATE TABLE") {
				return nil
			}
			return errNoSQL
		},
		Count: func(ctx context.Context, query string) (n int, err error) {
			m := count.FindStringSubmatch(query)
			if m == nil {
				return 0, errNoSQL
			}
			all, err := client.LRange(ctx, effects, 0, -1).Result()
			for _, name := range all {
				if m[1] == "" || m[1] == name {
					n++
				}
			}
			return n, err
		},
		ErrLate: redisinbox.ErrClosed,
	}
}

func connect(t *testing.T, url string, maxConns int) *redis.Client {
	t.Helper()
	options, err := redis.ParseURL(url)
	if err != nil {
		t.Fatal(err)
	}
	options.PoolSize = maxConns
	client := redis.NewClient(options)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// rig has an inbox with the consumer "mails".
func rig(t *testing.T, c redisinbox.Config) (*testkit.Server, *redis.Client, *inbox.Inbox) {
	t.Helper()
	server := testkit.Start(t, "redis")
	client := connect(t, server.URL(), 0)
	c.Service, c.Logger = "shop", slog.New(slog.DiscardHandler)
	box, err := redisinbox.Open(t.Context(), client, c)
	if err != nil {
		t.Fatal(err)
	}
	if err := box.Register(t.Context(), inbox.Consumer{Name: "mails"}); err != nil {
		t.Fatal(err)
	}
	return server, client, box
}

func none(context.Context) error { return nil }

// If a command fails at the commit, the others are written already. So the message must not count as
// processed, and must not run again by itself.
func TestFailedCommandIsADeadLetter(t *testing.T) {
	testkit.FullOnly(t)
	_, client, box := rig(t, redisinbox.Config{})
	claim := inbox.Claim{Consumer: "mails", Key: "k"}
	_, err := box.Do(t.Context(), claim, func(ctx context.Context) error {
		tx, err := redisinbox.Tx(ctx)
		return errors.Join(err, tx.Do("SET", "text", "a"), tx.Do("RPUSH", "text", "b"), tx.Do("INCR", "after"))
	})
	if inbox.ClassOf(err) != driver.Permanent || !errors.Is(err, inbox.ErrSplit) || !strings.Contains(err.Error(), "WRONGTYPE") {
		t.Errorf("error %v", err)
	}
	if n, err := client.Get(t.Context(), "after").Int(); n != 1 {
		t.Errorf("after the failed command: %d, %v", n, err)
	}
	if out, err := box.Do(t.Context(), claim, none); out != inbox.Conflict {
		t.Errorf("next copy: %s, %v", out, err)
	}
}

// Claims expire by themselves, and the horizon says so. Purge and Rename say what to do instead.
func TestClaimsExpire(t *testing.T) {
	_, client, box := rig(t, redisinbox.Config{Keep: 100 * time.Millisecond})
	claim := inbox.Claim{Consumer: "mails", Key: "k"}
	if out, err := box.Do(t.Context(), claim, none); out != inbox.Processed {
		t.Fatalf("%s, %v", out, err)
	}
	testkit.Until(t, "the claim expires", func() bool {
		n, err := client.Exists(t.Context(), "sekali:claim:mails:k").Result()
		testkit.Must(t, err)
		return n == 0
	})
	now, err := box.Clock(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if records, err := box.Lookup(t.Context(), claim); err != nil || records[0].Found || now.Sub(records[0].Horizon) > time.Second {
		t.Errorf("record %+v, %v", records, err)
	}
	_, err = box.Purge(t.Context(), "mails", inbox.PurgeOptions{Keep: time.Hour})
	if inbox.ClassOf(err) != driver.Config || !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("purge: %v", err)
	}
	_, err = box.Rename(t.Context(), "mails", "letters", inbox.Note{Who: "a", Why: "b", Stopped: true})
	if inbox.ClassOf(err) != driver.Config || !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("rename: %v", err)
	}
}

// While the server is away, the consumer pauses, and nothing counts as an attempt.
func TestServerIsAway(t *testing.T) {
	testkit.FullOnly(t)
	server, _, box := rig(t, redisinbox.Config{})
	server.Kill()
	_, err := box.Do(t.Context(), inbox.Claim{Consumer: "mails", Key: "k"}, none)
	if e, ok := errors.AsType[*inbox.Error](err); !ok || e.Class != driver.Down || e.Claimed {
		t.Errorf("error %v", err)
	}
	server.Start()
	if out, err := box.Do(t.Context(), inbox.Claim{Consumer: "mails", Key: "k"}, none); out != inbox.Processed {
		t.Errorf("%s, %v", out, err)
	}
}

// If Redis loses its data, messages run again, and the horizon says so. The consumer does not stop.
func TestRedisLosesItsData(t *testing.T) {
	_, client, box := rig(t, redisinbox.Config{})
	before, _, err := box.Consumer(t.Context(), "mails")
	if err != nil {
		t.Fatal(err)
	}
	if err := client.FlushAll(t.Context()).Err(); err != nil {
		t.Fatal(err)
	}
	after, ok, err := box.Consumer(t.Context(), "mails")
	if !ok || err != nil || !after.Horizon.After(before.Horizon) || after.Service != before.Service {
		t.Errorf("row %+v, %v, %v; before %+v", after, ok, err, before)
	}
	if _, ok, err := box.Consumer(t.Context(), "nobody"); ok || err != nil {
		t.Errorf("a name that no consumer has: %v, %v", ok, err)
	}
}

// A script cannot pass on a command with many thousand words. Such a message must become a dead letter before
// anything is written, and the longest command that is allowed must work.
func TestLongCommand(t *testing.T) {
	testkit.FullOnly(t)
	_, client, box := rig(t, redisinbox.Config{})
	for n, want := range map[int]inbox.Outcome{7000: inbox.Processed, 7001: inbox.Failed} {
		claim := inbox.Claim{Consumer: "mails", Key: strconv.Itoa(n)}
		out, err := box.Do(t.Context(), claim, func(ctx context.Context) error {
			tx, err := redisinbox.Tx(ctx)
			return errors.Join(err, tx.Do(append([]string{"RPUSH", "list"}, slices.Repeat([]string{"word"}, n-2)...)...))
		})
		if out != want || err != nil && inbox.ClassOf(err) != driver.Permanent {
			t.Errorf("%d words: %s, %v", n, out, err)
		}
	}
	if n, err := client.LLen(t.Context(), "list").Result(); n != 6998 {
		t.Errorf("%d words in the list, %v", n, err)
	}
}

// If the answer to a commit is lost, the client sends the commit again. It must not execute the commands
// twice, and must not take those that failed for executed.
func TestLostAnswer(t *testing.T) {
	server := testkit.Start(t, "redis")
	u, err := url.Parse(server.URL())
	if err != nil {
		t.Fatal(err)
	}
	proxy := inboxtest.NewProxy(t, u.Host)
	u.Host = proxy.Addr()
	direct := connect(t, server.URL(), 0)
	box, err := redisinbox.Open(t.Context(), connect(t, u.String(), 0), redisinbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		t.Fatal(err)
	}
	if err := box.Register(t.Context(), inbox.Consumer{Name: "mails"}); err != nil {
		t.Fatal(err)
	}
	if out, err := box.Do(t.Context(), inbox.Claim{Consumer: "mails", Key: "first"}, none); err != nil { // sends the script
		t.Fatal(out, err)
	}
	run := func(key string, commands ...[]string) func(ctx context.Context) error {
		return func(ctx context.Context) error {
			tx, err := redisinbox.Tx(ctx)
			for _, words := range append(commands, []string{"INCR", key}) {
				err = errors.Join(err, tx.Do(words...))
			}
			proxy.CutAnswer(key + "\r\n")
			return err
		}
	}
	if out, err := box.Do(t.Context(), inbox.Claim{Consumer: "mails", Key: "a"}, run("claimed")); out != inbox.Processed {
		t.Errorf("with a claim: %s, %v", out, err)
	}
	if out, err := box.DoUnclaimed(t.Context(), "mails", run("unclaimed")); out != inbox.Unclaimed {
		t.Errorf("without a claim: %s, %v", out, err)
	}
	if out, err := box.Do(t.Context(), inbox.Claim{Consumer: "mails", Key: "b"}, run("partly", []string{"GET"})); !errors.Is(err, inbox.ErrSplit) {
		t.Errorf("with a command that fails: %s, %v", out, err)
	}
	for _, key := range []string{"claimed", "unclaimed", "partly"} {
		if n, err := direct.Get(t.Context(), key).Int(); n != 1 {
			t.Errorf("%s: executed %d times, %v", key, n, err)
		}
	}
}
