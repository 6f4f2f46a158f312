package main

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

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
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
		Args:    exactly("CONSUMER", "QUEUE"),
	}
	c.Flags().BoolVar(&leave, "leave-behind", false, "accept although messages are left for the old queue")
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx := c.Context()
		note, err := a.note()
		if err != nil {
			return err
		}
		o, before, err := a.consumer(ctx, args[0])
		if err != nil {
			return err
		}
		queue, leavesBroker, err := queues.NextQueue(ctx, o.box, before, args[1])
		if err != nil {
			return o.source.Explain(err)
		}
		if err := a.checkNextQueue(ctx, o, before, queue); err != nil {
			return err
		}
		switch {
		case before.Queue == queue && queue != args[1] && !strings.HasPrefix(args[1], "/"):
			return failf(`%s has this queue already, in its own virtual host: nothing to do. To move it to the virtual host "/", `+
				"write the queue as %s", before.Name, wire.QueueOn("/", args[1]).Hosted())
		case before.Queue == queue:
			return failf("%s has this queue already: nothing to do", before.Name)
		case leavesBroker:
			own := wire.ParseQueueID(before.Queue).Host
			a.warnTyped(advice.Textf(`%q names no broker, so it means a queue of RabbitMQ's virtual host "/". To stay on %s, `+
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
		left := queues.FindLeftovers(ctx, s, o.name, before, move)
		if err := a.checkLeftovers(left, leave); err != nil {
			return err
		}
		if err := a.ask(ctx, fmt.Sprintf("%s will take messages from queue %q instead of %q", before.Name, queue, before.Queue)); err != nil {
			return err
		}
		if a.canAsk() && !a.flags.yes {
			if err := queues.ConfirmMove(ctx, s, o.name, before, move, left); err != nil {
				return err
			}
		}

		moved, err := queues.MoveRetries(ctx, s, o.name, before, move, note) // first, so that a failed command can run again
		if err != nil {
			return err
		}
		after, err := o.changeQueue(ctx, before, queue, note)
		if err != nil && moved > 0 {
			return fmt.Errorf("%s moved to the new queue, so run this command again: %w",
				plural(moved, "message"), o.source.Explain(err))
		}
		if err != nil {
			return o.source.Explain(err)
		}

		a.out.Object(consumerOut{o.name, after}, func() {
			a.out.Linef("Accepted: %s registers with the queue %s.", report.Printable(after.Name), report.Printable(after.Queue))
			if moved > 0 {
				a.out.Linef("%s for the old queue moved to it in the database.", plural(moved, "message"))
			}
			a.out.Linef("Next: start the service with this queue. A service with the old queue is refused when it starts.")
		})
		return nil
	}
	return c
}

// changeQueue registers another queue, unless the consumer's row has changed since it was read.
func (o openInbox) changeQueue(ctx context.Context, c inbox.Consumer, queue string, n inbox.Note) (inbox.Consumer, error) {
	n.Version = inboxlink.ConsumerVersion(c)
	return o.box.Change(ctx, c.Name, inbox.Change{Queue: &queue}, n)
}

// oldBroker connects to the broker of a consumer's present queue. On RabbitMQ, it takes the given login to that queue's
// virtual host. The broker is nil if none is named, or if it cannot be asked.
func (a *app) oldBroker(ctx context.Context, o openInbox, c inbox.Consumer, next string) (*broker, queues.Move, error) {
	b, err := a.namedBroker()
	move := queues.Move{Queue: next, NoAccess: b == nil}
	if b == nil {
		return nil, move, err
	}
	topologies, err := private.Of(o.box).Topologies(ctx)
	if err != nil {
		return nil, move, o.source.Explain(err)
	}

	id := wire.ParseQueueID(c.Queue)
	inHost := b.traits().VirtualHosts && c.Queue != "" && traits.Recorded(topologies[c.Name]).VirtualHosts
	if inHost {
		move.VirtualHost = b.name()
	}
	if inHost && id.Host != move.VirtualHost {
		given, _ := a.brokerURL()
		if err := a.rabbitMQ(b, inVirtualHost(given, id.Host)); err != nil {
			return nil, move, err
		}
	}

	err = b.probe(ctx)
	if err == nil && inHost { // the user may lack the permission for this queue
		limited, cancel := context.WithTimeout(ctx, b.timeout)
		defer cancel()
		_, err = b.port.Count(limited, id.Name)
	}
	if err == nil {
		return b, move, nil
	}

	a.stderr.Linef("sekali: warning: %s", b.explainProbe(err))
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
func (a *app) systemWithBroker(ctx context.Context, b *broker) (*system.System, error) {
	l, err := a.letters(ctx)
	if err != nil && !errors.Is(err, sqldb.ErrNoLettersTable) {
		return nil, err
	}

	s := a.lettersSystem(l, b)
	for _, o := range l.inboxes {
		a.addDatabase(ctx, s, o)
	}
	if a.flags.db != "" { // a producer without an inbox
		boxes, _ := a.outboxes(ctx)
		s.Unknown = append(s.Unknown, boxes.unread...)
		if boxes.ofDB && !slices.Contains(slices.Collect(maps.Values(boxes.aliases)), boxes.all[0].name) {
			o := boxes.all[0]
			s.AddDatabase(system.Stores{Name: o.name, Outbox: o.table, Explain: o.source.Explain})
		}
	}

	return s, nil
}

func (a *app) checkLeftovers(left queues.Leftovers, leave bool) error {
	for _, text := range slices.Concat(left.Warnings, left.Stranded) {
		a.stderr.Linef("sekali: warning: %s", text)
	}
	if len(left.Stranded) > 0 && !leave {
		return failf("not accepted, because messages could stay behind: see above. If there are none, " +
			"the new queue gets them anyway, or you will deal with them later, give --leave-behind")
	}

	return nil
}
