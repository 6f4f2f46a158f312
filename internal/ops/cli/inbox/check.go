package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func (a *app) inboxCheck() *cobra.Command {
	var management string
	var allowLoss bool
	c := &cobra.Command{
		Use:   "check",
		Short: "Check databases and tables, and with --amqp the queues",
		Long: `Checks whether each inbox can do what it promises: that the database answers, has
the right tables, keys and collations, and loses no commit in a crash. With --amqp,
it also checks the queue of each consumer, and any dead letter or retry queues that
an earlier release uses. With --management, it checks their limits and policies, too.

Run it as the service's database user. It then checks the schema's version and the
privileges as the service's start does. A program without package service needs only
some tables. So once such a program has run on the database, tables that this user
may not write at all are only a remark.

It exits with status 3 if something can lose messages or process them twice. Each fault is
one sentence with the fix. It never changes anything, and takes no message.`,
		Example: `  sekali inbox check
  sekali inbox check --amqp amqp://rabbit/ --management http://rabbit:15672`,
		Args: usage.NoOperands,
	}
	c.Flags().StringVar(&management, "management", "", "`URL` of RabbitMQ's management API ($SEKALI_MANAGEMENT_URL)")
	c.Flags().BoolVar(&allowLoss, "allow-loss-on-crash", false, "accept a database that reports that it can lose commits in a crash")
	c.RunE = func(c *cobra.Command, _ []string) error {
		all, err := databases.Sources(a.App)
		if err != nil {
			return err
		}
		management, from := a.Either("--management", management, "SEKALI_MANAGEMENT_URL")
		a.Secrets.Add(management)
		k := &checker{app: a, allowLoss: allowLoss, unchecked: make(map[string]int), seen: make(map[string]string)}
		queues := make(map[string]driver.Topology)
		for i := range all {
			if err := k.inbox(c.Context(), &all[i], queues); err != nil {
				return err
			}
		}
		others := k.otherBrokers(queues)
		if url, _ := brokers.URL(a.App); url == "" && (others == 0 || len(queues) > 0) {
			a.Out.Linef("Queues: not checked, give --amqp to check them, too.")
		} else if url != "" {
			if err := k.queues(c.Context(), queues, management, from); err != nil {
				return err
			}
		}
		for _, text := range views.Sorted(k.unchecked) {
			a.Out.Linef("%-12s %s: %s", port.NotChecked, advice.Plural(k.unchecked[text], "queue"), text)
		}
		if k.faults > 0 {
			return exit.Leftf("%s to repair, see above", advice.Plural(k.faults, "fault"))
		}
		return nil
	}
	return c
}

// checker prints what it finds.
type checker struct {
	*app

	allowLoss bool
	faults    int
	seen      map[string]string // see databases.Repeats
	unchecked map[string]int    // queues, by what was not checked
}

// found prints one line about an inbox, the broker or a queue.
func (k *checker) found(severity, what, name string, text advice.Text) {
	if severity == port.Fault.String() {
		k.faults++
	}
	text = text.Mask(k.Secrets.Hide)
	k.Out.Object(map[string]string{"severity": severity, what: name, "text": text.String()}, func() {
		if severity == port.NotChecked.String() {
			k.unchecked[report.PrintableText(text).Render(k.Out.Scope)]++
			return
		}

		prefix := fmt.Sprintf("%-12s %s %s: ", severity, what, name)
		for _, line := range text.Lines() { // GRANT statements must be ready to paste
			k.Out.Linef("%s%s", prefix, report.PrintableText(line))
			prefix = "  "
		}
	})
}

// inbox checks one inbox, and adds the queues of its consumers.
func (k *checker) inbox(ctx context.Context, o *databases.Inbox, queues map[string]driver.Topology) error {
	var remarks remarks
	faults := k.faults
	if err := databases.Open(ctx, k.App, o, source.Options{Strict: true, AllowLoss: k.allowLoss, Logger: slog.New(&remarks)}); err != nil {
		k.found("fault", "inbox", o.Name, source.Sentence(err).For(advice.Checker))
		return nil
	}
	k.parts(ctx, o) // also for an inbox that repeats another, because it may have another user
	complete := k.faults == faults
	if databases.Repeats(ctx, k.App, *o, k.seen) {
		if complete {
			k.found("ok", "inbox", o.Name, advice.Textf("the same as inbox %s", k.Aliases[o.Name]))
		}
		return nil
	}
	for _, text := range remarks {
		k.found("remark", "inbox", o.Name, advice.Read(text))
	}
	consumers, err := o.Box.Consumers(ctx)
	if err != nil {
		return o.Source.Explain(err)
	}
	topologies, err := private.Of(o.Box).Topologies(ctx)
	if err != nil {
		return o.Source.Explain(err)
	}
	retired, err := inboxlink.Retired(ctx, o.Box)
	if err != nil {
		return o.Source.Explain(err)
	}
	for _, c := range consumers {
		if retired.Has(c.Name) {
			continue
		}
		queues[c.Queue] = topologies[c.Name]
		if c.Mode == driver.Observe {
			k.found("remark", "inbox", o.Name, advice.Textf("%s is in observe mode, so duplicates take effect again: %s",
				c.Name, advice.InboxMode.With(c.Name, "enforce").Why()))
		}
	}
	if complete {
		k.found("ok", "inbox", o.Name, advice.Textf("%s, %s", o.Source, advice.Plural(len(consumers), "consumer")))
	}
	return nil
}

