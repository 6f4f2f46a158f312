//go:build long

package drill

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// patience ends a drill that hangs.
const patience = 5 * time.Minute

var backupAge = flag.Int("orders", 500, "the age of a backup, in orders")

var serviceNames = []string{"billing", "stock", "orders"} // consumers first

// node is a service.
type node struct {
	settings
	*command

	db *sql.DB
}

// shop is the three services, their customers and their operator.
type shop struct {
	t        *testing.T
	server   server
	provider *provider
	nodes    map[string]*node
	commands int // of the operator

	placed  atomic.Int64 // the number of the latest order
	rush    atomic.Bool
	traffic func() // stops it

	// acceptedOvertakes says that recover has reported that billing got events out of order.
	acceptedOvertakes bool
}

// newShop returns when the services have been under traffic for a while. It makes the test parallel.
func newShop(t *testing.T, on func(*testing.T) server, driver string) *shop {
	testkit.Heavy(t)
	s := &shop{t: t, server: on(t), provider: newProvider(), nodes: map[string]*node{}}
	cli(t)
	provider := httptest.NewServer(s.provider)
	t.Cleanup(provider.Close)

	for _, name := range serviceNames {
		d := newDatabase(t, driver)
		s.nodes[name] = &node{settings: settings{Service: name, Database: d, Provider: provider.URL}, db: d.pool(t)}
		n := s.start(name)
		n.until("being ready", n.ready)
	}

	s.resume()
	t.Cleanup(s.pause)
	s.reach("billing", s.pass(closedAfter))

	return s
}

func (s *shop) start(name string) *node {
	n := s.nodes[name]
	n.Broker = s.server.url
	n.Watermill = slices.Contains(s.server.watermill, name)
	n.Stock = s.server.stock
	n.Lanes = s.server.lanes
	n.command = startService(s.t, n.settings)

	return n
}

// An order is paid and closed when so many later ones have been placed.
const paidAfter, closedAfter = 15, 30

// eventsAt are those that happen when an order is placed, if it is not after the last one.
func eventsAt(tick, last int) (all []event) {
	for _, e := range []event{{tick, "placed"}, {tick - paidAfter, "paid"}, {tick - closedAfter, "closed"}} {
		if e.Order > 0 && e.Order <= last && (e.What == "placed" || !abandoned(e.Order)) {
			all = append(all, e)
		}
	}

	return all
}

func post(to string, all []event) error {
	body, err := json.Marshal(all)
	if err != nil {
		return err
	}
	res, err := http.Post(to+"/events", "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer res.Body.Close()

	if text, _ := io.ReadAll(res.Body); res.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", res.Status, text)
	}
	return nil
}

// resume lets customers order until pause: fast during pass and backUp, and ever more slowly after them. At a fixed pace,
// a recovery on a busy machine would never catch up.
func (s *shop) resume() {
	const most = 20_000
	const rushed, calm, slower = 20 * time.Millisecond, 250 * time.Millisecond, 10 * time.Millisecond

	to, stop, stopped := s.nodes["orders"].url(), make(chan struct{}), make(chan struct{})
	s.traffic = sync.OnceFunc(func() { close(stop); <-stopped })
	go func() {
		defer close(stopped)
		var wait time.Duration
		for next := int(s.placed.Load()) + 1; next < most; next++ {
			if err := post(to, eventsAt(next, next)); err != nil {
				s.t.Errorf("order %d: %v", next, err)
				return
			}
			s.placed.Store(int64(next))

			if wait = max(calm, wait+slower); s.rush.Load() {
				wait = rushed
			}
			select {
			case <-stop:
				return
			case <-time.After(wait):
			}
		}
	}()
}

func (s *shop) pause() { s.traffic() }

// pass waits until n more orders are placed, and returns the number of the last one.
func (s *shop) pass(n int) int {
	s.t.Helper()
	s.rush.Store(true)
	defer s.rush.Store(false)

	last := s.placed.Load() + int64(n)
	s.until(strconv.Itoa(n)+" more orders", func() bool { return s.placed.Load() >= last })

	return int(last)
}

// reach waits until a service has handled an order with at least this number.
func (s *shop) reach(name string, order int) {
	s.t.Helper()
	s.until(name+" has caught up", func() bool { return s.count(name, fmt.Sprintf("effects WHERE ord >= %d", order)) > 0 })
}

// settle pauses the traffic, and waits until all messages are handled.
func (s *shop) settle() {
	s.t.Helper()
	s.pause()
	s.until("all messages are handled", func() bool {
		return s.count("orders", "sekali_outbox")+s.count("stock", "sekali_outbox")+s.count("billing", "sekali_outbox") == 0 &&
			s.count("stock", "effects WHERE what = 'expired'") == int(s.placed.Load())/abandonedEvery &&
			s.count("billing", "effects WHERE what = 'picked'") == s.count("billing", "effects WHERE what = 'charged'") &&
			len(s.unhandled()) == 0 && s.count("stock", "sekali_order_held") == 0
	})
}

func (s *shop) until(what string, condition func() bool) {
	s.t.Helper()
	if !testkit.Poll(patience, condition) {
		s.t.Fatalf("waited %s for: %s", patience, what)
	}
}

func (s *shop) count(name, from string) int {
	s.t.Helper()
	return testkit.Count(s.t, s.nodes[name].db, "SELECT count(*) FROM "+from)
}

// backUp returns a backup with timers that are cancelled later. They are due, as if it had been taken last night.
func (s *shop) backUp(name string) database {
	const timers = " WHERE topic IN ('timeouts', 'reminders')"

	var backup database
	s.until("a backup with timers", func() bool {
		backup = s.nodes[name].Database.backUp(s.t)
		db := backup.pool(s.t)
		defer db.Close()
		testkit.Exec(s.t, db, "UPDATE sekali_outbox_later SET send_at = created_at"+timers)

		found := name == "orders" || testkit.Count(s.t, db, "SELECT count(*) FROM sekali_outbox_later"+timers) > 1
		s.rush.Store(!found) // a reminder lasts only for its call, so those of slow orders never overlap

		return found
	})

	return backup
}

// restore kills a service, and gives it the backup as the original. It returns the database that is lost.
func (s *shop) restore(name string, backup database) (lost *sql.DB) {
	n := s.nodes[name]
	n.Kill()
	lost, n.db, n.Database, n.Second = n.db, backup.pool(s.t), backup, true
	s.sekali("environment", "--in", name, "--original", "--why", restoredWhy, "--yes").exits(0)

	return lost
}

// quiet returns a condition: nothing has changed for longer than a retry takes.
func (s *shop) quiet() func() bool {
	var state string
	var since time.Time

	return func() bool {
		if now := s.state() + strconv.Itoa(s.count("stock", "sekali_order_held")); now != state {
			state, since = now, time.Now()
		}
		return time.Since(since) > 4*retryDelay
	}
}
