package contract

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// manualHead and manualLosses have an acute accent in place of each backtick.
const manualHead = `# Guarantees

<!-- Generated: SEKALI_DOCS=write go -C internal/testing/inttest test ./contract -run Docs -->

This page is generated from the [contract](../../internal/testing/inttest/contract/doc.go): one set of scenarios that runs on
every broker and entry point below, with PostgreSQL unless the row names another database. CI runs all of them on the README's
Watermill router, and on RabbitMQ with ´service.Open´ and ´Options.Lane´. [Limits](../design/limits.md) lists what no entry point
guarantees.

- A row with ´middleware.Attach´ is a Watermill application that creates and runs its own router. It has only the middleware that
  the row names, followed by ´once.Middleware´. The filter of ´PoisonQueueWithFilter´ takes permanent errors.
- The brokers are real, except that watermill-kafka with ´service.OpenOn´ runs on a fake Kafka.
- "Your own quorum queues" have no argument but their type, and run on RabbitMQ 4.2.
- On another team's queue, the service and the CLI have only the permission to read, and the broker has no dead letter queue.

`

// manualLosses has the exceptions of the invariants I3 and I10.
const manualLosses = `
## Where a message can be lost

Sekali acknowledges a message without an effect if it is a duplicate, or if you have declared that, as with ´service.Skip´ and
´IgnoreOtherTypes´. An operator's ´discard´, ´erase´ and ´cancel´ are in the audit log. These are the other cases:

| case | what you see | what prevents it |
| --- | --- | --- |
| The broker drops a message at a [delivery limit](../guides/rabbitmq.md#delivery-limits), a TTL, a length limit or its retention. | on RabbitMQ, ´sekali inbox check --management URL´ names the setting | a dead letter exchange; a longer retention |
| Someone deletes or purges a queue. | an error in the log if a consumer notices the deletion; with ´KeepSent´, a problem | ´KeepSent´, to [send the events again](../operations/recovery.md#a-lost-broker) |
| On RabbitMQ 4.3, a collector is killed while it holds letters that died of a delivery limit. | its start names the policy | [no limit](../guides/rabbitmq.md#dead-letter-queues) on the dead letter queue |
| A [Watermill component](../guides/watermill.md) of the application acknowledges early, or drops a message. | for known components, a refused start, or a problem or notice in ´status´ | the fix in that message |
| ActiveMQ's own dead lettering drops a message that STOMP cannot read. | an error in the log | the broker's default dead letter strategy |

A committed event stays in the database until the broker has confirmed it, except in these cases:

| case | what you see | what prevents it |
| --- | --- | --- |
| No queue takes it, and its topic is in [´OptionalTopics´](../guides/outbox.md#topics-without-a-reader). | the log names the topic | removing the name |
| It is a [reply](../guides/rabbitmq.md#request-and-reply) to a temporary queue, and the requester has left. | the requester's timeout | a durable reply queue |
| A Watermill application [accepts a loss](../guides/watermill.md#keep-a-pubsub-that-can-lose-messages) in ´AllowLoss´, or an unknown publisher reports success too early. | none | the fix that the start names without ´AllowLoss´ |
| One reader's queue is missing while another queue takes the event, so the broker confirms it. | with ´KeepSent´, a problem | ´KeepSent´; [start readers first](../guides/rabbitmq.md#start-order) |
`

func TestDocsHaveTheGuarantees(t *testing.T) {
	const page = "../../../../docs/reference/guarantees.md"
	if os.Getenv("SEKALI_DOCS") == "write" {
		testkit.Must(t, os.WriteFile(page, []byte(manual()), 0o644))
	}

	found, err := os.ReadFile(page)
	testkit.Must(t, err)
	if string(found) != manual() {
		t.Errorf("%s is out of date: run SEKALI_DOCS=write go -C internal/testing/inttest test ./contract -run Docs", page)
	}
}

// A gap with a misspelt promise would be missing in the manual.
func TestEachGapHasAPromiseAndAReason(t *testing.T) {
	for _, p := range paths {
		for _, g := range p.gaps {
			known := slices.ContainsFunc(promises, func(p promise) bool { return p.name == g.promise })
			if !known || g.cell == "" || g.reason == "" {
				t.Errorf("%s has an incomplete gap: %+v", p.name, g)
			}
		}
	}
}

func manual() string {
	var page strings.Builder
	writeRow := func(cells []string) { fmt.Fprintf(&page, "| %s |\n", strings.Join(cells, " | ")) }
	page.WriteString(manualHead)

	head := []string{"broker", "entry point"}
	for _, promise := range promises {
		head = append(head, promise.title)
	}
	writeRow(head)
	writeRow(slices.Repeat([]string{"---"}, len(head)))

	var notes footnotes
	for _, p := range paths {
		cells := []string{p.broker, p.entry}
		for _, promise := range promises {
			cells = append(cells, notes.cell(p, promise))
		}
		writeRow(cells)
	}

	page.WriteString("\n## What each guarantee means\n\n")
	for _, promise := range promises {
		fmt.Fprintf(&page, "- **%s%s.** %s\n", strings.ToUpper(promise.title[:1]), promise.title[1:], promise.text)
	}

	page.WriteString("\n## Exceptions\n\n")
	for i, reason := range notes {
		fmt.Fprintf(&page, "%d. %s\n", i+1, reason)
	}

	page.WriteString(manualLosses)

	return strings.ReplaceAll(page.String(), "´", "`")
}

// footnotes are the reasons of gaps, in the order in which the table names them.
type footnotes []string

func (f *footnotes) cell(p path, promise promise) string {
	if !slices.ContainsFunc(promise.scenarios, func(s scenario) bool { return s.appliesTo(p) }) {
		return "n/a"
	}

	var limits []string
	for _, g := range p.gaps {
		if g.promise != promise.name {
			continue
		}
		if !slices.Contains(*f, g.reason) {
			*f = append(*f, g.reason)
		}
		limits = append(limits, fmt.Sprintf("%s ([%d](#exceptions))", g.cell, slices.Index(*f, g.reason)+1))
	}

	return cmp.Or(strings.Join(limits, ", "), "yes")
}
