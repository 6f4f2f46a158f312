package letters

// On RabbitMQ, an operator's process publishes the redrives itself, unless the consumer keeps its retries in the table.
// A service writes them there: its user may lack the permission to publish, and a copy that is still in the
// broker would let its held lane go on too early.

import (
	"cmp"
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// storing is a consumer on RabbitMQ whose service sends its redrives.
type storing struct {
	queue   wire.QueueID
	service string
}

// findStoring returns those among the consumers of some queues, which have their names on the broker.
func findStoring(ctx context.Context, s *system.System, statuses []dlq.Status, names []string) (all []storing, err error) {
	readings := make(map[string]queues.Readings) // by inbox
	for _, status := range statuses {
		queue := wire.ParseQueueID(status.Queue)
		if !queues.TraitsOf(status).VirtualHosts || !slices.Contains(names, queue.Name) {
			continue
		}

		box := private.Of(s.Letters).Inbox(status.Inbox)
		c, _, err := box.Consumer(ctx, status.Consumer)
		if err != nil {
			return nil, err
		}
		if _, known := readings[status.Inbox]; !known {
			readings[status.Inbox] = queues.NewReadings(box)
		}
		reading, err := readings[status.Inbox].Of(ctx, status, c.Service)
		if err != nil {
			return nil, err
		}
		if reading.StoredRetries {
			all = append(all, storing{queue, c.Service})
		}
	}

	return all, nil
}

// storingOfLetters returns the storing consumers that have letters of f, by queue. Virtual hosts can have queues of one
// name. If own has chosen letters, a run sends only those.
func storingOfLetters(
	ctx context.Context, s *system.System, statuses []dlq.Status, kinds []dlq.Kind, f dlq.Filter, own string,
) (map[string]storing, error) {
	var names []string
	for _, k := range kinds {
		if !ServiceSends(k.Broker) {
			names = append(names, k.Queue)
		}
	}
	candidates, err := findStoring(ctx, s, statuses, names)
	if err != nil || len(candidates) == 0 {
		return nil, err
	}

	if f.VirtualHost == "" && own != "" {
		inOwn := f
		inOwn.VirtualHost = own
		found, err := hasLetters(ctx, s, inOwn)
		if err != nil {
			return nil, err
		}
		if found {
			f = inOwn
		}
	}

	byQueue := make(map[string]storing)
	for _, c := range candidates {
		if f.VirtualHost != "" && f.VirtualHost != c.queue.Host {
			continue
		}

		its := f
		its.Queue = c.queue.Name
		its.VirtualHost = c.queue.Host
		found, err := hasLetters(ctx, s, its)
		if err != nil {
			return nil, err
		}
		if found {
			byQueue[c.queue.Name] = c
		}
	}

	return byQueue, nil
}

func hasLetters(ctx context.Context, s *system.System, f dlq.Filter) (bool, error) {
	f = reserving(f)
	f.Limit = 1
	for _, err := range s.Letters.Each(ctx, f, dlq.OldestFirst) {
		return err == nil, err
	}

	return false, nil
}

// HandOverRun is HandOver for a run that continues. On RabbitMQ it decides anew, because an upgrade or a rollback may
// have moved the retries since the run began.
func HandOverRun(ctx context.Context, s *system.System, run dlq.Run, own string) (broker string, err error) {
	if ServiceSends(run.Broker) {
		isVirtualHost, err := IsVirtualHost(ctx, s, dlq.Filter{VirtualHost: run.Broker, Queue: cmp.Or(run.Queues...)})
		if err != nil || !isVirtualHost && run.Broker == own {
			return "", err
		}
		if !isVirtualHost {
			return run.Broker, nil
		}
	}

	// A run that an operator's process has begun does not say where. Resume refuses a wrong virtual host.
	inOtherHost := func(c storing) bool { return c.queue.Host != cmp.Or(run.Broker, own, c.queue.Host) }
	statuses, err := private.Of(s.Letters).Queues(ctx, nil)
	if err != nil {
		return "", err
	}
	all, err := findStoring(ctx, s, statuses, run.Queues)
	all = slices.DeleteFunc(all, inOtherHost)
	if err != nil || len(all) == 0 {
		return "", err
	}

	for _, queue := range run.Queues {
		if !slices.Contains(all, storing{wire.QueueOn(all[0].queue.Host, queue), all[0].service}) {
			return "", nil
		}
	}

	return all[0].queue.Host, nil
}

// IsVirtualHost reports whether f.VirtualHost is known to be one of RabbitMQ, and not the name of another broker. Only the
// letters of f can tell, because a consumer without a recorded topology counts as one on RabbitMQ.
func IsVirtualHost(ctx context.Context, s *system.System, f dlq.Filter) (bool, error) {
	if f.VirtualHost == port.Unnamed {
		return false, nil
	}
	kinds, err := chosenKinds(ctx, s, f)

	return len(kinds) > 0 && !slices.ContainsFunc(kinds, func(k dlq.Kind) bool { return ServiceSends(k.Broker) }), err
}
