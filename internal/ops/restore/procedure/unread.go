package procedure

import (
	"context"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

// listUnread is the step unread. A backup does not know a consumer that was added or moved in the lost period, so that
// consumer has got no replay. Its only trace is a topic with kept messages that no known consumer reads. Such topics are
// a problem until the operator gives --skip unread. The step writes nothing.
func listUnread(ctx context.Context, s step, in incident) (findings, error) {
	if len(in.restored.withConsumers()) == 0 || in.config.skips(stepUnread) {
		return findings{}, nil
	}

	scope, err := in.readSystem(ctx)
	if err != nil {
		return findings{}, err
	}
	topics, err := scope.TopicsUntil(ctx, in.restored.lastRestore())
	if err != nil {
		return findings{}, err
	}

	return s.report(decideUnread(in, topics, scope.Comparisons)), nil
}

// decideUnread names the topics that no consumer reads or has moved from. If only one restored database has consumers,
// the topics that it publishes itself are taken to be for other services.
func decideUnread(in incident, topics []reconcile.KeptTopic, consumers []*reconcile.Comparison) findings {
	restored := in.restored.withConsumers()

	var unread []string
	for _, t := range topics {
		reads := func(c *reconcile.Comparison) bool { return c.Reads(t.SentTopic) || c.MovedFrom(t.SentTopic) }
		own := len(restored) == 1 && restored[0].Name == t.Producer
		if !own && !slices.ContainsFunc(consumers, reads) {
			unread = append(unread, t.String())
		}
	}

	var found findings
	if len(unread) > 0 {
		send := advice.Replay.With("CONSUMER").Flag("--topic", "TOPIC").Flag("--from", "PRODUCER").Why()
		found.acceptWith("--skip", stepUnread)
		found.addf(Problem, "No known consumer reads %s. If %s did after the backup, repeat that change, start its "+
			"latest version, and send them: %s Then, or if it did not: %s",
			strings.Join(unread, ", "), restored.names(), send, in.command("--skip", stepUnread))
	}

	return found
}
