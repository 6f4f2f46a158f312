package dlq

// A letter can name several queues. In a retry loop, "pay" rejects a message, the broker moves it to "pay.wait", and its
// TTL brings it back, until the application copies it to a parking queue. The newest entry of x-death then says that it
// expired in "pay.wait", although it only waited there. So a queue whose consumer has failed counts before any queue from
// which the broker has merely removed the message.

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// retryQueue is part of the names of our retry queues: no letter dies in them.
const retryQueue = ".retry."

// brokerDeath is an entry of RabbitMQ's header x-death. The route is the one by which the message came into the queue.
type brokerDeath struct {
	queue       string
	reason      Reason
	at          time.Time
	exchange    string
	routingKeys []any
}

// isFailure reports whether a consumer had the message, and failed.
func (e brokerDeath) isFailure() bool { return e.reason == Rejected || e.reason == DeliveryLimit }

// brokerDeaths returns the entries of x-death that name a queue, the newest first.
func (m *Message) brokerDeaths() (all []brokerDeath) {
	entries, _ := m.Headers[wire.HeaderDeath].([]any)
	for _, entry := range entries {
		table, _ := entry.(map[string]any)
		reason, _ := letter.Text(table["reason"])

		e := brokerDeath{reason: Reason(clean(reason, 32))}
		e.queue, _ = letter.Text(table["queue"])
		e.at, _ = table["time"].(time.Time)
		e.exchange, _ = table["exchange"].(string)
		e.routingKeys, _ = table["routing-keys"].([]any)
		if e.queue != "" {
			all = append(all, e)
		}
	}

	return all
}

// decisiveDeath returns the entry that made the message a letter of the queue source: the newest failure, or else the
// newest entry. It returns the zero value if there is none.
func (m *Message) decisiveDeath(source string) brokerDeath {
	all := slices.DeleteFunc(m.brokerDeaths(), func(e brokerDeath) bool {
		return e.queue == source || !e.isFailure() && strings.Contains(e.queue, retryQueue)
	})
	if len(all) == 0 {
		return brokerDeath{}
	}

	isInOwnDeadLetterQueue := source == all[0].queue+".dlq"
	if i := slices.IndexFunc(all, brokerDeath.isFailure); i >= 0 && !isInOwnDeadLetterQueue {
		return all[i]
	}

	return all[0]
}

// origin finds out in which queue the message died, when and why. fallback is the queue if the message names none.
func (d *death) origin(fallback string) {
	m := d.Message
	died := m.decisiveDeath(d.Source)
	d.Reason = cmp.Or(died.reason, Unexplained)
	d.DiedAt = storable(died.at)

	if before, ok := strings.CutSuffix(d.Source, ".dlq"); ok {
		fallback = cmp.Or(fallback, before)
	}
	d.Queue = cmp.Or(m.failedQueue(died, d.Source), died.queue, fallback)

	switch {
	case m.header(wire.HeaderReason) != "":
		d.Reason, d.Error = Failed, errorText(m.header(wire.HeaderReason))
		d.DiedAt = textTime(m.header(wire.HeaderDiedAt))
	case m.header(wire.HeaderLastError) != "": // it was taken from a retry queue, or the broker gave it up
		d.Error = errorText(m.header(wire.HeaderLastError))
		if d.Reason == Unexplained {
			d.Reason = Failed
		}
	case m.header(wire.PoisonReason) != "":
		d.Reason, d.Error = Poisoned, errorText(m.header(wire.PoisonReason))
	case m.foreignError() != "":
		d.Reason, d.Error = Poisoned, errorText(m.foreignError())
	}
}

// failedQueue returns the queue whose consumer has failed, or "". If no consumer with Sekali has failed, our header only
// says where a redrive has sent the message. An application may have passed that header on to another queue since.
func (m *Message) failedQueue(died brokerDeath, source string) string {
	ours := m.header(wire.HeaderQueue)
	switch {
	case ours != "" && m.hasFailedWithSekali():
		return ours
	case died.isFailure():
		return died.queue
	case m.header(wire.PoisonTopic) != "":
		return cmp.Or(ours, m.header(wire.PoisonTopic))
	}

	return cmp.Or(m.foreignQueue(source), ours)
}

func (m *Message) hasFailedWithSekali() bool {
	return m.header(wire.HeaderReason) != "" || m.header(wire.HeaderLastError) != ""
}
