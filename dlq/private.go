package dlq

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/actions"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/redrive"
	"github.com/sekali-mq/sekali/dlq/internal/retain"
	"github.com/sekali-mq/sekali/dlq/internal/status"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// privateLetters has the methods that only Sekali's own packages call. The functions behind them are documented.
type privateLetters struct{ *Letters }

type privateLink = private.Link[privateLetters]

// Parts implements letter.Owner.
func (l privateLetters) Parts() letter.Parts {
	intake := l.intake()
	return letter.Parts{
		Follow: intake.Follow, Holds: letter.Holds{Store: intake.StoreNow, Has: intake.HasHold}, Collector: intake.NewBatchCollector,
		Accounts: func(ctx context.Context, c inbox.Consumer, visit func(letter.Account)) error {
			return query.Accounts(ctx, l.table, c, visit)
		},
		Previews: func(ctx context.Context, ids []int64) (map[int64]letter.Preview, error) {
			return query.Previews(ctx, l.table, ids)
		},
		Routes: func(ctx context.Context, ids []int64) (map[int64]letter.Route, error) {
			return query.Routes(ctx, l.table, ids)
		},
		Scan: func(ctx context.Context, below int64, rows, bodyBytes int, visit func(letter.Searchable)) error {
			return query.ScanNewest(ctx, l.table, below, rows, bodyBytes, visit)
		},
	}
}

// Inbox returns an inbox by its name in Config.Inboxes, as in Status. It returns nil if there is none.
func (l privateLetters) Inbox(name string) *inbox.Inbox { return l.table.Inboxes[name] }

// Inboxes returns a copy of Config.Inboxes.
func (l privateLetters) Inboxes() map[string]*inbox.Inbox { return maps.Clone(l.table.Inboxes) }

// WithoutInbox returns the same table without one inbox, to read it while that is unavailable. Its Collector still
// asks all inboxes, or it would store letters without their keys.
func (l privateLetters) WithoutInbox(name string) *Letters {
	rest := *l.Letters
	rest.privateLink = private.To(privateLetters{&rest})
	rest.whole = cmp.Or(l.whole, l.table)
	rest.table = &store.Table{DB: l.table.DB, Inboxes: l.Inboxes()}
	delete(rest.table.Inboxes, name)

	return &rest
}

func (l privateLetters) Original(ctx context.Context, id int64) (queue string, m *Message, err error) {
	return l.editor().Original(ctx, id)
}

func (l privateLetters) Erase(ctx context.Context, key string, n Note) (deleted int64, err error) {
	return l.editor().Erase(ctx, key, n)
}

func (l privateLetters) Serve(ctx context.Context, b broker.Broker, watch *environment.Watch, queues ...string) {
	l.sender().Serve(ctx, b, watch, queues...)
}

func (l privateLetters) Deaths(ctx context.Context, f Filter, period time.Duration) (deaths map[time.Time]int64, err error) {
	return status.Deaths(ctx, l.table, f, period)
}

func (l privateLetters) ReadMessages(ctx context.Context, letters []*Letter, visit func(*Letter, inbox.Message)) (err error) {
	return query.ReadMessages(ctx, l.table, letters, visit)
}

func (l privateLetters) CheckDecided(ctx context.Context) error {
	return l.sender().CheckDecided(ctx)
}

func (l privateLetters) Related(ctx context.Context, key string) iter.Seq2[query.Relative, error] {
	return query.Related(ctx, l.table, key)
}

func (l privateLetters) Retain(ctx context.Context, c retention.Config) (r retention.Result, err error) {
	return retain.Retain(ctx, l.table, c)
}

func (l privateLetters) PurgeBefore(ctx context.Context, before time.Time, n Note) (deleted int64, err error) {
	return retain.PurgeBefore(ctx, l.table, before, n)
}

func (l privateLetters) ResultOf(ctx context.Context, id string) (result redrive.NoteResult, err error) {
	return l.sender().ResultOf(ctx, id)
}

func (l privateLetters) Search(ctx context.Context, q query.Query) (p query.SearchPage, err error) {
	return query.Search(ctx, l.table, q)
}

func (l privateLetters) Peek(ctx context.Context, id int64, limit int) (found *Letter, err error) {
	return query.Peek(ctx, l.table, id, limit)
}

func (l privateLetters) ScanIDs(ctx context.Context, ids []int64, bodyBytes int, visit func(letter.Searchable)) error {
	return query.ScanIDs(ctx, l.table, ids, bodyBytes, visit)
}

func (l privateLetters) Select(ctx context.Context, f Filter) (_ query.Selection, err error) {
	return query.Select(ctx, l.table, f)
}

func (l privateLetters) ChangedSince(ctx context.Context, f Filter, limit int) (_ []*Letter, err error) {
	return query.ChangedSince(ctx, l.table, f, limit)
}

func (l privateLetters) Queues(ctx context.Context, b Broker) (all []Status, err error) {
	return status.Queues(ctx, l.table, b)
}

func (l privateLetters) ActionsOf(ctx context.Context, id string) (all []driver.Action, err error) {
	return actions.OfNote(ctx, l.table, id)
}

func (l privateLetters) Actions(ctx context.Context, limit int) (all []driver.Action, err error) {
	return actions.Actions(ctx, l.table, limit)
}

func (l privateLetters) Handlers(ctx context.Context, f Filter) (_ []string, err error) {
	return l.editor().Handlers(ctx, f)
}
