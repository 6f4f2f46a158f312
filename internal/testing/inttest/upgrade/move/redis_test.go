//go:build long

package move

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/move/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAProgramOnRedisMovesToIdempotentAndKeepsItsClaims(t *testing.T) {
	w := newRedisWorld(t)

	t.Log("the old program leaves claims, a retry and a dead letter")
	old := w.start(w.old, "redis")
	w.awaitQueue(old)
	stopTraffic := w.traffic()
	defer stopTraffic()
	w.awaitNotices(old, shop.Old)
	w.failOrders(old)

	t.Log("both run side by side, and the old program can restart")
	successor := w.start(w.successor, "redis")
	w.awaitNotices(successor, shop.New)
	w.stop(old)
	old = w.start(w.old, "redis")
	w.awaitNotices(old, shop.Old)

	t.Log("the old program runs alone again, and ends with a retry and a dead letter")
	w.stop(successor)
	w.failOrders(old)
	w.stop(old)

	t.Log("the successor finishes that work")
	successor = w.start(w.successor, "redis")
	w.awaitNotices(successor, shop.New)
	stopTraffic()
	letters := filepath.Join(t.TempDir(), "letters.db")
	w.mustRun("dlq", "collect", "orders.dlq", "--until-empty", "--db", letters, "--broker", w.url)
	w.change("dlq", "redrive", "--all", "--accept-unknown", "--yes", "--db", letters, "--broker", w.url) // the CLI reads no Redis
	successor.Until(t, "each order has its effect", func() bool { return len(w.notices()) >= len(w.orders) })

	t.Log("it recognises a copy of every order")
	before := len(successor.Out.String())
	for _, id := range w.orders {
		testkit.Must(t, w.publish(id))
	}
	for _, id := range w.orders {
		successor.Until(t, "the copy of "+id+" is recognised", func() bool {
			return strings.Contains(successor.Out.String()[before:], "duplicate "+id+" of orders.")
		})
	}
	w.stop(successor)
	w.auditNotices()
}

// redisWorld is a deployment whose claims and effects are in Redis.
type redisWorld struct {
	*world

	client *redis.Client
}

func newRedisWorld(t *testing.T) redisWorld {
	url := testkit.Start(t, "redis").URL()
	options, err := redis.ParseURL(url)
	testkit.Must(t, err)
	client := redis.NewClient(options)
	t.Cleanup(func() { client.Close() })

	return redisWorld{&world{site: onRabbitMQ(t), programs: buildPrograms(t), t: t, dsn: url, sendsCopies: true}, client}
}

// notices returns the effects, each as its order and the build that processed it.
func (w redisWorld) notices() []string {
	all, err := w.client.LRange(w.t.Context(), "effects", 0, -1).Result()
	testkit.Must(w.t, err)

	return all
}

// awaitNotices returns when a build has processed further orders.
func (w redisWorld) awaitNotices(p *process.Process, build string) {
	w.t.Helper()
	count := func() int { return strings.Count(strings.Join(w.notices(), "\n"), " "+build) }
	before := count()
	p.Until(w.t, "further effects of the "+build+" build", func() bool { return count() >= before+3 })
}

// auditNotices wants one effect for each order, and no dead letter.
func (w redisWorld) auditNotices() {
	var got []string
	for _, notice := range w.notices() {
		order, _, _ := strings.Cut(notice, " ")
		got = append(got, order)
	}
	slices.Sort(got)

	if want := slices.Sorted(slices.Values(w.orders)); !slices.Equal(got, want) {
		w.t.Errorf("got the effects %q; want %q", got, want)
	}
	if n := testkit.Depth(w.t, w.channel, "orders.dlq"); n > 0 {
		w.t.Errorf("%d messages were poisoned", n)
	}
}
