package dead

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

// RetryQueue is part of the names of our retry queues: no letter dies in them.
const RetryQueue = ".retry."

// BrokerDeath is an entry of RabbitMQ's header x-death. The route is the one by which the message came into the queue.
type BrokerDeath struct {
	Queue       string
	Reason      Reason
	at          time.Time
	exchange    string
	routingKeys []any
}

// isFailure reports whether a consumer had the message, and failed.
func (e BrokerDeath) isFailure() bool { return e.Reason == Rejected || e.Reason == DeliveryLimit }

// BrokerDeaths returns the entries of x-death that name a queue, the newest first.
func BrokerDeaths(m *Message) (all []BrokerDeath) {
	entries, _ := m.Headers[wire.HeaderDeath].([]any)
	for _, entry := range entries {
		table, _ := entry.(map[string]any)
		reason, _ := letter.Text(table["reason"])

		e := BrokerDeath{Reason: Reason(Clean(reason, 32))}
		e.Queue, _ = letter.Text(table["queue"])
		e.at, _ = table["time"].(time.Time)
		e.exchange, _ = table["exchange"].(string)
		e.routingKeys, _ = table["routing-keys"].([]any)
		if e.Queue != "" {
			all = append(all, e)
		}
	}

	return all
}

// decisiveDeath returns the entry that made the message a letter of the queue source: the newest failure, or else the
// newest entry. It returns the zero value if there is none.
func (m *Message) decisiveDeath(source string) BrokerDeath {
	all := slices.DeleteFunc(BrokerDeaths(m), func(e BrokerDeath) bool {
		return e.Queue == source || !e.isFailure() && strings.Contains(e.Queue, RetryQueue)
	})
	if len(all) == 0 {
		return BrokerDeath{}
	}

	isInOwnDeadLetterQueue := source == all[0].Queue+".dlq"
	if i := slices.IndexFunc(all, BrokerDeath.isFailure); i >= 0 && !isInOwnDeadLetterQueue {
		return all[i]
	}

	return all[0]
}

// origin finds out in which queue the message died, when and why. fallback is the queue if the message names none.
func (d *Death) origin(fallback string) {
	m := d.Message
	died := m.decisiveDeath(d.Source)
	d.Reason = cmp.Or(died.Reason, Unexplained)
	d.DiedAt = storable(died.at)

	if before, ok := strings.CutSuffix(d.Source, ".dlq"); ok {
		fallback = cmp.Or(fallback, before)
	}
	d.Queue = cmp.Or(m.failedQueue(died, d.Source), died.Queue, fallback)

	switch {
	case Header(m, wire.HeaderReason) != "":
		d.Reason, d.Error = Failed, ErrorText(Header(m, wire.HeaderReason))
		d.DiedAt = textTime(Header(m, wire.HeaderDiedAt))
	case Header(m, wire.HeaderLastError) != "": // it was taken from a retry queue, or the broker gave it up
		d.Error = ErrorText(Header(m, wire.HeaderLastError))
		if d.Reason == Unexplained {
			d.Reason = Failed
		}
	case Header(m, wire.PoisonReason) != "":
		d.Reason, d.Error = Poisoned, ErrorText(Header(m, wire.PoisonReason))
	case m.foreignError() != "":
		d.Reason, d.Error = Poisoned, ErrorText(m.foreignError())
	}
}

// failedQueue returns the queue whose consumer has failed, or "". If no consumer with Sekali has failed, our header only
// says where a redrive has sent the message. An application may have passed that header on to another queue since.
func (m *Message) failedQueue(died BrokerDeath, source string) string {
	ours := Header(m, wire.HeaderQueue)
	switch {
	case ours != "" && m.hasFailedWithSekali():
		return ours
	case died.isFailure():
		return died.Queue
	case Header(m, wire.PoisonTopic) != "":
		return cmp.Or(ours, Header(m, wire.PoisonTopic))
	}

	return cmp.Or(m.foreignQueue(source), ours)
}

func (m *Message) hasFailedWithSekali() bool {
	return Header(m, wire.HeaderReason) != "" || Header(m, wire.HeaderLastError) != ""
}
