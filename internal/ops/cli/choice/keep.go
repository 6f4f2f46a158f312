package choice

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/claims"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/queues"
)

// ConfirmKeep asks if --keep is so short that copies of messages can still be under way.
func ConfirmKeep(ctx context.Context, a *invocation.App, keep time.Duration) error {
	if !claims.TooShort(keep) {
		return nil
	}

	return a.Confirm(ctx, fmt.Sprintf("--keep %s is shorter than the retry window of %s (m means minutes; 3 months are 90d)",
		report.Duration(keep), report.Duration(claims.RetryWindow())))
}

// AllCollected asks the broker, and prints the result of claims.CheckCollected.
func AllCollected(ctx context.Context, a *invocation.App, l *databases.Letters, consumer string) error {
	system := systems.ForLetters(a, l, nil)
	if err := systems.AddBroker(ctx, a, system); err != nil {
		return err
	}
	backlog, err := queues.ReadBacklog(ctx, system, dlq.Filter{Consumer: consumer})
	if err != nil {
		return l.Explain(err)
	}
	brokers.WarnUnasked(a, backlog.Unasked, "warning: claims that uncollected dead letters need are not kept",
		advice.Prose(" (name the broker with --amqp)"))
	unread, err := claims.CheckCollected(backlog)
	if unread {
		a.Stderr.Linef("sekali: warning: some dead letters cannot be read, so their claims are not kept: see %s",
			advice.Status)
	}
	if err != nil {
		return exit.Leftf("%w", err)
	}

	return nil
}
