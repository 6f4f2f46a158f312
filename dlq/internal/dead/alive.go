package dead

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// LetterQueueName matches the usual names of dead letter queues.
var LetterQueueName = regexp.MustCompile(
	`(?i)(^|[^a-z])((dlq|dead.?letters?)([^a-z]|$)|(dead|dlx|dlt|poison|unstorable)$)`)

// failureHeaders are set on a message that was given up: by us, Watermill, Spring, MassTransit, NServiceBus and
// Rebus.
var failureHeaders = []string{
	wire.HeaderReason, wire.PoisonReason, "x-exception-message", "MT-Reason", "NServiceBus.FailedQ", "rbs2-source-queue",
}

// Evident reports whether the message, the name of its queue or the configured origin says that it is dead.
func (d *Death) Evident(origin string) bool {
	switch {
	case LetterQueueName.MatchString(d.Source), origin != "" && origin != d.Source:
		return true
	case d.cameHome():
		return false
	}

	return d.Reason != Unexplained ||
		slices.ContainsFunc(failureHeaders, func(name string) bool { return Header(d.Message, name) != "" })
}

// cameHome reports whether the message is back in a queue where it failed: it is being retried.
func (d *Death) cameHome() bool {
	if d.Source == "" {
		return false
	}

	return d.Queue == d.Source || slices.ContainsFunc(BrokerDeaths(d.Message), func(e BrokerDeath) bool {
		return e.Queue == d.Source && e.Reason != Expired
	})
}

// RefuseWorkQueue returns an error if the message was taken from the queue of a registered consumer.
func (d *Death) RefuseWorkQueue(all []Registered) error {
	source := Letter{Queue: d.Source, VirtualHost: d.VirtualHost, stored: Stored{AMQP: d.stored.AMQP}}
	for _, c := range all {
		if d.Source != "" && c.Queue == RegisteredQueue(&source) {
			return fmt.Errorf("%q is the work queue of consumer %q: collect from its dead letter queue", d.Source, c.Name)
		}
	}

	return nil
}
