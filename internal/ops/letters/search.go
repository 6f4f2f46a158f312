package letters

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Listed is a letter in a list, without its body.
type Listed struct {
	Judged
	letter.Preview // only AddPreviews sets it

	In string
}

// Query is a search for letters.
type Query = letter.Query[dlq.Filter, dlq.Order]

// Page is a part of the results of a search in all tables.
type Page struct {
	Letters []Listed
	// Next continues the search, and is empty at its end. With one table it is an id, otherwise like "mail:7,stock:31".
	// A page that is not the last can be short or empty.
	Next string
	// Truncated counts the letters that did not match, but whose bodies were too large to be searched in full.
	Truncated int
	// Unread says why there may be more.
	Unread []system.Unknown
}

// ErrPosition means that a text is not a Page.Next of this system.
var ErrPosition = errors.New("it is not a position in this list")

// ParseRef reads what Ref returns. The table is empty for a plain number.
func ParseRef(text string) (table string, id int64, ok bool) {
	i := strings.LastIndex(text, ":")
	id, err := strconv.ParseInt(text[i+1:], 10, 64)

	return text[:max(i, 0)], id, err == nil && id >= 0 && i != 0
}

// stream is what one table adds to a page.
type stream struct {
	system.Table

	after  int64
	rest   []Listed // found, and not on the page yet
	more   bool     // the table was not searched to its end
	failed bool
}

// Search returns the page that follows after, which is "" or a Page.Next, and replaces q.After. The letters of a table
// are in the order of their ids, and the tables are merged by when they collected them. The error is ErrPosition.
func Search(ctx context.Context, s *system.System, q Query, after string) (p Page, err error) {
	streams, err := streams(s, after)
	if err != nil {
		return p, err
	}

	p.Unread, q.Filter.Limit = s.Unread(), cmp.Or(q.Filter.Limit, 50)
	var open []*stream
	for _, st := range streams {
		truncated, err := st.read(ctx, q, s.Label(st.Name))
		if p.Truncated += truncated; err != nil {
			p.Unread, st.failed = system.AppendUnknown(p.Unread, st.Unreachable(err)), true
		} else {
			open = append(open, st)
		}
	}

	for len(p.Letters) < q.Filter.Limit {
		st := earliest(open, q.Order)
		if st == nil {
			break
		}
		p.Letters, st.rest = append(p.Letters, st.rest[0]), st.rest[1:]
	}

	if slices.ContainsFunc(open, func(st *stream) bool { return st.more || len(st.rest) > 0 }) {
		p.Next = position(s, streams, q.Order)
	}

	return p, nil
}

// streams returns the tables that a position names: the others were searched to their end.
func streams(s *system.System, after string) (all []*stream, err error) {
	tables := s.Tables()
	if after == "" || after == "0" {
		for _, t := range tables {
			all = append(all, &stream{Table: t})
		}
		return all, nil
	}

	for ref := range strings.SplitSeq(after, ",") {
		name, id, ok := ParseRef(ref)
		part, err := s.In(name)
		if _, unread := errors.AsType[system.Unknown](err); ok && unread {
			continue
		}
		if !ok || err != nil || slices.ContainsFunc(all, func(st *stream) bool { return st.Name == part.Name }) {
			return nil, fmt.Errorf("%q: %w", after, ErrPosition)
		}
		i := slices.IndexFunc(tables, func(t system.Table) bool { return t.Name == part.Name })
		all = append(all, &stream{Table: tables[i], after: id})
	}

	return all, nil
}

func (st *stream) read(ctx context.Context, q Query, in string) (truncated int, err error) {
	q.After = st.after
	page, err := private.Of(st).Search(ctx, q)
	if err != nil {
		return 0, err
	}
	verdicts, err := st.Judge(ctx, page.Letters...)
	if err != nil {
		return 0, err
	}

	for i, l := range page.Letters {
		st.rest = append(st.rest, Listed{Judged: Judged{l, verdicts[i]}, In: in})
	}
	st.after, st.more = page.Next, page.Next != 0

	return page.Truncated, nil
}

// earliest returns the stream with the next letter. It is nil if there is none, or a table must be searched further.
func earliest(all []*stream, o dlq.Order) (next *stream) {
	for _, st := range all {
		switch {
		case len(st.rest) == 0 && st.more:
			return nil
		case len(st.rest) == 0:
		case next == nil,
			o == dlq.NewestFirst && st.rest[0].CollectedAt.After(next.rest[0].CollectedAt),
			o == dlq.OldestFirst && st.rest[0].CollectedAt.Before(next.rest[0].CollectedAt):
			next = st
		}
	}

	return next
}

func position(s *system.System, all []*stream, o dlq.Order) string {
	var refs []string
	for _, st := range all {
		switch {
		case len(st.rest) > 0 && o == dlq.NewestFirst:
			refs = append(refs, s.Ref(st.Name, st.rest[0].ID+1))
		case len(st.rest) > 0:
			refs = append(refs, s.Ref(st.Name, st.rest[0].ID-1))
		case st.more || st.failed:
			refs = append(refs, s.Ref(st.Name, st.after))
		}
	}

	return strings.Join(refs, ",")
}
