package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestStatusTheConsoleAndTheAlertsHaveTheSameProblems(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	const (
		relay   = "INSERT INTO sekali_outbox_relay (id, holder, target, until) VALUES (1, 'h', 'RabbitMQ', 1e16)"
		process = "INSERT INTO sekali_processes (consumer, process, stopped, since, seen) VALUES ('$Q', 'p', "
	)
	spring := []string{"x-exception-message", "no such item", "x-original-exchange", "", "x-original-routingKey", "$Q.java"}
	pause := func(s *situation) { s.run("pause $Q --why x").wants(exitDone) }
	discard := func(s *situation) { s.run("dlq discard 1 --why x").wants(exitDone) }

	newSituation, views := situationMaker(t), new(views)
	for _, c := range []struct {
		name string
		want string // the beginnings of the problems, separated by |
		make func(*situation)
	}{
		{"healthy", "", func(*situation) {}},
		{"no consumer", "$Q: the consumer is absent", (*situation).disconnect},
		{"no queue", "$Q: the consumer is absent", func(s *situation) { s.remove("$Q") }},
		{"paused", "$Q: the consumer is paused", pause},
		{"stopped", "$Q: the consumer is stopped", func(s *situation) { s.sql(process + "'all fail', 1, 9e12)") }},
		{"silent", "$Q: the consumer is silent", func(s *situation) { s.mute(); s.sql(process + "'', 1, 1)") }},
		{"retired", "", func(s *situation) { pause(s); s.remove("$Q"); s.remove("$Q.dlq") }},
		{"retired with dead letters", "$Q: 1 dead letter", func(s *situation) { pause(s); s.remove("$Q"); s.fill("$Q.dlq", 1) }},
		{"retrying", "", func(s *situation) { s.fill("$Q.retry.1h", 1) }},
		{"stranded in an own retry queue", "$Q: the consumer is paused", func(s *situation) {
			s.deploy("$Q", "$Q.dlq")
			pause(s)
			s.remove("$Q")
			s.fill("$Q.retry.7m", 1)
		}},
		{"collected and uncollected", "$Q: 3 dead letters", func(s *situation) { s.dead("$Q.dlq"); s.fill("$Q.dlq", 2) }},
		{"parked", "$Q: 1 dead letter", func(s *situation) { s.dead("$Q.dlq"); s.run("dlq park 1 --why x").wants(exitDone) }},
		{"discarded", "", func(s *situation) { s.dead("$Q.dlq"); discard(s) }},
		{"unstorable", "$Q.dlq.unstorable: the database refused 2", func(s *situation) {
			s.fill("$Q.dlq.unstorable", 2)
			s.run("dlq count --fail-over 1").wants(exitLeft)
		}},
		{"own dead letter queue", "$Q: 5 dead letters", func(s *situation) {
			s.remove("$Q.dlq")
			s.deploy("$Q", "failed.$Q")
			s.fill("failed.$Q", 5)
			s.fill("$Q.retry.7m", 0)
			s.run("dlq count --fail-over 0").wants(exitLeft, s.name("5 dead letters in failed.$Q"))
			s.run("inbox check").wants(exitDone, s.name("collect failed.$Q"))
		}},
		{"former dead letter queue", "$Q: 1 dead letter", func(s *situation) {
			s.deploy("$Q", "failed.$Q")
			s.fill("failed.$Q", 1)
			s.deploy("$Q", "$Q.dlq")
		}},
		{"shared dead letter queue", "$Q: 2 dead letters|$Q.b: 2 dead letters", func(s *situation) {
			s.consume("$Q.b")
			s.deploy("$Q", "failed.$Q")
			s.deploy("$Q.b", "failed.$Q")
			s.fill("failed.$Q", 2)
			s.run("dlq count --fail-over 1").wants(exitLeft, "2 dead letters, more than 1")
		}},
		{"own dead letter queue that is not recorded", "$Q: dead letters are not counted", func(s *situation) {
			s.remove("$Q.dlq")
			s.deploy("$Q", "failed.$Q")
			s.sql("UPDATE sekali_consumers SET queue_topology = NULL")
			s.run("dlq count --fail-over 0").wants(exitLeft, "restart the service")
		}},
		{"Spring consumer", "$Q.java: 1 dead letter", func(s *situation) {
			s.consume("$Q.java")
			s.dead("$Q.errors", spring...)
			s.run("status").wants(exitLeft, s.name("$Q.java running"), "poisoned: no such item")
		}},
		{"Spring consumer that is gone, with new letters", "$Q.java: the consumer is absent|$Q.java: 2 dead", func(s *situation) {
			s.dead("$Q.errors", spring...)
			discard(s)
			s.fill("$Q.errors", 2, spring...)
			s.run("dlq count --fail-over 1").wants(exitLeft)
		}},
		{"letters without a queue", "(unknown queue): 3 dead letters", func(s *situation) {
			s.dead("$Q.errors", spring[:2]...)
			s.fill("$Q.errors", 2, spring[:2]...)
		}},
		{"outbox at work", "", func(s *situation) { s.write("t", "a"); s.sql(relay) }},
		{"no relay", "outbox stock: 1 unsent message, and no relay", func(s *situation) {
			s.write("t", "a")
			s.sql("UPDATE sekali_outbox SET created_at = created_at - 20 * 1000") // no takeover lasts so long
		}},
		{"outbox backlog", "outbox stock: 2 unsent messages since", func(s *situation) {
			s.write("t", "a", "b")
			s.sql(relay)
			s.sql("UPDATE sekali_outbox SET created_at = created_at - 6 * 3600 * 1000000")
		}},
		{"no queue for two minutes", "outbox stock: 1 unsent message since", func(s *situation) {
			s.write("t", "a")
			s.sql(strings.Replace(relay, "'h'", "'h&unrouted=t'", 1))
			s.sql("UPDATE sekali_outbox SET created_at = created_at - 120 * 1000")
		}},
		{"refused messages", "outbox stock: the broker refused 1 message", func(s *situation) {
			s.sql("INSERT INTO sekali_outbox_aside (event_id, topic, uuid, metadata, payload, created_at, refused_at, reason) " +
				"VALUES ('a', 't', '', '', '', 1, 1, 'no route')")
		}},
		{"uncertain call", "$Q: 1 uncertain call", func(s *situation) {
			s.sql("INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, requests, until_at, searchable, ahead, " +
				"state) VALUES ('$Q', 'order-1', '1', 'k', 1, 1, FALSE, 0, 'uncertain')")
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSituation(t, places[0])
			if c.want == "" {
				s.holdsNothing("1")
			}
			c.make(s)

			get := func(path string) string { _, text := s.visit(path, ""); return text }
			views.add(t, s.run("status"), get, s.name(c.want), map[bool]string{true: "This service is healthy"}[c.want == ""])
		})
	}
	views.checkAlerts(t)
}

