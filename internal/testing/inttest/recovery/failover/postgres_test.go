//go:build cluster

package failover

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const defaultDeadline = time.Minute

// serve starts one instance on pgx and one on lib/pq: behind PgBouncer, or with both hosts in their URLs.
func (p *postgresPair) serve(pooled bool, extra string) *world {
	pq := fmt.Sprintf("host=127.0.0.1,127.0.0.1 port=%s,%s user=shop dbname=postgres sslmode=disable "+
		"connect_timeout=2 target_session_attrs=read-write", p.primary.port, p.standby.port)
	pgx, plain := pq, []string{postgresURL(p.primary.port), postgresURL(p.standby.port)}
	if pooled {
		pq = postgresURL(p.pooler.port)
		pgx = pq + "&default_query_exec_mode=cache_describe"
		plain = []string{pq + "&default_query_exec_mode=exec"}
	}

	broker := testkit.NewVirtualHost(p.t)
	return start(p.t, setup{Brokers: []string{broker}, Databases: plain, Instances: []instance{
		{Driver: "pgxpool", Database: pgx, Broker: broker, Extra: extra},
		{Driver: "postgres", Database: pq, Broker: broker, Extra: extra},
	}})
}

func TestPostgresFailsOverBehindPgBouncer(t *testing.T) { failOverPostgres(t, true) }
func TestPostgresFailsOverBetweenHosts(t *testing.T)    { failOverPostgres(t, false) }

func failOverPostgres(t *testing.T, pooled bool) {
	p := startPostgres(t)
	w := p.serve(pooled, "")
	failOver := func(name string, within time.Duration, fail func()) stalls {
		return w.apply(fault{Name: name, Within: within, FromEnd: true, Heal: p.newStandby, Inject: func() {
			fail()
			pause(t.Context(), 3*time.Second) // until a cluster manager has noticed
			p.promote()
		}})
	}

	for range *rounds {
		failOver("primary killed", 10*time.Second, p.primary.crash)
		failOver("primary read-only", 10*time.Second, func() { p.set("default_transaction_read_only = on") })

		// A handler whose transaction is open waits until its Deadline.
		s := failOver("primary frozen", defaultDeadline+5*time.Second, func() { p.primary.signalAll(syscall.SIGSTOP) })
		if s.Relay > max(20*time.Second, s.Handlers+time.Second)+s.Plain {
			t.Errorf("the relay stalled for %s, although handlers worked", s.Relay)
		}
	}

	w.finish()
}

// Every order updates one row, and the instance freezes while it has locked that row.
func TestPostgresEndsTheTransactionOfAFrozenInstance(t *testing.T) {
	p := startPostgres(t)
	w := p.serve(true, "UPDATE counters SET n = n + 1 WHERE id = 1 RETURNING pg_sleep(0.02)")
	for round := range max(*rounds, len(w.Instances)) { // each driver
		freezeInstance(t, p, w, round)
	}

	w.finish()
}

func freezeInstance(t *testing.T, p *postgresPair, w *world, round int) {
	victim := w.processes[round%2]
	freeze := func() error {
		victim.freeze()
		pause(t.Context(), time.Second)
		err := p.exec(p.primary, "SELECT 1 FROM pg_stat_activity WHERE state = 'idle in transaction' "+
			"AND query LIKE 'UPDATE counters%' AND state_change < now() - interval '0.5 s'")
		if err != nil {
			victim.thaw()
		}
		return err
	}

	w.apply(fault{
		Name: "instance on " + w.Instances[round%2].Driver + " frozen", Within: defaultDeadline + 5*time.Second,
		Inject: func() { eventually(t, "a freeze with the lock", freeze) }, Heal: victim.thaw, Except: []int{round % 2},
	})
}
