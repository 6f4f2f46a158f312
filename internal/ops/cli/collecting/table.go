package collecting

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/collect"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	transport "github.com/sekali-mq/sekali/middleware/broker"
)

// LetterSource is the broker that has a dead letter queue, and the publisher for letters that the database refuses.
type LetterSource struct {
	*brokers.Broker

	Unstorable transport.Publisher
	// optional says that the broker may lack the queue, because a service has it in the table.
	optional bool
}

// LetterSource adds table sekali_queued, beside the queue's table of letters, if the broker has no private queues,
// or if a service keeps the queue there.
func letterSource(ctx context.Context, a *invocation.App, l *databases.Letters, b *brokers.Broker, queue, diedIn string) (LetterSource, error) {
	stored, err := hasStoredLetters(ctx, l, b, queue)
	if err != nil {
		return LetterSource{}, l.Explain(err)
	}
	if b.SendsCopies() && !stored {
		return LetterSource{Broker: b, Unstorable: port.Queues(b.Port)}, nil
	}

	if b.Traits().Log && !strings.HasSuffix(queue, wire.Unstorable) {
		return LetterSource{}, exit.Failf("%s has no dead letter queues: a service stores its letters itself, see %s",
			b.Product, advice.DLQList)
	}

	part, err := collect.Table(ctx, systems.ForLetters(a, l, b), queue, diedIn)
	if err != nil {
		return LetterSource{}, l.Explain(err)
	}
	home := l.Homes[part.Name]
	db, err := home.Open(ctx, false)
	if err != nil {
		return LetterSource{}, home.Explain(err)
	}
	a.Opened = append(a.Opened, db)

	inTable := stored || strings.HasSuffix(queue, ".dlq") || strings.HasSuffix(queue, wire.Unstorable)
	wrapped, err := brokers.WithTable(ctx, a, b, db)
	switch {
	case err != nil && inTable:
		return LetterSource{}, err
	case err != nil: // only a letter that the database refuses needs the table
		return LetterSource{Broker: b, Unstorable: refusingPublisher{err}}, nil //nolint:nilerr // the publisher returns it
	}

	from := *b
	if linked, ok := wrapped.(brokers.LinkedTransport); ok && inTable {
		from.Port = linked
	}

	return LetterSource{Broker: &from, Unstorable: wrapped.ToQueues(), optional: stored}, nil
}

// hasStoredLetters reports whether a queue has the dead or unstorable letters of a service on b. It is for RabbitMQ
// and ActiveMQ, where a program without package service has them in the broker.
func hasStoredLetters(ctx context.Context, l *databases.Letters, b *brokers.Broker, queue string) (bool, error) {
	if !b.SendsCopies() {
		return false, nil
	}
	statuses, err := private.Of(l.Letters).Queues(ctx, nil)
	if err != nil {
		return false, err
	}

	for _, s := range statuses {
		host := wire.ParseQueueID(s.Queue).Host
		if set := queues.TraitsOf(s); host != b.Name() || set.VirtualHosts != b.Traits().VirtualHosts || !set.DatabaseQueues {
			continue
		}

		topologies, err := private.Of(private.Of(l.Letters).Inbox(s.Inbox)).Topologies(ctx)
		if err != nil {
			return false, err
		}
		all := topologies[s.Consumer].DeadLetterQueues // all but the first are the broker's own
		source, isUnstorable := strings.CutSuffix(queue, wire.Unstorable)
		if queue == cmp.Or(all...) || isUnstorable && slices.Contains(all, source) {
			return true, nil
		}
	}

	return false, nil
}

type refusingPublisher struct{ err error }

// PublishEach implements transport.Publisher.
func (p refusingPublisher) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	return slices.Repeat([]error{p.err}, len(msgs))
}

// tableCounts count the tables that a connection sees without naming a schema.
var tableCounts = map[source.Kind]string{
	source.Postgres: "SELECT count(*) FROM pg_tables WHERE schemaname = ANY (current_schemas(false))",
	source.MySQL:    "SELECT count(*) FROM information_schema.tables WHERE table_schema = DATABASE()",
	source.SQLite:   "SELECT count(*) FROM sqlite_master",
}

// MigrateEmptyDatabase creates the tables of letters for a team that has no service with Sekali, which would create them.
// A database that has other tables may have been named by mistake, so it still needs "migrate --apply".
func MigrateEmptyDatabase(ctx context.Context, a *invocation.App) error {
	given, err := a.GivenInboxes()
	brokerURL, _ := brokers.URL(a)
	if err != nil || len(given) > 0 || !a.HasDB() || brokerURL == "" {
		return err
	}

	o, err := databases.SharedSource(a)
	if err != nil {
		return err
	}
	if err := databases.Connect(ctx, a, &o, true); err != nil {
		return err
	}

	limited, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
	defer cancel()
	var tables int
	if err := o.DB.QueryRowContext(limited, tableCounts[o.Source.Kind]).Scan(&tables); err != nil || tables > 0 {
		return o.Source.Explain(err)
	}

	if err := dlq.Migrate(ctx, o.DB); err != nil {
		return o.Source.Explain(err)
	}
	a.Stderr.Linef("sekali: created the tables for dead letters in %s, which was empty", o.Source)

	return nil
}