// TestProblemsAreFoundInEachOfThreeDatabases breaks one service of a system that has PostgreSQL, MariaDB and SQLite.
func TestProblemsAreFoundInEachOfThreeDatabases(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	const (
		failing = "$Q: 30 of 90 messages failed: no such item"
		hanging = "handlers wait for a lock"
	)
	third := history.Counts{Processed: 60, Failed: 90, FirstFailed: 30}
	cases := []struct {
		name     string
		quick    bool
		want     string // as above
		headline string
		make     func(*situation)
	}{
		{"healthy", false, "", "Healthy", func(s *situation) { s.did(0, history.Counts{Processed: 100, Duplicate: 900}) }},
		{"dead letters in its own table", true, "$Q: 21 dead letters", "21 dead letters", func(s *situation) {
			s.fill("$Q.dlq", 21)
			s.collect(s.name("$Q.dlq"), 21)
		}},
		{"scaled to zero", false, "$Q: the consumer is absent", "1 consumer not running", (*situation).disconnect},
		{"a third fails", false, failing, "1 consumer failing", func(s *situation) { s.did(0, third); s.fill("$Q.retry.1h", 30) }},
		{"a third has waited for three hours", true, failing, "1 consumer failing", func(s *situation) {
			s.did(3*time.Hour, third)
			s.did(50*time.Minute, history.Counts{Failed: 30})
			s.fill("$Q.retry.1h", 30)
		}},
		{"a third waits in the outbox", true, failing, "1 consumer failing", func(s *situation) {
			s.did(time.Hour, history.Counts{Processed: 60, FirstFailed: 30}) // the error is only in the rows
			s.delay(30)
		}},
		{"a fix has worked them off", false, "", "Healthy", func(s *situation) {
			s.did(2*time.Minute, third)
			s.did(0, history.Counts{Processed: 30})
		}},
		{"one in a thousand", false, "", "Healthy", func(s *situation) {
			s.did(0, history.Counts{Processed: 19_980, Failed: 100, FirstFailed: 20})
			s.fill("$Q.retry.1h", 20)
		}},
		{"many retries without a history", false, "$Q: 30 messages failed: the log of", "1 consumer failing", func(s *situation) {
			s.fill("$Q.retry.1h", 30)
		}},
		{"an instance of an old release", false, "", "No known problems", func(s *situation) {
			s.instance()
			_, later := s.times()
			s.sql("INSERT INTO sekali_processes (consumer, process, stopped, since, seen) " +
				"SELECT consumer, 'old/1', stopped, since, " + later + " FROM sekali_processes")
			s.run("status").wants(exitDone, "2 instances", "1 instance (old/1) in inbox", "or upgrade them")
		}},
		{"hanging handlers", false, "$Q: stalled in 1 of 1 instance since * " + hanging, "1 problem", func(s *situation) {
			s.instance(history.Stall{Part: history.Handlers, Consumer: s.queue, Text: hanging})
		}},
		{"a subscription that fails", false, "$Q: the consumer is absent: access refused", "1 consumer not running", func(s *situation) {
			s.instance(history.Stall{Part: history.Subscription, Consumer: s.queue, Text: "access refused"})
			s.disconnect()
		}},
		{"a broker that blocks", false, "sekali on * stalled since * low on disk", "1 problem", func(s *situation) {
			s.instance(history.Stall{Part: history.Broker, Text: "low on disk"})
		}},
		{"an untouched backlog", false, "$Q: a backlog of 4 messages", "1 problem", func(s *situation) {
			s.disconnect()
			s.must(s.channel.Qos(1, 0, false))
			_, err := s.channel.Consume(s.queue, "", false, false, false, false, nil)
			s.must(err)
			for i := range 5 {
				s.publish(s.queue, fmt.Sprint(i), "x")
			}
			s.until("one is held", func() bool { return s.depth(s.queue) == 4 })
		}},
		{"no first heartbeat", false, "$Q: the consumer is silent: connected to the broker, but cannot write", "1 consumer not running",
			func(s *situation) {
				s.sql("UPDATE sekali_consumers SET horizon = (SELECT seen FROM sekali_processes)") // it has not just registered
				s.mute()
			}},
		{"an endpoint fails", true, "api: 30 of 90 requests failed", "1 endpoint failing", func(s *situation) {
			s.sql("INSERT INTO sekali_consumers (name, service, queue, key_rule, mode, horizon, former_names) " +
				"SELECT 'api', service, '', '" + identity.RequestRule + "', mode, horizon, former_names FROM sekali_consumers")
			s.sql("INSERT INTO sekali_processes (consumer, process, stopped, since, seen) " +
				"SELECT 'api', process, stopped, since, seen FROM sekali_processes")
			s.queue = "api"
			s.did(time.Minute, third)
			s.did(0, history.Counts{Failed: 1}) // after a success, it would recover while a slow test reads it
			s.run("status").wants(exitLeft, "api running - - -", "no such item")
		}},
		{"a stuck outbox", false, `outbox $DB: 1 unsent message since *, topic "shipped": the queue is full`, "1 problem",
			func(s *situation) { s.write("shipped", "a"); s.relayFails("the queue is full") }},
	}

	newSituation, views := situationMaker(t), new(views)
	inboxes, healthy := map[string]string{"PostgreSQL": "billing", "MariaDB": "mail", "SQLite": "stock"}, map[string]string{}
	for _, p := range places {
		healthy[p.name] = newSituation(t, p).dsn
	}

	t.Run("in", func(t *testing.T) {
		for _, p := range testkit.Size(places[:1], places) {
			for _, c := range cases {
				if !testkit.Size(c.quick, true) {
					continue
				}
				t.Run(p.name+"/"+c.name, func(t *testing.T) {
					t.Parallel()
					s := newSituation(t, p)
					c.make(s)

					operator, dsns := caller{t: t, env: []string{"SEKALI_AMQP_URL=" + s.url}}, maps.Clone(healthy)
					dsns[p.name] = s.dsn
					for name, dsn := range dsns {
						operator = operator.with("SEKALI_INBOX_" + strings.ToUpper(inboxes[name]) + "=" + dsn)
					}

					get := operator.pages()
					get("/") // a backlog must be seen twice; a scrape now could stand in for a slow one later
					status := operator.call("status")
					views.add(t, status, get, strings.ReplaceAll(s.name(c.want), "$DB", inboxes[p.name]), c.headline)
					status.wants(status.exit, "Status: "+c.headline)
				})
			}
		}
	})
	views.checkAlerts(t)
}

func TestStatusNamesTheSessionThatLocksATable(t *testing.T) {
	if testkit.Size(true, false) {
		t.Skip("the lock must be 10 s old: use the tag long")
	}
	t.Parallel()
	s := situationMaker(t)(t, places[slices.IndexFunc(places, func(p place) bool { return p.name == "PostgreSQL" })])
	s.did(0, history.Counts{Failed: 30, FirstFailed: 30})
	s.fill("$Q.retry.1h", 30)
	s.sql("CREATE TABLE prices (n INT)")
	tx, err := s.db.BeginTx(t.Context(), nil)
	s.must(err)
	defer tx.Rollback()
	_, err = tx.ExecContext(t.Context(), "LOCK TABLE prices; SELECT pg_sleep(10)")
	s.must(err)

	s.run("status").wants(exitLeft, "holds a lock on prices", "pg_terminate_backend(")
}
