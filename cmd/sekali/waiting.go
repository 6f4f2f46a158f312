package main

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

var errNoWaitingTables = errors.New("there is neither an inbox nor an outbox")

// waitingSystem opens the databases that can have retries or timers. aliases has their other names.
func (a *app) waitingSystem(ctx context.Context) (s *system.System, aliases map[string]string, err error) {
	kind := storeKind[system.Stores]{system.PartOutbox, "sekali_outbox", errNoWaitingTables, a.openWaiting}
	opened, err := openStores(ctx, a, kind)
	if errors.Is(err, errNoWaitingTables) {
		return nil, nil, failf("%w in %s: name the database of a service", err, opened.place)
	}

	s = &system.System{Timeout: a.flags.timeout, Unknown: opened.unread}
	for _, o := range opened.all {
		s.AddDatabase(o.table)
	}

	return s, opened.aliases, err
}

// openWaiting needs an inbox or an outbox. A service that only publishes has no inbox.
func (a *app) openWaiting(ctx context.Context, o openInbox) (d system.Stores, err error) {
	d = system.Stores{Name: o.name, Pool: o.db, Explain: o.source.Explain}
	box, err := a.outboxKind(outbox.Config{}).open(ctx, o)
	if err == nil {
		d.Outbox = box
	} else if !errors.Is(err, sqldb.ErrNoOutboxTable) {
		return d, err
	}

	const registry = "sekali_consumers"
	if _, err := sqldb.Open(ctx, o.db, registry); err != nil {
		err = system.UnlessAbsent(ctx, o.db, err, sqldb.ErrNoTable, "inbox", registry)
		if err == nil && d.Outbox == nil {
			return d, errNoWaitingTables
		}

		return d, err
	}

	claims, _ := a.either("", a.flags.table, "SEKALI_TABLE")
	d.Inbox, err = o.source.Inbox(ctx, o.db, source.Options{Table: claims, Logger: a.logger()})

	return d, err
}

// waitingError gives an error of package waiting its exit code.
func waitingError(err error) error {
	switch {
	case errors.Is(err, waiting.ErrPosition):
		return usagef("--after %w: give what the last page has printed", err)
	case errors.Is(err, system.ErrAmbiguous), errors.Is(err, waiting.ErrNoDatabase), errors.Is(err, waiting.ErrNoTimerName):
		return usagef("%w", err)
	}

	return failIfRefused(err)
}

// waitingFlags registers the flags that both lists have. The query's Limit counts the rows of all pages.
func waitingFlags(c *cobra.Command, q *waiting.Query) {
	fs := c.Flags()
	fs.StringVar(&q.Key, "key", "", "messages with this `key`, event ID or correlation ID, and those published while handling it")
	fs.StringVar(&q.Text, "text", "", "messages with this `text` in a key, name, error, header or body")
	fs.StringVar(&q.After, "after", "", "continue at this `position`, which the last page has printed")
	fs.IntVar(&q.Limit, "limit", waiting.DefaultLimit, "at most this number; 0 means no limit")
}

// listWaiting prints up to q.Limit rows. It continues partial pages until they have taken as long as --timeout. none is
// printed only if it is certain that there is no row, and mistyped finds no wrong name in the query.
func listWaiting[T any](
	a *app, q waiting.Query, table *report.Table, none string, mistyped func() advice.Text,
	read func(waiting.Query) (waiting.Page[T], error), row func(T),
) (rows int, err error) {
	if q.Limit < 0 {
		return 0, usagef("--limit is %d: give a positive number, or 0 for no limit", q.Limit)
	}

	var page waiting.Page[T]
	var unread []system.Unknown
	var truncated int
	var searched time.Duration
	limit := q.Limit
	q.Budget = min(time.Second, a.flags.timeout)
	for more := true; more; {
		q.Limit = waiting.MaxLimit
		if limit > 0 {
			q.Limit = limit - rows
		}
		page, err = read(q)
		if err != nil {
			return rows, waitingError(err)
		}

		for _, item := range page.Items {
			row(item)
		}
		for _, u := range page.Unread {
			unread = system.AppendUnknown(unread, u)
		}
		rows += len(page.Items)
		truncated += page.Truncated
		if page.Partial {
			searched += q.Budget
		}

		q.After = page.Next
		more = page.Next != "" && (limit == 0 || rows < limit) && searched < a.flags.timeout
	}

	isEmpty := rows == 0 && len(unread) == 0 && page.Next == ""
	if isEmpty {
		if mistake := mistyped(); mistake != nil {
			return 0, failf("%s", mistake)
		}
	}
	if rows > 0 || isEmpty {
		table.End(none)
	}

	return rows, a.sayWhatListLacks(page.Next, page.Partial, truncated, unread)
}

