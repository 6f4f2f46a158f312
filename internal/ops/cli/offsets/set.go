package offsets

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/positions"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// setFlags are the flags of "offsets set".
type setFlags struct {
	positions.Request

	to, mirrorOf string
	dryRun       bool
}

func (a *app) offsetsSet() *cobra.Command {
	c := &cobra.Command{
		Use:   "set CONSUMER --to group|oldest|newest|TIME --why TEXT",
		Short: "Set positions, to reprocess a topic or change clusters",
		Long: `Sets all positions of a paused consumer. It first reads the records in between
from --broker, and counts those that run again, are skipped by their claims,
or are passed unread. Repeats and losses each need their flag. It cannot run a
KeyFunc, so it counts all records of such a consumer as running again.

With --rebuild, it deletes all claims and ordering positions of the consumer,
so every record runs again, with its events and calls. It never changes your
tables: empty the projection afterwards, and then resume.

To change clusters, give the new one as --broker, and the old one as
--mirror-of. If the old one is gone, give --to group. After a restore of the
database, run sekali recover instead.`,
		Example: `  sekali offsets set orders.report --to oldest --rebuild --dry-run
  sekali offsets set orders.stock --mirror-of kafka://old:9092 --why "new cluster"`,
		Args: usage.Exactly("CONSUMER"),
	}

	var f setFlags
	c.Flags().StringVar(&f.to, "to", "", `group, oldest (earliest), newest (latest), or a time such as "2h ago" or epoch milliseconds`)
	c.Flags().StringVar(&f.mirrorOf, "mirror-of", "", "instead of --to: the old cluster's `URL`")
	c.Flags().BoolVar(&f.Rebuild, "rebuild", false, "delete all claims, so that every record runs again")
	c.Flags().BoolVar(&f.AcceptLoss, "accept-loss", false, "allow skipping records that were never handled, which are then lost")
	c.Flags().BoolVar(&f.AcceptRepeats, "accept-repeats", false,
		"allow handling records again that have no claim to stop them, such as skipped or purged ones")
	c.Flags().BoolVar(&f.dryRun, "dry-run", false, "only count the records")
	c.RunE = func(c *cobra.Command, args []string) error {
		return exit.FailIfRefused(a.setOffsets(c.Context(), args[0], f))
	}

	return c
}

// targets has the words of --to, including the words of Kafka's tools.
var targets = map[string]positions.Target{
	"group":  positions.Group,
	"oldest": positions.Oldest, "earliest": positions.Oldest,
	"newest": positions.Newest, "latest": positions.Newest,
}

// kafkaTimestamp matches milliseconds since 1970, as Kafka's tools print them, for the years 2001 to 2286. A shorter
// number may be an offset, or count seconds.
var kafkaTimestamp = regexp.MustCompile(`^[1-9]\d{12}$`)

// request returns the Request with its target.
func (f setFlags) request() (positions.Request, error) {
	r := f.Request
	target, named := targets[strings.ToLower(f.to)]
	r.To = target

	switch {
	case (f.to == "") == (f.mirrorOf == ""):
		return r, exit.Usagef("give either --to group, oldest, newest or a time, or --mirror-of with the old cluster's URL")
	case f.mirrorOf != "" && f.Rebuild:
		return r, exit.Usagef("a rebuild needs no old position: give --to oldest instead of --mirror-of")
	case f.mirrorOf != "":
		r.To = positions.Mirror
	case kafkaTimestamp.MatchString(f.to):
		millis, _ := strconv.ParseInt(f.to, 10, 64) // the pattern has checked it
		r.To = positions.Time
		r.At = time.UnixMilli(millis).UTC()
	case !named:
		at, err := input.ParseTime(f.to, time.Now(), nil)
		if err != nil {
			return r, exit.Usagef("--to takes group, oldest, newest or a time: %w", err)
		}
		r.To = positions.Time
		r.At = at
	}

	return r, nil
}

