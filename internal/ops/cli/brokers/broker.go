// Package brokers opens the broker that the operator named, and explains its errors.
package brokers

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/collect"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/scheme"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// countingBroker is what the commands need of a transport.
type countingBroker interface {
	transport.Broker
	transport.Counter
}

// Broker is the broker that the operator named.
type Broker struct {
	Port   countingBroker
	Rabbit *rabbit.Connection // for RabbitMQ's own checks and messages; nil without VirtualHosts
	// Probe finds what is wrong with the server, because the port would try again and again.
	Probe func(context.Context) error

	Product, Address string
	from             string // the flag or variable
	Timeout          time.Duration
}

// URL prefers flags to variables, and then --broker to --amqp.
func URL(a *invocation.App) (url, from string) {
	if url, from = a.Either("--broker", a.Flags.Broker, "SEKALI_BROKER_URL"); a.Flags.Broker != "" || url != "" && a.Flags.AMQP == "" {
		return url, from
	}

	return a.Either("--amqp", a.Flags.AMQP, "SEKALI_AMQP_URL")
}

var ErrWhichBroker = exit.Usagef("which broker? %s", advice.SetBroker("Give --amqp URL, or set SEKALI_AMQP_URL"))

// Connect connects. The error says what is wrong with the URL or the server.
func Connect(ctx context.Context, a *invocation.App) (*Broker, error) {
	b, err := Named(a)
	if b == nil {
		return nil, cmp.Or(err, exit.Usagef("%w; for ActiveMQ, Artemis or Kafka, --broker URL. "+
			"On other brokers, only the service does this", ErrWhichBroker))
	}

	return b, b.Connect(ctx)
}

// Named does not connect yet. It returns nil if no broker is named.
func Named(a *invocation.App) (*Broker, error) {
	url, from := URL(a)
	if url == "" {
		return nil, nil
	}

	return At(a, url, from)
}

// At does not connect yet. from names the flag or variable that has the URL.
func At(a *invocation.App, url, from string) (*Broker, error) {
	a.Secrets.Add(url)
	for _, node := range hostlist.Split(url) {
		a.Secrets.Add(node)
	}

	open := func(b *Broker, url string) error { return RabbitMQ(a, b, url) }
	switch registered, err := scheme.Opener(url); {
	case a.Flags.Broker != "" && a.Flags.AMQP != "":
		return nil, exit.Usagef("--broker and --amqp: choose one")
	case registered != nil:
		open = func(b *Broker, url string) error { return registeredBroker(a, b, url, registered) }
	case scheme.IsSTOMP(url):
		open = func(b *Broker, url string) error { return activeMQ(a, b, url) }
	case errors.Is(err, scheme.ErrOtherURL):
		return nil, exit.Usagef("%s: %s", from, err)
	case !scheme.IsAMQP(url) && !strings.Contains(strings.ToLower(from), "amqp"):
		return nil, exit.Usagef("%s: give an amqp:// URL of RabbitMQ, a stomp:// URL of ActiveMQ, "+
			"or an artemis:// or kafka:// URL; for another broker give none, because its service sends the redrives", from)
	}

	b := &Broker{Product: scheme.Product(url), from: from, Timeout: a.Flags.Timeout}
	if err := open(b, url); err != nil {
		return nil, err
	}

	return b, nil
}

// Name is the virtual host, or that of ActiveMQ. It is "" without a broker.
func (b *Broker) Name() string {
	if b == nil {
		return ""
	}

	return b.Port.Name()
}

// SendsCopies reports whether this process can publish to a consumer's queue. If not, its service sends the redrives.
func (b *Broker) SendsCopies() bool { return b != nil && !port.CapabilitiesOf(b.Port).DatabaseQueues }

// Traits returns what the broker's transport can do.
func (b *Broker) Traits() traits.Set { return port.TraitsOf(b.Port) }

func (b *Broker) String() string { return b.Product + " at " + b.Address }

// Connect checks that the broker answers.
func (b *Broker) Connect(ctx context.Context) error { return b.ExplainProbe(b.Probe(ctx)) }

// Explain probes the broker after a timeout, to see whether it answers.
func (b *Broker) Explain(err error) error { return b.ExplainProbe(system.MarkSlow(err, b.Probe)) }

// ExplainProbe adds the broker's address and the likely cause to an error.
func (b *Broker) ExplainProbe(err error) error {
	if err == nil {
		return nil
	}

	return source.ExplainBroker(b.String()+" ("+b.from+")", err)
}

// AsSource describes the broker for the rules of collecting.
func (b *Broker) AsSource() collect.Source {
	return collect.Source{
		Address: b.Address, Traits: b.Traits(), Look: b.Look, Timeout: b.Timeout,
	}
}

// Look asks the broker for the depth of queues.
func (b *Broker) Look(ctx context.Context, all []collect.Depth) error {
	for i, t := range all {
		limited, cancel := context.WithTimeout(ctx, b.Timeout)
		n, err := b.Port.Count(limited, t.Queue)
		cancel()

		switch e, _ := errors.AsType[*amqp.Error](err); {
		case err == nil:
			all[i] = collect.Depth{Queue: t.Queue, Known: true, Missing: n.Missing, Ready: n.Waiting}
		case errors.Is(err, errors.ErrUnsupported):
		case e != nil && e.Code == amqp.AccessRefused: // publishing needs no permission on the queue
		default:
			return b.Explain(err)
		}
	}

	return nil
}

// LacksAMQP reports that no URL was given, and that RabbitMQ's may be the missing one.
func LacksAMQP(a *invocation.App, u queues.Unasked) bool {
	url, _ := URL(a)
	return url == "" && (u.InVirtualHosts() > 0 || len(u) == 0)
}

// WarnUnasked says what a command lacks, because brokers were not asked. amqpFix follows it for RabbitMQ.
func WarnUnasked(a *invocation.App, u queues.Unasked, lack string, amqpFix advice.Text) {
	if url, _ := URL(a); LacksAMQP(a, u) {
		a.Stderr.Linef("sekali: %s%s", lack, amqpFix)
	} else if n := u.InVirtualHosts(); n > 0 && !scheme.IsAMQP(url) {
		a.Stderr.Linef("sekali: %s for %s on RabbitMQ: run this again with --amqp in place of %s's URL",
			lack, advice.Plural(n, "queue"), scheme.Product(url))
	}
	for _, b := range u.Others() {
		a.Stderr.Linef("sekali: %s for %s", lack, b.LettersAdvice())
	}
}
