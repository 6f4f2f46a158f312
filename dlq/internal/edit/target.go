package edit

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// editTarget resolves Edit.Queue.
type editTarget struct {
	queue         string
	consumers     []dead.Registered
	inVirtualHost map[string]bool  // by the name of a queue in the registry
	formerReader  *dead.Registered // the consumer of the letter that is being edited, if it has left the letter's queue
}

func (l *Editor) editTarget(ctx context.Context, queue string, all []dead.Registered) (editTarget, error) {
	t := editTarget{queue: queue, consumers: all, inVirtualHost: make(map[string]bool)}
	if queue == "" {
		return t, nil
	}

	for name, box := range l.Inboxes {
		topologies, err := private.Of(box).Topologies(ctx)
		if err != nil {
			return t, fmt.Errorf("inbox %q: %w", name, err)
		}
		for _, c := range all {
			if c.InboxName == name {
				t.inVirtualHost[c.Queue] = traits.Recorded(topologies[c.Name]).VirtualHosts
			}
		}
	}

	return t, nil
}

// of returns the virtual host and the queue that a letter gets. It leaves its host only if the target names another.
func (t editTarget) of(l *dead.Letter) (host, queue string, err error) {
	if t.queue == "" {
		return l.VirtualHost, l.Queue, nil
	}
	if _, known := t.inVirtualHost[wire.QueueName(l.VirtualHost, t.queue)]; known {
		return l.VirtualHost, t.queue, nil
	}

	id := wire.ParseQueueID(t.queue)
	if id.Name == t.queue {
		return l.VirtualHost, id.Name, t.checkSameHost(l)
	}

	switch inVirtualHost, known := t.inVirtualHost[id.String()]; {
	case id.Host == l.VirtualHost, dead.StoredOf(l).AMQP && inVirtualHost:
		return id.Host, id.Name, nil
	case known:
		return "", "", errOtherBroker(t.queue)
	}

	return l.VirtualHost, t.queue, nil // a name that only looks as if it had a host
}

// isOfSameConsumer reports whether the new queue of a letter is read by the consumer that the letter names, and by whose
// claims it was judged so far. That consumer may have been renamed since.
func (t editTarget) isOfSameConsumer(moved *dead.Letter) bool {
	var named []dead.Registered
	for _, c := range t.consumers {
		if slices.Contains(dead.Names(c.Consumer), moved.Consumer) {
			named = append(named, c)
		}
	}

	return len(named) == 1 && named[0].Queue == dead.QueueAmong(moved, named)
}

// checkSameHost refuses a bare name that the letter's consumer reads somewhere else.
func (t editTarget) checkSameHost(l *dead.Letter) error {
	for _, c := range t.consumers {
		queue := wire.ParseQueueID(c.Queue)
		switch {
		case l.VirtualHost == "", queue.Name != t.queue, c.Name != l.Consumer && !slices.Contains(c.FormerNames, l.Consumer):
		case !dead.StoredOf(l).AMQP || !t.inVirtualHost[c.Queue]:
			return errOtherBroker(c.Queue)
		default:
			return fmt.Errorf("it is of virtual host %q, and consumer %q reads %q in %q: to move it there, name the queue as %q",
				l.VirtualHost, c.Name, queue.Name, queue.Host, queue.Hosted())
		}
	}

	return nil
}

func errOtherBroker(queue string) error {
	return fmt.Errorf("queue %q is on another broker, and a letter can only go back to its own: "+
		"publish its message there yourself, then discard the letter", queue)
}
