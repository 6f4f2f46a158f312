package trace

// Operators know an order by its number or its customer's address, which is mostly somewhere in the body. No index finds
// such a text, so the search reads the newest rows of each table with messages, and says what it has left out.

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

const (
	// rowsBesideKey takes the place of system.RowLimit if the text is a known key. The operator then most likely has the
	// answer, and looking up a key must stay cheap.
	rowsBesideKey = 500
	// searchStep is how many rows one statement reads.
	searchStep = 1000

	// How many matches of each kind a search keeps. Whole words and parts are counted apart.
	keptWords    = 20
	keptParts    = 5
	keptWhenFull = 200
)

// MatchKind says what a Match is. Its text appears in JSON.
type MatchKind string

// The kinds of matches.
const (
	MatchLetter MatchKind = "letter"
	// MatchUncollected is a dead letter that is still in a dead letter queue of the database.
	MatchUncollected MatchKind = "uncollected"
	MatchRetry       MatchKind = "retry"
	MatchTimer       MatchKind = "timer"
	MatchUnsent      MatchKind = "unsent"
	// MatchAside is a message that an outbox has set aside.
	MatchAside MatchKind = "aside"
	MatchSent  MatchKind = "sent"
	// MatchAction is an entry of the audit log. It is all that is left of a timer that an operator has cancelled.
	MatchAction MatchKind = "action"
)

// matchOrder puts first what most likely needs an operator.
var matchOrder = []MatchKind{MatchLetter, MatchUncollected, MatchRetry, MatchAside, MatchTimer, MatchUnsent, MatchSent, MatchAction}

var matchNouns = map[MatchKind]string{
	MatchLetter: "dead letter", MatchUncollected: "uncollected dead letter", MatchRetry: "retry", MatchTimer: "timer",
	MatchUnsent: "unsent message", MatchAside: "set-aside message", MatchSent: "sent message", MatchAction: "change by an operator",
}

// Noun names the kind for an operator.
func (k MatchKind) Noun() string { return matchNouns[k] }

// Match is a message that contains the text.
type Match struct {
	Kind MatchKind `json:"of"`
	// Row is where it is stored. The Database of a letter is empty if the system has only one table of them.
	Row waiting.Ref `json:"-"`
	// Key is its key, or else the best ID that it has.
	Key string `json:"key,omitempty"`
	// Place is its queue or topic.
	Place string `json:"where,omitempty"`
	// State is the state of a letter, or what an operator has done.
	State string `json:"state,omitempty"`
	// At is when a retry or timer is due, and otherwise when the message got where it is. It can be zero.
	At time.Time `json:"at,omitzero"`

	// Field is the part of the message that has the Excerpt, such as "body" or "header customer".
	Field   string  `json:"field"`
	Excerpt Excerpt `json:"excerpt"`
	// Whole is false if the text is only inside a longer word, number or UUID.
	Whole bool `json:"whole"`

	inHistory bool
}

// IsDue reports whether At is a due time.
func (m Match) IsDue() bool { return m.Kind == MatchRetry || m.Kind == MatchTimer }

// Search is the result of looking for a text.
type Search struct {
	// Words have the text as a whole word, and Parts only inside a longer one. Each kind has its newest match first.
	Words, Parts []Match
	// Omissions say why there may be more.
	Omissions []Omission
	// CanGoOn says that a search with Reach.Full may show more.
	CanGoOn bool
}

// Found reports whether any message contains the text.
func (s Search) Found() bool { return len(s.Words)+len(s.Parts) > 0 }

// textSearch is a Search in progress.
type textSearch struct {
	Search

	text string
	term term
	full bool
	// rowLimit is how many rows of each table are searched.
	rowLimit int
	kept     map[matchClass]int

	// history has the entries that the search has found, and storedInHistory counts those that are no claims or calls.
	history         []Entry
	storedInHistory int
	// causes has the hashed keys of the claims in history.
	causes map[string]bool
}

// matchClass has its own limit of matches, so that many sent messages cannot displace one dead letter.
type matchClass struct {
	kind  MatchKind
	whole bool
}

// cursor is the progress in one table.
type cursor struct {
	searchedTable

	below    int64
	searched int
}

