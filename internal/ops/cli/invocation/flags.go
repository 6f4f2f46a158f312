package invocation

import (
	"cmp"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
)

// flags of every command. Values from the environment are read later, so that no help shows them.
type flags struct {
	Inboxes                               []string
	DB, AMQP, Broker, In, who, Why, Table string
	JSON, Yes, verbose                    bool
	Timeout                               time.Duration

	// ChooseSystem completes these. The system is empty if the configuration file is not used.
	System, config string
	systemInboxes  []Given
	origins        map[string]string // of the variables that the system has replaced
}

// Register adds the flags to the root command, and so to all.
func (f *flags) Register(root *cobra.Command) {
	fs := root.PersistentFlags()
	fs.StringVar(&f.System, "system", "", "the `name` of a system in the configuration file ($SEKALI_SYSTEM); defaults to the file's default")
	fs.StringVar(&f.config, "config", "", "the configuration `file` ($SEKALI_CONFIG); defaults to sekali/config.yaml in your configuration folder")
	fs.StringArrayVar(&f.Inboxes, "inbox", nil, "an inbox, as `name=DSN`; can be repeated ($SEKALI_INBOX, or $SEKALI_INBOX_<NAME> for each)")
	fs.StringVar(&f.In, "in", "", "use only the inbox with this `name`; \"shared\" is the table of --db")
	fs.StringVar(&f.DB, "db", "", "`DSN` of a shared table of dead letters, beside the inboxes' own ($SEKALI_DB)")
	fs.StringVar(&f.AMQP, "amqp", "", "`URL` of RabbitMQ ($SEKALI_AMQP_URL)")
	fs.StringVar(&f.Broker, "broker", "", "`URL` of RabbitMQ (amqp://), ActiveMQ (stomp://), Artemis (artemis://) "+
		"or Kafka (kafka://), instead of --amqp ($SEKALI_BROKER_URL)")
	fs.StringVar(&f.Table, "table", "", "`name` of the claims table ($SEKALI_TABLE); defaults to processed_messages")
	fs.StringVar(&f.who, "who", "", "your `name` for the audit log ($SEKALI_WHO); defaults to your user name")
	fs.StringVar(&f.Why, "why", "", "the `reason` of a change, for the audit log")
	fs.BoolVar(&f.JSON, "json", false, "print one JSON object a line")
	fs.BoolVarP(&f.Yes, "yes", "y", false, "do not ask before a change")
	fs.BoolVarP(&f.verbose, "verbose", "v", false, "say more on standard error")
	f.Timeout = 10 * time.Second
	fs.Var((*usage.Duration)(&f.Timeout), "timeout", "how long a database or broker may take to answer at the start")
}

// Either returns the value of a flag or of its variable, and which of them it was.
func (a *App) Either(flag, value, variable string) (got, from string) {
	if value != "" {
		return value, flag
	}
	return a.env[variable], cmp.Or(a.Flags.origins[variable], "$"+variable)
}
