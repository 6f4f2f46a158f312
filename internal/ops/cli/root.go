package cli

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/calls"
	"github.com/sekali-mq/sekali/internal/ops/cli/console"
	"github.com/sekali-mq/sekali/internal/ops/cli/dlq"
	"github.com/sekali-mq/sekali/internal/ops/cli/environment"
	"github.com/sekali-mq/sekali/internal/ops/cli/erase"
	"github.com/sekali-mq/sekali/internal/ops/cli/explain"
	"github.com/sekali-mq/sekali/internal/ops/cli/inbox"
	"github.com/sekali-mq/sekali/internal/ops/cli/migrate"
	"github.com/sekali-mq/sekali/internal/ops/cli/offsets"
	"github.com/sekali-mq/sekali/internal/ops/cli/order"
	"github.com/sekali-mq/sekali/internal/ops/cli/outbox"
	"github.com/sekali-mq/sekali/internal/ops/cli/recovery"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/status"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/waiting"
)

const rootLong = `Sekali is a Go library for idempotent messaging: a transactional inbox and outbox,
retries and dead letters. This CLI operates the services that use it. It needs only
their databases and their broker.

Begin here:
  sekali status           stopped consumers and dead letters, since when and why
  sekali dlq kinds        dead letters by queue and error
  sekali explain KEY      everything that is known about one message
  sekali calls list       calls to other services that need a decision

If you have only RabbitMQ and dead letter queues, give --amqp, and an empty database or a
new SQLite file as --db:
  sekali dlq collect DLQ --until-empty   moves the letters into the database
  sekali dlq list                        shows them

No service needs this CLI to keep running. Most changes need a reason: --why.

Most commands ask before they change more than 10 dead letters or messages, and if
you give no filter, such as --queue. Without a terminal, they then need --yes.

Name your systems in a configuration file, and choose one with --system. Without a
file, give the databases and the broker. See
` + advice.Manual + `operations/cli.md

DSN is one of
  postgres://user:password@host:5432/database
  user:password@tcp(host:3306)/database        MySQL, MariaDB
  /path/to/file.db, or file:/path/to/file.db   SQLite

Put URLs into the environment: other users of the machine can read flags. The
variables are SEKALI_INBOX, SEKALI_DB and SEKALI_AMQP_URL. URLs are never printed.

For ActiveMQ, Artemis or Kafka, set SEKALI_BROKER_URL to the URL of
the services. Other brokers need no URL: their services redrive the dead letters.

Exit codes
  0  done
  1  failed: the sentence on standard error says why, and what to do
  2  wrong use: nothing was done
  3  done as far as possible, but something is left that needs an operator`

func (a *app) root() *cobra.Command {
	root := usage.Group("sekali", "Operate services that use Sekali", rootLong,
		"  sekali status --system production\n  sekali status --inbox stock=postgres://db/shop --amqp amqp://rabbit/")
	section := func(title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
		for _, c := range commands {
			c.GroupID = title
			root.AddCommand(c)
		}
	}
	section("Inspect", status.Command(a.App), console.Command(a.App), explain.Command(a.App), inbox.ActionsCommand(a.App))
	section("Messages",
		dlq.Command(a.App), waiting.RetriesCommand(a.App), waiting.TimersCommand(a.App), outbox.Command(a.App), calls.Command(a.App), order.Command(a.App), erase.Command(a.App))
	section("Consumers and schema",
		inbox.PauseCommand(a.App), inbox.ResumeCommand(a.App), inbox.Command(a.App), offsets.Command(a.App), migrate.Command(a.App), environment.Command(a.App))
	section("Disaster recovery", recovery.RecoverCommand(a.App), recovery.ReconcileCommand(a.App), recovery.ReplayCommand(a.App))

	root.Version = version(a.release)
	root.SilenceUsage, root.SilenceErrors = true, true
	root.PersistentPreRunE = a.begin
	root.SetIn(a.Stdin)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	root.SetFlagErrorFunc(usage.FlagError)
	a.Flags.Register(root)
	a.addCompletion(root)
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages", fmt.Sprintf(".FlagUsagesWrapped %d", report.Width)))
	help := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) { fit(c); help(c, args) })
	return root
}

// fit wraps the text of a command for a small terminal.
func fit(c *cobra.Command) {
	var text bytes.Buffer
	p := report.New(&text, false)
	for paragraph := range strings.SplitSeq(c.Long, "\n\n") {
		if text.Len() > 0 {
			p.Linef("")
		}
		if strings.Contains(paragraph, "\n  ") { // a list
			p.Linef("%s", paragraph)
		} else {
			p.Wrap("", advice.Read(strings.ReplaceAll(paragraph, "\n", " ")))
		}
	}
	c.Long = strings.TrimSuffix(text.String(), "\n")
}