func (a *app) setOffsets(ctx context.Context, consumer string, f setFlags) error {
	request, err := f.request()
	if err != nil {
		return err
	}
	note, err := a.Note()
	if err != nil && !f.dryRun {
		return err
	}
	subject, err := a.positionsOf(ctx, consumer)
	if err != nil {
		return err
	}
	if f.mirrorOf != "" {
		if subject.Original, err = a.originalLog(ctx, f.mirrorOf); err != nil {
			return err
		}
	}

	plan, err := positions.NewPlan(ctx, subject, request)
	if err != nil {
		return err
	}
	if !f.dryRun {
		return a.applyMoves(ctx, plan, note)
	}

	a.printMoves(plan, true)
	a.Out.Linef("Dry run: %s.", summarizeMoves(plan))
	for _, refusal := range positions.Refusals(plan.Request, plan.Facts) {
		a.Stderr.Linef("sekali: it would be refused: %s", report.PrintableText(refusal))
	}

	return nil
}

func (a *app) positionsOf(ctx context.Context, name string) (positions.Subject, error) {
	o, consumer, err := databases.Consumer(ctx, a.App, name)
	if err != nil {
		return positions.Subject{}, err
	}
	b, err := brokers.Connect(ctx, a.App)
	if err != nil {
		return positions.Subject{}, err
	}
	l, err := databases.OpenLetters(ctx, a.App)
	if err != nil && !errors.Is(err, sqldb.ErrNoLettersTable) {
		return positions.Subject{}, err
	}

	s := systems.ForLetters(a.App, l, nil)
	s.SetTransport(b.Port)
	known := len(s.Unknown)
	systems.AddDatabase(ctx, a.App, s, o)
	if len(s.Unknown) > known {
		return positions.Subject{}, s.Unknown[known]
	}

	return positions.Subject{System: s, Database: s.Databases[len(s.Databases)-1], Consumer: consumer}, nil
}

func (a *app) originalLog(ctx context.Context, url string) (offsets.Log, error) {
	b, err := brokers.At(a.App, url, "--mirror-of")
	if err != nil {
		return nil, err
	}
	link := offsets.LinkOf(b.Port)
	if link == nil {
		return nil, exit.Usagef("--mirror-of needs the kafka:// URL of the old cluster")
	}

	return link.Log, b.Connect(ctx)
}

func (a *app) applyMoves(ctx context.Context, plan *positions.Plan, note inbox.Note) error {
	if err := plan.Check(); err != nil {
		return err
	}

	name := plan.Facts.Consumer.Name
	question := "This sets the positions of " + name
	next := "Next:"
	if plan.Request.Rebuild {
		question += ", and deletes all its claims"
		next = "Next: empty the projection, and then run"
	}
	if err := a.Confirm(ctx, question+": "+summarizeMoves(plan)); err != nil {
		return err
	}
	if err := plan.Apply(ctx, note); err != nil {
		return err
	}

	a.printMoves(plan, false)
	a.Out.Linef("Set: %s.", summarizeMoves(plan))
	if plan.Facts.Running {
		a.Out.Linef("Waiting for the instances to take the new positions.")
	}
	if err := plan.AwaitOwners(ctx); err != nil {
		return exit.Leftf("an instance may still have its old position (%w): restart all before you resume, and see %s",
			err, advice.Status)
	}
	a.Out.Linef("%s %s", next, advice.Resume.With(name).Why())

	return nil
}

// MoveOut is a changed position in JSON.
type MoveOut struct {
	positions.Counts

	Inbox     string `json:"inbox"`
	Consumer  string `json:"consumer"`
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Previous  int64  `json:"previous_offset"`
	Next      int64  `json:"next_offset"`
	DryRun    bool   `json:"dry_run"`
}

func (a *app) printMoves(plan *positions.Plan, dryRun bool) {
	table := a.Out.Table("PARTITION", "FROM", "TO", "RUN AGAIN", "DUPLICATES", "PASSED")
	for _, m := range plan.Moves {
		out := MoveOut{
			Counts: m.Counts, Inbox: plan.Facts.Database, Consumer: plan.Facts.Consumer.Name, Topic: m.To.Topic,
			Partition: m.To.Partition, Previous: m.From.Next, Next: m.To.Next, DryRun: dryRun,
		}
		table.Row(out, out.Partition, out.Previous, out.Next, m.Repeated, m.Duplicates, m.Passed)
	}
	table.End("")
}

func summarizeMoves(plan *positions.Plan) string {
	f := plan.Facts
	return fmt.Sprintf("%s to run again, %s to skip, %d passed",
		advice.Plural(f.Repeated, "record"), advice.Plural(f.Duplicates, "duplicate"), f.Passed)
}
