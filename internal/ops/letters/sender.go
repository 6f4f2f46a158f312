package letters

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// ErrNotSent begins the refusal of a redrive.
var ErrNotSent = errors.New("nothing was sent")

// NotSentError is ErrNotSent with its reason.
type NotSentError struct{ Why error }

func (e NotSentError) Error() string   { return ErrNotSent.Error() + ": " + e.Why.Error() }
func (e NotSentError) Unwrap() []error { return []error{ErrNotSent, e.Why} }

func notSentf(format string, args ...any) error { return NotSentError{advice.Errorf(format, args...)} }

// ServiceSends reports whether services send the redrives on a broker. Letters and runs store only its name.
func ServiceSends(broker string) bool { return !traits.Presume(broker).VirtualHosts }

// HandOver returns the broker or virtual host whose service must send the letters that f chooses. It returns "" if this
// process needs a connection of its own. own names the virtual host or broker that it can connect to, if any.
func HandOver(ctx context.Context, s *system.System, f dlq.Filter, own string) (broker string, err error) {
	kinds, err := chosenKinds(ctx, s, f)
	if err != nil {
		return "", err
	}
	statuses, err := private.Of(s.Letters).Queues(ctx, nil)
	if err != nil {
		return "", err
	}

	if len(kinds) == 0 && own == "" { // there is nothing to send, and no URL to ask for
		for _, q := range queues.Named(s, statuses) {
			var host string
			if queues.TraitsOf(q.Status).VirtualHosts {
				host = q.ID().Host
			}
			if !queues.TraitsOf(q.Status).CopiesPassRabbitMQ() && q.Matches(f) {
				return cmp.Or(q.BrokerName, host), nil
			}
		}
	}

	stored, err := storingOfLetters(ctx, s, statuses, kinds, f, own)
	if err != nil {
		return "", err
	}

	if !slices.ContainsFunc(kinds, func(k dlq.Kind) bool { return serviceOf(k, statuses, stored, own) != "" }) {
		return "", nil
	}
	if slices.ContainsFunc(kinds, func(k dlq.Kind) bool { return k.Queue != kinds[0].Queue }) {
		// An instance may serve only one of them. InRuns divides the letters.
		return "", notSentf("a service sends the letters of each queue in a run of its own: choose one queue")
	}

	var brokers []string // they can have queues of one name
	for _, k := range kinds {
		brokers = append(brokers, serviceOf(k, statuses, stored, own))
	}
	brokers = slices.Compact(slices.Sorted(slices.Values(brokers)))

	first := kinds[0]
	switch {
	case brokers[0] == "": // the Preflight warns of the others
		return "", nil
	case len(brokers) > 1:
		return "", notSentf("the brokers %q each have a queue %q: redrive their letters separately, by --kind",
			brokers, first.Queue)
	case ServiceSends(first.Broker) && statusOf(first, statuses) == nil:
		return first.Broker, notSentf("only its service can send to queue %q of %s, and no given inbox has its "+
			"consumer: give that to %s with --inbox, or choose other letters",
			first.Queue, port.Label(first.Broker), advice.DLQRedrive)
	}

	return brokers[0], nil
}

// serviceOf returns the broker or virtual host whose service sends the letters of a kind, or "" if this process does.
func serviceOf(k dlq.Kind, statuses []dlq.Status, stored map[string]storing, own string) string {
	if ServiceSends(k.Broker) {
		if k.Broker == own {
			return ""
		}
		return k.Broker
	}
	if c, ok := stored[k.Queue]; ok {
		return c.queue.Host
	}
	if status := statusOf(k, statuses); own == "" && status != nil && status.BrokerName == port.Unnamed {
		return port.Unnamed
	}

	return ""
}

// statusOf returns the status of the consumer of a kind on another broker than RabbitMQ, or nil.
func statusOf(k dlq.Kind, statuses []dlq.Status) *dlq.Status {
	name := k.Queue
	if k.Broker != "" {
		name = wire.QueueName(k.Broker, k.Queue)
	}
	at := slices.IndexFunc(statuses, func(q dlq.Status) bool { return q.Queue == name })
	if at < 0 {
		return nil
	}

	return &statuses[at]
}

// reserving widens a filter to the letters whose queues a run would reserve.
func reserving(f dlq.Filter) dlq.Filter {
	f.Headers, f.Verdicts, f.Limit = nil, nil, 0
	if len(f.States) == 0 {
		f.States = []dlq.State{dlq.Waiting, dlq.Sending}
	}

	return f
}

// chosenKinds returns the kinds of those letters.
func chosenKinds(ctx context.Context, s *system.System, f dlq.Filter) ([]dlq.Kind, error) {
	kinds, err := s.Letters.Kinds(ctx, reserving(f))

	return slices.DeleteFunc(kinds, func(k dlq.Kind) bool { return k.Queue == "" }), err
}
