package inbox

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func (a *app) inboxQueue() *cobra.Command {
	var leave bool
	c := &cobra.Command{
		Use:   "accept-queue CONSUMER QUEUE --why TEXT",
		Short: "Let a consumer register with another queue",
		Long: `A service refuses to start if its consumer was registered for another queue, because
two queues with one consumer name would skip each other's messages. Accept the queue
if it replaces the old one, or if that moved to another name or virtual host.

On RabbitMQ, a bare QUEUE is in the consumer's present virtual host. For another one, write
/HOST/QUEUE, and /%2F/QUEUE for the host "/". On other brokers, always write /BROKER/QUEUE.
The error of the service shows the right form. After such an error, it accepts only the queue
that the service has asked for. Otherwise it refuses a queue that the given RabbitMQ lacks.

It refuses to leave messages behind: timers and other unsent ones to the old topic in
the given outboxes, and those in the old queue and its retry queues unless the old
version still runs. So give the producers' databases, and the URL of the old broker.
After a move to another virtual host, it counts in the old one with the login of the
given URL. It only warns if that is denied, or if there is no URL.
Retries that wait in the database move to the new queue. A new queue of the same Kafka
topic gets the positions of the old one.

If both queues stay in use, give each a consumer of its own instead. It never
changes claims, and moves no messages on the broker.`,
		Example: `  sekali inbox accept-queue orders.stock orders.stock.v2 --why "now a quorum queue"`,
		Args:    usage.Exactly("CONSUMER", "QUEUE"),
	}
	c.Flags().BoolVar(&leave, "leave-behind", false, "accept although messages are left for the old queue")
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx := c.Context()
		note, err := a.Note()
		if err != nil {
			return err
		}
		o, before, err := databases.Consumer(ctx, a.App, args[0])
		if err != nil {
			return err
		}
		queue, leavesBroker, err := queues.NextQueue(ctx, o.Box, before, args[1])
		if err != nil {
			return o.Source.Explain(err)
		}
		if err := a.checkNextQueue(ctx, o, before, queue); err != nil {
			return err
		}
		switch {
		case before.Queue == queue && queue != args[1] && !strings.HasPrefix(args[1], "/"):
			return exit.Failf(`%s has this queue already, in its own virtual host: nothing to do. To move it to the virtual host "/", `+
				"write the queue as %s", before.Name, wire.QueueOn("/", args[1]).Hosted())
		case before.Queue == queue:
			return exit.Failf("%s has this queue already: nothing to do", before.Name)
		case leavesBroker:
			own := wire.ParseQueueID(before.Queue).Host
			a.WarnTyped(advice.Textf(`%q names no broker, so it means a queue of RabbitMQ's virtual host "/". To stay on %s, `+
				"write it as %s", queue, own, wire.QueueName(own, queue)))
		}

		b, move, err := a.oldBroker(ctx, o, before, queue)
		if err != nil {
			return err
		}
		s, err := a.systemWithBroker(ctx, b)
		if err != nil {
			return err
		}
		left := queues.FindLeftovers(ctx, s, o.Name, before, move)
		if err := a.checkLeftovers(left, leave); err != nil {
			return err
		}
		if err := a.Ask(ctx, fmt.Sprintf("%s will take messages from queue %q instead of %q", before.Name, queue, before.Queue)); err != nil {
			return err
		}
		if a.CanAsk() && !a.Flags.Yes {
			if err := queues.ConfirmMove(ctx, s, o.Name, before, move, left); err != nil {
				return err
			}
		}

		moved, err := queues.MoveRetries(ctx, s, o.Name, before, move, note) // first, so that a failed command can run again
		if err != nil {
			return err
		}
		after, err := changeQueue(ctx, o, before, queue, note)
		if err != nil && moved > 0 {
			return fmt.Errorf("%s moved to the new queue, so run this command again: %w",
				advice.Plural(moved, "message"), o.Source.Explain(err))
		}
		if err != nil {
			return o.Source.Explain(err)
		}

		a.Out.Object(ConsumerOut{o.Name, after}, func() {
			a.Out.Linef("Accepted: %s registers with the queue %s.", report.Printable(after.Name), report.Printable(after.Queue))
			if moved > 0 {
				a.Out.Linef("%s for the old queue moved to it in the database.", advice.Plural(moved, "message"))
			}
			a.Out.Linef("Next: start the service with this queue. A service with the old queue is refused when it starts.")
		})
		return nil
	}
	return c
}

// changeQueue registers another queue, unless the consumer's row has changed since it was read.
func changeQueue(ctx context.Context, o databases.Inbox, c inbox.Consumer, queue string, n inbox.Note) (inbox.Consumer, error) {
	n.Version = inboxlink.ConsumerVersion(c)
	return o.Box.Change(ctx, c.Name, inbox.Change{Queue: &queue}, n)
}