// sayWhatListLacks fails unless only --limit has cut the list.
func (a *app) sayWhatListLacks(next string, partial bool, truncated int, unread []system.Unknown) error {
	if truncated > 0 {
		a.stderr.Linef("(%s had a body too large to search in full)", plural(truncated, "other message"))
	}
	a.warnUnknown(unread)

	switch {
	case partial:
		return failf("the search has not reached the end of the list within --timeout: "+
			"raise that, or continue with --after %s", shell.Word(next))
	case next != "":
		a.stderr.Linef("(the next page: --after %s)", shell.Word(next))
	}
	if len(unread) > 0 {
		return errIncomplete
	}

	return nil
}

// waitingOut is what retries and timers have in common in JSON.
type waitingOut struct {
	ID       string            `json:"id"`
	State    waiting.State     `json:"state"`
	Why      string            `json:"why"`
	DueAt    time.Time         `json:"due_at,omitzero"`
	StoredAt time.Time         `json:"stored_at"`
	EventID  string            `json:"event_id"`
	UUID     string            `json:"uuid"`
	Size     int64             `json:"size"`
	Metadata map[string]string `json:"metadata,omitempty"`
	Text     string            `json:"text,omitempty"`
	Bytes    []byte            `json:"base64,omitempty"`
}

func newWaitingOut(m waiting.Message, why string) waitingOut {
	out := waitingOut{
		ID: m.Ref.String(), State: m.State, Why: why, DueAt: m.Due, StoredAt: m.Stored,
		EventID: m.EventID, UUID: m.UUID, Size: m.Size, Metadata: m.Metadata,
	}
	if utf8.Valid(m.Body) && !escapesTooMuch(m.Body) {
		out.Text = string(m.Body)
	} else {
		out.Bytes = m.Body
	}

	return out
}

// dueText returns a due time with its distance from now, or "" if there is none.
func dueText(m waiting.Message) string {
	switch left := m.Due.Sub(m.Now); {
	case m.Due.IsZero():
		return ""
	case left == math.MaxInt64: // too far for a Duration
		return report.Time(m.Due)
	case left > 0:
		return report.Time(m.Due) + ", in " + report.Duration(left)
	default:
		return report.Time(m.Due) + ", " + report.Duration(-left) + " ago"
	}
}

// showFlags registers the flags of a command that opens one message. detail is valid after they are parsed.
func (a *app) showFlags(c *cobra.Command, bodyOnly *bool) (detail func() waiting.Detail) {
	c.Flags().BoolVar(bodyOnly, "body", false, "print only the body")
	c.Flags().BoolVar(&a.showSecrets, "show-secrets", false, showSecretsUsage)

	return func() waiting.Detail { return waiting.Detail{BodyBytes: math.MaxInt32, ShowSecrets: a.showSecrets} }
}

// content prints the metadata and the beginning of the body. show is the command that has printed them.
func (a *app) content(metadata map[string]string, payload []byte, show advice.Command) {
	a.out.Linef("\nMetadata")
	for _, name := range slices.Sorted(maps.Keys(metadata)) {
		a.out.Linef("  %s: %s", report.Printable(name), report.Printable(metadata[name]))
	}
	a.bodyPart(payload, show.Flags("--body"))
}

// changedOut is the result of a change to a retry or timer in JSON.
type changedOut struct {
	ID string `json:"id"`
	// Done is "due", "cancelled", or "nothing" for a message that was due or running already.
	Done string `json:"done"`
	// Was is the state before the change.
	Was waiting.State `json:"was"`
}

// sayChanged prints the result of a change.
func (a *app) sayChanged(m waiting.Message, done string, audited bool, text advice.Text) {
	if done != doneNothing && !audited {
		a.stderr.Linef("sekali: warning: the change is not recorded, because this database has no inbox with an audit log")
	}
	a.out.Object(changedOut{ID: m.Ref.String(), Done: done, Was: m.State}, func() {
		a.out.Wrap("", report.PrintableText(text))
	})
}

// The values of changedOut.Done.
const (
	doneDue       = "due"
	doneCancelled = "cancelled"
	doneNothing   = "nothing"
)

// showWaiting returns the command that opens an unsent message, if that is a stored retry or a timer.
func (a *app) showWaiting(u trace.Unsent) (show advice.Command, waits bool) {
	row := letter.WaitingRowOf(u.Unsent)
	ref := waiting.Ref{InOutbox: row.OutboxRetry, ID: row.ID}
	if sources, _ := a.storeSources(); len(sources) > 1 {
		ref.Database = u.Database
	}

	show = advice.RetriesShow
	if row.Timer {
		show = advice.TimersShow
	}

	return show.ID(ref.String()), row.ID != 0 && (row.Timer || u.DeadLetter() == nil)
}
