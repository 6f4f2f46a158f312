package trace

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// candidate is a row that a search has read.
type candidate struct {
	letter.Searchable

	kind     MatchKind
	inOutbox bool // see waiting.Ref
	// cause is the key, or its hash, of the message whose handler has published this one.
	cause string
	// skip is set for a row that the explanation has already, that has no message, or that another service owns.
	skip bool
}

// searchedTable is a table with messages.
type searchedTable struct {
	// what names its messages for an operator, and database is the name in the commands and links that open them.
	what, database string
	// read visits so many rows with IDs less than below, the newest first.
	read func(ctx context.Context, below int64, rows int, visit func(candidate)) error
}

// name describes the table in an Omission.
func (t searchedTable) name() string {
	if t.database == "" {
		return t.what
	}

	return t.what + " of " + t.database
}

// letterTables leaves out the tables that have failed already.
func (e *Explanation) letterTables(s *system.System) (tables []searchedTable) {
	for _, t := range s.Tables() {
		if slices.ContainsFunc(e.Unknown, t.Unreachable(nil).SamePart) {
			continue
		}

		label := s.Label(t.Name)
		read := func(ctx context.Context, below int64, rows int, visit func(candidate)) error {
			return letter.ScanOf(t.Letters)(ctx, below, rows, waiting.SearchedBody+1, func(m letter.Searchable) {
				shown := slices.ContainsFunc(e.Letters, func(l Letter) bool { return l.In == label && l.ID == m.ID })
				cause, _ := letter.Text(m.Headers[wire.HeaderCauseKey])
				visit(candidate{Searchable: m, kind: MatchLetter, cause: cause, skip: shown})
			})
		}
		tables = append(tables, searchedTable{"dead letters", label, read})
	}

	return tables
}

// rowTable is one of the tables that store messages as package outboxrow describes.
type rowTable struct {
	name, what string
	kind       MatchKind
	// The SQL for the time that a match shows, for the name of a timer or lane, and for the rows to leave out.
	at, title, leftOut string
}

// rowTables returns the tables of a service's database.
func rowTables(ctx context.Context, d waiting.Source) (tables []rowTable, err error) {
	const never = "1 = 0"
	if d.HasQueues {
		tables = append(tables, rowTable{queued.Table, "retries", MatchRetry, "due_at", "lane_name", queued.IsHold(d.DB.Dialect)})
	}
	if d.Link == nil {
		return tables, nil
	}

	foreign := never
	if d.Link.Owner != "" { // the outbox admits only names that are safe in a statement
		foreign = "sekali_owner <> '" + d.Link.Owner + "'"
	}
	tables = append(tables,
		rowTable{"sekali_outbox_later", "timers", MatchTimer, "send_at", "name", foreign},
		rowTable{"sekali_outbox", "unsent messages", MatchUnsent, "created_at", "''", foreign},
		rowTable{"sekali_outbox_aside", "set-aside messages", MatchAside, "refused_at", "''", foreign},
	)

	sent, err := d.SentStore(ctx)
	if sent != nil {
		tables = append(tables, rowTable{sent.DB.Schema + "sekali_sent", "sent messages", MatchSent, "sent_at", "''", never})
	}

	return tables, err
}

// storedRow is a row of a rowTable. Its texts are percent-encoded, except for the name of a timer.
type storedRow struct {
	letter.Searchable

	eventID, topic, uuid, metadata, title string
	leftOut                               bool
}

func (e *Explanation) searchedRows(d waiting.Source, t rowTable) searchedTable {
	read := func(ctx context.Context, below int64, rows int, visit func(candidate)) error {
		err := d.DB.Read(ctx, func(q *sqldb.Tx) {
			q.PreferIndexes()
			statement := fmt.Sprintf("SELECT id, event_id, topic, uuid, metadata, substr(payload, 1, %d), %s, %s, "+
				"CASE WHEN %s THEN 1 ELSE 0 END FROM %s WHERE id < ? ORDER BY id DESC LIMIT %d",
				waiting.SearchedBody+1, q.Time(t.at), t.title, t.leftOut, t.name, rows)

			q.Each(func(scan func(...any)) {
				var r storedRow
				scan(&r.ID, &r.eventID, &r.topic, &r.uuid, &r.metadata, &r.Body, sqldb.Micros{Into: &r.At}, &r.title, &r.leftOut)
				if q.Err == nil {
					visit(e.candidateOf(d, t.kind, r))
				}
			}, statement, below) // without an argument, lib/pq would get the bodies in hex
		})

		return d.Explained(err)
	}

	return searchedTable{t.what, d.Name, read}
}

func (e *Explanation) candidateOf(d waiting.Source, kind MatchKind, r storedRow) candidate {
	msg, stored := outboxrow.Message("", r.uuid, r.metadata, nil)
	key := stored.Get(outboxrow.RetryKey)
	eventID := outboxrow.Decode(r.eventID)

	c := candidate{Searchable: r.Searchable, kind: kind, cause: stored.Get(wire.HeaderCauseKey)}
	c.Label = cmp.Or(key, eventID, msg.UUID)
	c.Place = outboxrow.Decode(r.topic)
	c.Names = []letter.Named{{Name: "key", Text: key}, {Name: "event ID", Text: eventID}, {Name: "UUID", Text: msg.UUID}}
	c.FirstFailure, _ = time.Parse(time.RFC3339Nano, stored.Get(wire.HeaderFirstFailure))
	c.Error = stored.Get(wire.HeaderLastError)
	c.Headers = make(map[string]any, len(msg.Metadata))
	for name, value := range msg.Metadata {
		c.Headers[name] = value
	}

	switch {
	case kind == MatchTimer && r.title == outboxrow.RetryName:
		c.kind = MatchRetry
		c.inOutbox = true
	case kind == MatchTimer:
		c.Names = append(c.Names, letter.Named{Name: "name", Text: r.title})
	case kind == MatchRetry && d.HasDeadLetters(c.Place):
		c.kind = MatchUncollected
	case kind == MatchRetry:
		c.Names = append(c.Names, letter.Named{Name: "lane", Text: outboxrow.Decode(r.title)})
	}

	// The search by key has read at least as many rows, but it needs an outbox.
	foundByKey := d.Outbox != nil && outboxrow.Relate(e.Chain, r.eventID, r.topic, r.metadata, new(letter.Unsent))
	foundByLane := kind == MatchRetry && slices.ContainsFunc(e.Lane.Retries, func(known waiting.Retry) bool {
		return known.Ref.ID == r.ID && (known.Ref.Database == "" || known.Ref.Database == d.Name)
	})
	c.skip = r.leftOut || foundByKey || foundByLane

	return c
}
