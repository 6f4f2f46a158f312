package queues

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// Undelivered says what to do about messages that a dead letter queue counts, but does not deliver.
const Undelivered = "another collector holds them, or they cannot be read whole, which the log says; " +
	"look at them with the broker's own tools"

// Uncollectable says which of a queue's uncollected letters a collector may leave behind, or is empty. ActiveMQ counts
// them with the others.
func Uncollectable(s dlq.Status) string {
	if s.Uncollected() == 0 || !TraitsOf(s).OpaqueMessages {
		return ""
	}

	return "An ObjectMessage, StreamMessage or BlobMessage among them cannot be collected, because STOMP does not " +
		"carry it: take it out with a JMS client."
}

// Unasked are queues of which no broker has said what they hold.
type Unasked []Queue

// InVirtualHosts counts the queues that an AMQP URL could reach.
func (u Unasked) InVirtualHosts() (n int) {
	for _, q := range u {
		if TraitsOf(q.Status).VirtualHosts {
			n++
		}
	}

	return n
}

// WithLetterQueues leaves out the queues of Watermill applications, whose dead letters go straight to the database.
func (u Unasked) WithLetterQueues() Unasked {
	return slices.DeleteFunc(slices.Clone(u), func(q Queue) bool { return TraitsOf(q.Status).OpaquePubSubs })
}

// UnaskedBroker is a broker without virtual hosts.
type UnaskedBroker struct {
	Name   string
	Queues int
	// Why it cannot count. Empty if it was not asked.
	Why string

	scheme string // of its URL, if the CLI can ask it
	opaque bool   // see traits.Set.OpaquePubSubs
}

// Opaque reports that only a Watermill application can reach the broker.
func (b UnaskedBroker) Opaque() bool { return b.opaque }

// Others returns the brokers of the rest.
func (u Unasked) Others() (all []UnaskedBroker) {
	for _, q := range u {
		if TraitsOf(q.Status).VirtualHosts {
			continue
		}

		i := slices.IndexFunc(all, func(b UnaskedBroker) bool { return b.Name == q.BrokerName })
		if i < 0 {
			i = len(all)
			all = append(all, UnaskedBroker{Name: q.BrokerName, Why: q.Uncounted, opaque: TraitsOf(q.Status).OpaquePubSubs})
		}
		all[i].scheme = cmp.Or(all[i].scheme, TraitsOf(q.Status).Scheme)
		all[i].Queues++
	}

	return all
}

// LettersAdvice is Advice for a command that lacks only the uncollected dead letters.
func (b UnaskedBroker) LettersAdvice() advice.Text {
	b.opaque = false // no letter is in the application's own broker
	return b.Advice()
}

// Advice says what a user of the CLI can do.
func (b UnaskedBroker) Advice() advice.Text {
	what := fmt.Sprintf("%s of %s", advice.Plural(b.Queues, "queue"), port.Label(b.Name))
	setURL := advice.SetBroker("set SEKALI_BROKER_URL")
	_, path, named := strings.Cut(b.Name, ":")
	switch scheme := b.scheme; {
	case b.opaque:
		return advice.Textf("%s: Sekali cannot see this broker's backlog, so watch it with the broker's own tools", what)
	case b.Why != "":
		return advice.Textf("%s: %s", what, advice.Read(b.Why))
	case scheme != "" && named:
		return advice.Textf("%s: %s to its %s:// URL, with the path /%s", what, setURL, scheme, path)
	case scheme != "":
		return advice.Textf("%s: %s to its %s:// URL", what, setURL, scheme)
	}

	return advice.Textf("%s, which the CLI cannot ask; a running service collects their dead letters", what)
}