// parts checks the tables beside an open inbox. A service needs all parts of the schema, but a program that is wired
// by hand only those that it writes. So the lack of another part is only a remark where such a program may run.
func (k *checker) parts(ctx context.Context, o *databases.Inbox) {
	ctx, cancel := context.WithTimeout(ctx, k.Flags.Timeout)
	defer cancel()
	table, _ := k.Either("", k.Flags.Table, "SEKALI_TABLE")

	refusal := sqldb.CheckParts(ctx, o.DB, table, false, sqldb.Parts...)
	if refusal == nil {
		return
	}

	byHand, err := mayBeWiredByHand(ctx, o)
	if err == nil && !byHand {
		err = refusal
	}
	var written []string
	if err == nil {
		written, err = sqldb.WrittenParts(ctx, o.DB, table)
	}
	if err == nil {
		err = sqldb.CheckParts(ctx, o.DB, table, false, written...)
	}

	if err != nil {
		k.found("fault", "inbox", o.Name, source.Sentence(o.Source.Explain(err)))
		return
	}
	k.found("remark", "inbox", o.Name, advice.Textf("enough for a program without package service, but a service "+
		"would not start: %s", source.Sentence(refusal)))
}

// mayBeWiredByHand reports whether a program without package service may have run on an inbox. Only that package stores
// the release of an instance. If nothing has run yet, a service's rules apply, so that the check can precede a deploy.
func mayBeWiredByHand(ctx context.Context, o *databases.Inbox) (bool, error) {
	keeper, ok := inboxlink.Of(o.Box).Store.(sqldb.InboxStore)
	if !ok {
		return true, nil
	}

	schema := keeper.ClaimsTable().Schema
	var programs, services, consumers int
	err := o.DB.QueryRowContext(ctx, "SELECT count(DISTINCT service), "+
		"count(DISTINCT CASE WHEN release_digest IS NOT NULL THEN service END), "+
		"(SELECT count(*) FROM "+schema+"sekali_consumers) FROM "+schema+"sekali_instances",
	).Scan(&programs, &services, &consumers)

	instancesExpired := programs == 0 && consumers > 0
	return programs > services || instancesExpired, err
}

// otherBrokers removes the queues that are not RabbitMQ's, and returns how many there were.
func (k *checker) otherBrokers(queues map[string]driver.Topology) (n int) {
	delete(queues, "")
	for _, name := range views.Sorted(queues) {
		if t := queues[name]; !traits.Recorded(t).VirtualHosts {
			k.found(port.NotChecked.String(), "queue", name, advice.Textf("it is on %s, and there are "+
				"checks only for RabbitMQ", port.Label(t.Broker)))
			delete(queues, name)
			n++
		}
	}
	return n
}

func (k *checker) queues(ctx context.Context, queues map[string]driver.Topology, management, from string) error {
	b, err := brokers.Connect(ctx, k.App)
	if err != nil {
		_, from := brokers.URL(k.App)
		k.found("fault", "broker", from, advice.Of(err))
		return nil
	}
	k.found("ok", "broker", b.Address, advice.Prose("answers"))
	elsewhere := "it is in another virtual host: give the URL of that one"
	if !b.Traits().VirtualHosts {
		elsewhere = "there are checks only for RabbitMQ: if it is there, give that URL"
	}
	checker, _ := transport.As[port.QueueChecker](b.Port)
	checked := port.QueueCheck{Management: management}
	for _, name := range views.Sorted(queues) {
		id := wire.ParseQueueID(name)
		queue := id.Name
		if id.Host != b.Name() || !b.Traits().VirtualHosts {
			k.found(port.NotChecked.String(), "queue", name, advice.Prose(elsewhere))
			continue
		}
		dead := cmp.Or(cmp.Or(queues[name].DeadLetterQueues...), rabbit.DeadLetterQueue(queue))
		checked.RetrySteps = slices.Compact(slices.Sorted(slices.Values(slices.Concat(queues[name].RetrySteps, settle.DefaultDelays()))))
		safe := "nothing can be lost from it or its dead letter queue"
		limited, cancel := context.WithTimeout(ctx, b.Timeout)
		depth, uncounted := b.Rabbit.Count(limited, dead)
		if traits.Recorded(queues[name]).DatabaseQueues { // it needs no other queue, and its user may not see any
			checked.RetrySteps = nil
			safe = "nothing can be lost from it, and its retries wait in the database"
			if depth.Missing || errors.Is(uncounted, fs.ErrPermission) {
				dead = ""
				uncounted = nil
			}
		}
		checked.DeadLetterQueue = dead
		findings, err := checker.CheckQueue(limited, queue, checked)
		if errors.Is(err, port.ErrManagement) {
			k.found("fault", "management API", from, source.Sentence(err))
			checked.Management = ""
			findings, err = checker.CheckQueue(limited, queue, checked)
		}
		err = cmp.Or(err, uncounted)
		cancel()
		if err != nil {
			return b.Explain(err)
		}
		if depth.Waiting > 0 {
			k.found("remark", "queue", dead, advice.Textf("%s not collected: %s",
				advice.Plural(depth.Waiting, "dead letter"), advice.DLQCollect.With(dead)))
		}
		for _, f := range findings {
			k.found(f.Severity.String(), "queue", f.Queue, advice.Read(f.Text))
		}
		if len(findings) == 0 {
			k.found("ok", "queue", queue, advice.Prose(safe))
		}
	}
	return nil
}

// remarks collects the warnings of a check.
type remarks []string

// Enabled implements slog.Handler.
func (*remarks) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

// Handle implements slog.Handler.
func (r *remarks) Handle(_ context.Context, record slog.Record) error {
	*r = append(*r, strings.TrimSpace(record.Message))
	return nil
}

// WithAttrs implements slog.Handler.
func (r *remarks) WithAttrs([]slog.Attr) slog.Handler { return r }

// WithGroup implements slog.Handler.
func (r *remarks) WithGroup(string) slog.Handler { return r }
