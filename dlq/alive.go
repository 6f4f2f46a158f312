package dlq

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// errAlive means that a message stays in its queue, because a consumer may still want it.
var errAlive = errors.New("the message shows no sign of death")

// deadLetterName matches the usual names of dead letter queues.
var deadLetterName = regexp.MustCompile(
	`(?i)(^|[^a-z])((dlq|dead.?letters?)([^a-z]|$)|(dead|dlx|dlt|poison|unstorable)$)`)

// failureHeaders are set on a message that was given up: by us, Watermill, Spring, MassTransit, NServiceBus and
// Rebus.
var failureHeaders = []string{
	wire.HeaderReason, wire.PoisonReason, "x-exception-message", "MT-Reason", "NServiceBus.FailedQ", "rbs2-source-queue",
}

// evident reports whether the message, the name of its queue or the configured origin says that it is dead.
func (d *death) evident(origin string) bool {
	switch {
	case deadLetterName.MatchString(d.Source), origin != "" && origin != d.Source:
		return true
	case d.cameHome():
		return false
	}

	return d.Reason != Unexplained ||
		slices.ContainsFunc(failureHeaders, func(name string) bool { return d.Message.header(name) != "" })
}

// cameHome reports whether the message is back in a queue where it failed: it is being retried.
func (d *death) cameHome() bool {
	if d.Source == "" {
		return false
	}

	return d.Queue == d.Source || slices.ContainsFunc(d.Message.brokerDeaths(), func(e brokerDeath) bool {
		return e.queue == d.Source && e.reason != Expired
	})
}

// confirmOnce returns a CollectorConfig.Confirm that asks, or warns, once for each queue.
func (l *Letters) confirmOnce(confirm func(queue string) bool) func(queue string) bool {
	if confirm == nil {
		confirm = func(queue string) bool {
			l.config.Logger.Warn("a message shows no sign of death: check that the collector is not on a work queue, "+
				"then set CollectorConfig.Queue or Confirm", "queue", queue)
			return true
		}
	}

	var mu sync.Mutex
	answers := make(map[string]bool)

	return func(queue string) bool {
		mu.Lock()
		defer mu.Unlock()
		if _, ok := answers[queue]; !ok {
			answers[queue] = confirm(queue)
		}
		return answers[queue]
	}
}

// refuseWorkQueue returns an error if the message was taken from the queue of a registered consumer.
func (d *death) refuseWorkQueue(all []registered) error {
	source := Letter{Queue: d.Source, VirtualHost: d.VirtualHost, amqp: d.amqp}
	for _, c := range all {
		if d.Source != "" && c.Queue == source.registeredQueue() {
			return fmt.Errorf("%q is the work queue of consumer %q: collect from its dead letter queue", d.Source, c.Name)
		}
	}

	return nil
}

// live reports whether the messages in a queue are still on their way to the consumers of this run.
func (r *runner) live(queue string) bool {
	return strings.Contains(queue, retryQueue) || slices.Contains(r.run.Queues, queue)
}
