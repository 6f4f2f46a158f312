package letters

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/operate/queues"
	"github.com/sekali-mq/sekali/internal/operate/system"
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
	statuses, err := s.Letters.Queues(ctx, nil)
	if err != nil {
		return "", err
	}

	if len(kinds) == 0 && own == "" { // there is nothing to send, and no URL to ask for
		for _, q := range queues.Named(s, statuses) {
			var host string
			if queues.TraitsOf(q.Status).VirtualHosts {
				host, q.Name = wire.SplitQueueName(q.Queue)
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

	services := make(map[string][]string) // their queues
	add := func(sender, queue string) { services[sender] = append(services[sender], "--queue "+shell.Word(queue)) }
	var unregistered error
	for _, k := range kinds {
		if c, ok := stored[k.Queue]; ok && !ServiceSends(k.Broker) {
			broker = c.host
			add(fmt.Sprintf("service %q on RabbitMQ, in virtual host %q", c.service, c.host), k.Queue)
			continue
		}

		name := k.Queue
		if k.Broker != "" {
			name = wire.QueueName(k.Broker, k.Queue)
		}
		at := slices.IndexFunc(statuses, func(q dlq.Status) bool { return q.Queue == name })

		switch broker = k.Broker; {
		case !ServiceSends(broker) && own == "" && at >= 0 && statuses[at].BrokerName == port.Unnamed:
			broker = port.Unnamed
		case !ServiceSends(broker) && len(stored) > 0:
			add("sent with the URL of RabbitMQ", k.Queue)
			continue
		case !ServiceSends(broker), broker == own:
			return "", nil
		case at < 0:
			unregistered = notSentf("only its service can send to queue %q of broker %q, and no given inbox has its "+
				"consumer: give that to %s with --inbox, or choose other letters", k.Queue, broker, advice.DLQRedrive)
			continue
		}

		c, _, err := s.Letters.Inbox(statuses[at].Inbox).Consumer(ctx, statuses[at].Consumer)
		if err != nil {
			return "", err
		}
		add(fmt.Sprintf("service %q on broker %q", c.Service, broker), k.Queue)
	}

	if len(services) > 1 {
		return "", severalServices(services)
	}

	return broker, unregistered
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

func severalServices(services map[string][]string) error {
	var choices []string
	for _, service := range slices.Sorted(maps.Keys(services)) {
		flags := slices.Compact(slices.Sorted(slices.Values(services[service])))
		choices = append(choices, strings.Join(flags, " or ")+" ("+service+")")
	}

	return notSentf("each service sends its own letters, so redrive them separately, by --kind or by %s",
		strings.Join(choices, "; "))
}
