package main

import (
	"context"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestStatusAndTheConsoleListTheSameProblems(t *testing.T) {
	t.Parallel()

	const (
		relay   = "INSERT INTO sekali_outbox_relay (id, holder, target, until) VALUES (1, 'h', 'RabbitMQ', 1e16)"
		process = "INSERT INTO sekali_processes (consumer, process, stopped, since, seen) VALUES ('$Q', 'p', "
	)
	spring := []string{"x-exception-message", "no such item", "x-original-exchange", "", "x-original-routingKey", "$Q.java"}
	pause := func(s *situation) { s.run("pause $Q --why x").wants(exitDone) }
	discard := func(s *situation) { s.run("dlq discard 1 --why x").wants(exitDone) }

	newSituation := situationMaker(t)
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
		{"silent", "$Q: the consumer is silent", func(s *situation) { s.sql(process + "'', 1, 1)") }},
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
		{"own dead letter queue of a plain loop", "$Q: 1 dead letter", func(s *situation) {
			s.fill("failed.$Q", 1)
			_, err := rabbit.Handle(s.t.Context(), s.box, rabbit.HandleConfig{
				Queue: s.queue, Letters: s.publisher(), Logger: silent.Logger,
				DeadLetterQueue: func(queue string) string { return "failed." + queue },
			}, func(context.Context, amqp.Delivery) error { return nil })
			s.must(err)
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
		{"own dead letter queue on old tables", "$Q: dead letters are not counted", func(s *situation) {
			s.sql("ALTER TABLE sekali_consumers DROP COLUMN queue_topology")
			s.remove("$Q.dlq")
			s.deploy("$Q", "failed.$Q")
			s.run("dlq count --fail-over 0").wants(exitLeft, "migrate and restart")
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
		{"no relay", "outbox stock: 1 unsent message, and no relay", func(s *situation) { s.write("t", "a") }},
		{"outbox backlog", "outbox stock: 2 unsent messages since", func(s *situation) {
			s.write("t", "a", "b")
			s.sql(relay)
			s.sql("UPDATE sekali_outbox SET created_at = created_at - 6 * 3600 * 1000000")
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
			s := newSituation(t)
			c.make(s)
			want, exit := strings.Split(s.name(c.want), "|"), exitLeft
			if c.want == "" {
				want, exit = nil, exitDone
			}

			printed := matches(`sekali: problem: (.*)`, s.run("status").wants(exit).errText)
			_, page := s.visit("/", "")
			shown := matches(`data-problem="\w+">(?:<a [^>]*>)?([^<]*)`, page)

			if !slices.EqualFunc(printed, want, strings.HasPrefix) || !slices.Equal(printed, shown) {
				t.Errorf("want %q\nstatus: %q\nconsole: %q", want, printed, shown)
			}
			if green := strings.Contains(page, "headline good"); green != (c.want == "") {
				t.Errorf("wrong headline:\n%s", page)
			}
		})
	}
}