// oldBroker connects to the broker of a consumer's present queue. On RabbitMQ, it takes the given login to that queue's
// virtual host. The broker is nil if none is named, or if it cannot be asked.
func (a *app) oldBroker(ctx context.Context, o databases.Inbox, c inbox.Consumer, next string) (*brokers.Broker, queues.Move, error) {
	b, err := brokers.Named(a.App)
	move := queues.Move{Queue: next, NoAccess: b == nil}
	if b == nil {
		return nil, move, err
	}
	topologies, err := private.Of(o.Box).Topologies(ctx)
	if err != nil {
		return nil, move, o.Source.Explain(err)
	}

	id := wire.ParseQueueID(c.Queue)
	inHost := b.Traits().VirtualHosts && c.Queue != "" && traits.Recorded(topologies[c.Name]).VirtualHosts
	if inHost {
		move.VirtualHost = b.Name()
	}
	if inHost && id.Host != move.VirtualHost {
		given, _ := brokers.URL(a.App)
		if err := brokers.RabbitMQ(a.App, b, inVirtualHost(given, id.Host)); err != nil {
			return nil, move, err
		}
	}

	err = b.Probe(ctx)
	if err == nil && inHost { // the user may lack the permission for this queue
		limited, cancel := context.WithTimeout(ctx, b.Timeout)
		defer cancel()
		_, err = b.Port.Count(limited, id.Name)
	}
	if err == nil {
		return b, move, nil
	}

	a.Stderr.Linef("sekali: warning: %s", b.ExplainProbe(err))
	if refusal, ok := errors.AsType[*amqp.Error](err); ok {
		move.NoAccess = refusal.Code == amqp.AccessRefused || refusal.Code == amqp.NotAllowed
	}

	return nil, move, nil
}

// inVirtualHost replaces the virtual host of each node in a URL of RabbitMQ.
func inVirtualHost(list, host string) string {
	nodes := hostlist.Split(list)
	for i, node := range nodes {
		if u, err := url.Parse(node); err == nil {
			u.Path = "/" + host
			u.RawPath = "/" + url.PathEscape(host)
			nodes[i] = u.String()
		}
	}

	return strings.Join(nodes, ",")
}

// systemWithBroker needs no table of dead letters. b may be nil.
func (a *app) systemWithBroker(ctx context.Context, b *brokers.Broker) (*system.System, error) {
	l, err := databases.OpenLetters(ctx, a.App)
	if err != nil && !errors.Is(err, sqldb.ErrNoLettersTable) {
		return nil, err
	}

	s := systems.ForLetters(a.App, l, b)
	for _, o := range l.Inboxes {
		systems.AddDatabase(ctx, a.App, s, o)
	}
	if a.Flags.DB != "" { // a producer without an inbox
		boxes, _ := databases.Outboxes(ctx, a.App)
		s.Unknown = append(s.Unknown, boxes.Unread...)
		if boxes.OfDB && !slices.Contains(slices.Collect(maps.Values(boxes.Aliases)), boxes.All[0].Name) {
			o := boxes.All[0]
			s.AddDatabase(system.Stores{Name: o.Name, Outbox: o.Table, Explain: o.Source.Explain})
		}
	}

	return s, nil
}

func (a *app) checkLeftovers(left queues.Leftovers, leave bool) error {
	for _, text := range slices.Concat(left.Warnings, left.Stranded) {
		a.Stderr.Linef("sekali: warning: %s", text)
	}
	if len(left.Stranded) > 0 && !leave {
		return exit.Failf("not accepted, because messages could stay behind: see above. If there are none, " +
			"the new queue gets them anyway, or you will deal with them later, give --leave-behind")
	}

	return nil
}

// checkNextQueue refuses a mistyped queue, with which neither the old nor the new version could start. The refused start
// of the new version shows the right name on every broker. Without such a start, only RabbitMQ can tell, because other
// brokers create their queues later.
func (a *app) checkNextQueue(ctx context.Context, o databases.Inbox, c inbox.Consumer, queue string) error {
	const remedy = "Start one instance of the new version, and run the command that it prints"
	if queue == c.Queue {
		return nil
	}

	asked := names.AskedQueues(ctx, o.Box, c)
	if slices.Contains(asked, queue) {
		return nil
	}
	if len(asked) > 0 {
		return exit.Failf("service %q has not asked for queue %q. %s. Its last start asked for: %s",
			c.Service, queue, remedy, input.Choices(queue, asked))
	}

	b, err := brokers.Named(a.App)
	if b == nil {
		return err
	}
	if lacks(ctx, b, queue) {
		return exit.Failf("%s has no queue %q; the present one is %q. %s", b, queue, c.Queue, remedy)
	}

	return nil
}

// lacks reports whether this is the virtual host of a queue in the registry's form, and says that it has no such queue.
func lacks(ctx context.Context, b *brokers.Broker, registered string) bool {
	queue := wire.ParseQueueID(registered)
	if !b.Traits().VirtualHosts || queue.Host != b.Name() || b.Probe(ctx) != nil {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, b.Timeout)
	defer cancel()
	count, err := b.Port.Count(ctx, queue.Name)

	return err == nil && count.Missing
}