// searchText fills e.Search and e.History. A failure is an Omission and no Unknown, because it changes nothing about
// the key itself.
func (e *Explanation) searchText(ctx context.Context, s *system.System, full bool) {
	text := strings.TrimSpace(e.Chain)
	if text == "" {
		return
	}

	search := &textSearch{
		text: text, term: newTerm(text), full: full, rowLimit: system.RowLimit,
		kept: make(map[matchClass]int), causes: make(map[string]bool),
	}
	if full {
		search.rowLimit = math.MaxInt - 1
	} else if e.Known() {
		search.rowLimit = rowsBesideKey
	}

	search.noteLane(s, e.Lane)
	search.searchKeys(ctx, s, e)

	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()

	tables := e.letterTables(s)
	for _, d := range waiting.Sources(ctx, s, e.Unknown) {
		var own []rowTable
		if d.Err == nil {
			own, d.Err = rowTables(ctx, d)
		}
		if d.Err != nil {
			search.omitAfter(ctx, searchedTable{what: "stored messages", database: d.Name}, d.Explained(d.Err))
		}
		for _, t := range own {
			tables = append(tables, e.searchedRows(d, t))
		}
	}
	search.readTables(ctx, tables)

	hashed := wire.HashKey(wire.StoredForms(e.Chain)[0])
	for _, action := range e.otherActions {
		action.Detail = strings.ReplaceAll(action.Detail, hashed, e.Chain) // as for the cause of a cancelled timer
		if !search.term.In(action.Key) && !search.term.In(action.Detail) { // masking is slow
			continue
		}
		search.add("", candidate{kind: MatchAction, Searchable: letter.Searchable{
			Label: action.Key, Place: action.Consumer, At: action.At,
			State: fmt.Sprintf("%s by %s: %s", action.Action, action.Who, secret.Mask(action.Why)),
			Names: []letter.Named{{Name: "key", Text: action.Key}, {Name: "entry", Text: secret.Mask(action.Detail)}},
		}})
	}

	e.Search = search.sorted()
	e.completeHistory(text, search.history)
}

// readTables takes one step in each table in turn, so that a large table cannot use up the time of the others.
func (s *textSearch) readTables(ctx context.Context, tables []searchedTable) {
	var open []*cursor
	for _, t := range tables {
		open = append(open, &cursor{searchedTable: t, below: math.MaxInt64})
	}

	for len(open) > 0 {
		open = slices.DeleteFunc(open, func(c *cursor) bool { return !s.step(ctx, c) })
	}
}

// step searches the next rows of a table, and reports whether to go on with it.
func (s *textSearch) step(ctx context.Context, c *cursor) (more bool) {
	rows := min(searchStep, s.rowLimit+1-c.searched) // a row beyond the limit shows that there are older ones
	before := c.searched

	err := c.read(ctx, c.below, rows, func(row candidate) {
		isRepeated := row.ID >= c.below // the transaction was retried
		if isRepeated || ctx.Err() != nil {
			return
		}

		c.below = row.ID
		c.searched++
		if c.searched <= s.rowLimit && !row.skip {
			s.add(c.database, row)
		}
	})

	switch err = cmp.Or(err, ctx.Err()); {
	case err != nil:
		s.omitAfter(ctx, c.searchedTable, err)
		return false
	case c.searched > s.rowLimit:
		s.omit(OmittedOlder, c.name()).Count = s.rowLimit
		return false
	}

	return c.searched-before == rows
}

// add searches one message.
func (s *textSearch) add(database string, c candidate) {
	inHistory := s.addToHistory(database, c)

	f := s.term.examine(c.Searchable)
	if f.truncated {
		s.omit(OmittedLarge, "").Count++
	} else if f.encoded {
		s.omit(OmittedEncoded, "").Count++
	}
	if !f.found {
		return
	}

	class := matchClass{c.kind, f.whole}
	if s.kept[class] == s.keeps(class) {
		if f.whole {
			s.omit(OmittedWords, "").Count++
		} else {
			s.omit(OmittedParts, "").Count++
		}
		return
	}
	s.kept[class]++

	m := Match{
		Kind: c.kind, Row: waiting.Ref{Database: database, InOutbox: c.inOutbox, ID: c.ID},
		Key: c.Label, Place: c.Place, State: c.State, At: c.At, Field: f.field, Excerpt: f.excerpt, Whole: f.whole,
		inHistory: inHistory,
	}
	if m.Whole {
		s.Words = append(s.Words, m)
	} else {
		s.Parts = append(s.Parts, m)
	}
}

func (s *textSearch) keeps(class matchClass) int {
	switch {
	case s.full:
		return keptWhenFull
	case class.whole:
		return keptWords
	default:
		return keptParts
	}
}

func (s *textSearch) sorted() Search {
	byKind := func(a, b Match) int { return slices.Index(matchOrder, a.Kind) - slices.Index(matchOrder, b.Kind) }
	slices.SortStableFunc(s.Words, byKind)
	slices.SortStableFunc(s.Parts, byKind)
	s.CanGoOn = !s.full && slices.ContainsFunc(s.Omissions, Omission.endsWithFullSearch)

	return s.Search
}
