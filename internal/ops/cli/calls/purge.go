package calls

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/claims"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

func (a *app) callsPurge() *cobra.Command {
	var keep time.Duration
	c := &cobra.Command{
		Use:   "purge --keep DURATION",
		Short: "Forget old calls whose answers were committed",
		Long: `Deletes calls that were done longer ago than --keep. It never deletes a call that is
open or uncertain. Keep calls as long as claims, or longer: if a dead letter
comes back when both are gone, its call is made again.`,
		Example: `  sekali calls purge --keep 90d --why "monthly"`,
		Args:    usage.NoOperands,
	}
	c.Flags().Var((*usage.Duration)(&keep), "keep", "how long calls are kept, for example 90d")

	c.RunE = func(c *cobra.Command, _ []string) error {
		if keep <= 0 {
			return exit.Usagef("how long are calls kept? Give --keep, for example --keep 90d")
		}
		s, err := a.calls(c.Context())
		if err != nil {
			return err
		}
		all, err := s.ToChange(a.App)
		if err != nil {
			return err
		}
		return a.purgeCalls(c.Context(), all, keep)
	}
	return c
}

// purgeCalls fixes the cut-off of each database before it asks.
func (a *app) purgeCalls(ctx context.Context, all []openCalls, keep time.Duration) error {
	cutoffs := make([]time.Time, len(all))
	for i, o := range all {
		now, err := callsClock(ctx, o)
		if err != nil {
			return o.Source.Explain(err)
		}
		cutoffs[i] = now.Add(-keep)
	}
	if err := a.confirmCallsKeep(ctx, all, keep, cutoffs); err != nil {
		return err
	}

	var sum int64
	var failures error
	for i, o := range all {
		n, err := private.Of(o.Table).PurgeBefore(ctx, cutoffs[i], a.optionalNote())
		sum += n
		failures = errors.Join(failures, o.Source.Explain(err))
	}

	deleted := advice.Plural(sum, "call")
	if errors.Is(failures, sqldb.ErrUnconfirmed) {
		deleted = "at least " + deleted
	}
	a.Out.Object(map[string]int64{"deleted": sum}, func() { a.Out.Linef("Deleted %s.", deleted) })

	return failures
}

func callsClock(ctx context.Context, o openCalls) (now time.Time, err error) {
	db, err := sqldb.Open(ctx, o.DB, "sekali_calls")
	if err != nil {
		return now, err
	}

	return db.Clock(ctx)
}

// optionalNote is for a command that scripts run without --who and --why.
func (a *app) optionalNote() dlq.Note {
	who, _ := a.Who()
	return dlq.Note{Who: cmp.Or(who, "(not given)"), Why: cmp.Or(strings.TrimSpace(a.Flags.Why), "(not given)")}
}

// confirmCallsKeep is choice.ConfirmKeep if any call would be deleted.
func (a *app) confirmCallsKeep(ctx context.Context, all []openCalls, keep time.Duration, cutoffs []time.Time) error {
	if !claims.TooShort(keep) {
		return nil
	}

	for i, o := range all {
		for call, err := range ledgers.EachCall(ctx, o.Table, "done") {
			if err != nil {
				return o.Source.Explain(err)
			}
			if call.Until.Before(cutoffs[i]) {
				return choice.ConfirmKeep(ctx, a.App, keep)
			}
		}
	}
	return nil
}
