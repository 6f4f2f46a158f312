package groups

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// maxCounted limits the memory with which Advanced.Raised counts each counter once.
const maxCounted = 1 << 20

// Stream is one that an operator declares for a producer.
type Stream struct {
	Name string
	// Consumer, if any, has groups of this stream that do not say so.
	Consumer string
}

// Advanced is the result of AdvanceCounters.
type Advanced struct {
	Producer string `json:"producer"`
	DryRun   bool   `json:"dry_run"`
	// Streams of the producer that numbers were found for.
	Streams []string `json:"streams"`
	// Raised counts the counters that were behind, or missing.
	Raised int64 `json:"raised"`
	// Readers are the ordered consumers that read the producer, or may.
	Readers []Reader `json:"readers"`
	// Unmapped groups were left out, and may be the producer's.
	Unmapped []Unmapped `json:"unmapped,omitempty"`
	// Unknown lists what could not be read. Its numbers were left out.
	Unknown []system.Unknown `json:"-"`
}

// Reader is an ordered consumer. Numbers that are still in its queues are not seen.
type Reader struct {
	Database string `json:"database"`
	Consumer string `json:"consumer"`
	// Asked reports whether the broker has counted its queues.
	Asked bool `json:"asked"`
	// Pending says what it has in the broker, and what to do. It is empty if there is nothing.
	Pending advice.Text `json:"pending,omitempty"`
}

// Unmapped are groups of one consumer that were left out for one reason.
type Unmapped struct {
	Database string      `json:"database"`
	Consumer string      `json:"consumer"`
	Groups   int64       `json:"groups"`
	Example  string      `json:"example"`
	Why      string      `json:"why"`
	Fix      advice.Text `json:"fix"`
}

func (u Unmapped) String() string { return u.Advice().String() }

// Advice names the groups, the reason and the fix.
func (u Unmapped) Advice() advice.Text {
	return advice.Textf("%s of %s, such as %q: %s. %s",
		advice.Plural(u.Groups, "group"), u.Consumer, u.Example, u.Why, u.Fix)
}

// advance is one call of AdvanceCounters.
type advance struct {
	*system.System

	report   Advanced
	database string // the random name of the producer's
	declared []Stream
	box      numbering.Outbox
	copies   []outboxCopy
	action   *numbering.Action // nil once it is recorded

	names      map[int64]string // of counters, by hash: also of other databases, and some that do not exist
	streams    map[string]*streamUse
	pending    map[string]int64      // by key
	pendingUse map[string]*streamUse // the stream of each pending key
	counted    map[uint64]bool
	seed       maphash.Seed
	failed     error // of the producer's database
}

// AdvanceCounters raises the counters of a restored producer to the highest numbers that any consumer has applied,
// skipped, held, deferred or dead-lettered. It lowers none, and can be repeated. producer names a Database.
//
// Call it while the producer numbers nothing, and after the queues of the Readers have drained.
func AdvanceCounters(
	ctx context.Context, s *system.System, producer string, dryRun bool, note inbox.Note, declared ...Stream,
) (Advanced, error) {
	a := &advance{
		System: s, declared: declared, seed: maphash.MakeSeed(),
		report: Advanced{Producer: producer, DryRun: dryRun, Readers: []Reader{}, Unknown: slices.Clone(s.Unknown)},
		action: &numbering.Action{Who: note.Who, Why: note.Why, What: "order-advance", Detail: "counters raised to those of consumers"},
		names:  map[int64]string{}, streams: map[string]*streamUse{}, counted: map[uint64]bool{},
		pending: map[string]int64{}, pendingUse: map[string]*streamUse{},
	}
	if !dryRun && (strings.TrimSpace(note.Who) == "" || strings.TrimSpace(note.Why) == "") {
		return a.report, dlq.ErrNoNote
	}

	at := slices.IndexFunc(s.Databases, func(d system.Database) bool { return d.Name == producer && d.Link != nil })
	if at < 0 {
		var names []string
		for _, d := range s.Databases {
			names = append(names, d.Name)
		}
		return a.report, fmt.Errorf("database %q is unreachable, or has no outbox: check its name among %q", producer, names)
	}
	d, link := s.Databases[at], s.Databases[at].Link
	if a.box, a.failed = numbering.OpenOutbox(ctx, link.Pool); a.failed != nil {
		return a.report, d.Explained(a.failed)
	}

	a.database = link.Database
	err := a.findCopies(ctx, d)
	if err == nil && len(a.copies) > 0 && !dryRun { // a refusal must come before the first change
		_, err = AdvanceCounters(ctx, s, producer, true, note, declared...)
	}
	if err != nil {
		return a.report, err
	}

	err = a.run(ctx)
	if a.flush(ctx); a.failed != nil {
		err = d.Explained(a.failed)
	}
	a.report.Streams = append([]string{}, slices.Sorted(maps.Keys(a.streams))...)
	a.report.Streams = slices.DeleteFunc(a.report.Streams, a.onlyCopiesOwn)

	return a.report, errors.Join(err, a.checkRivals(), ctx.Err())
}

// run reads the places of a message in the order in which it passes them.
func (a *advance) run(ctx context.Context) error {
	var consumers []*reader
	for _, d := range a.Databases {
		all, err := OrderedIn(ctx, a.System, d)
		a.lacks(d, system.PartOrdering, err)
		for _, o := range all {
			if numbering.Counted(o.Number) {
				consumers = append(consumers, &reader{Ordered: o, seen: map[int64]bool{}})
			}
		}
	}
	for _, stream := range a.declared {
		if stream.Consumer != "" && !slices.ContainsFunc(consumers, func(r *reader) bool { return r.Row.Name == stream.Consumer }) {
			return fmt.Errorf("no consumer %q reads the numbers of an outbox: check the name", stream.Consumer)
		}
	}

	for _, d := range a.Databases {
		a.lacks(d, system.PartOutbox, d.EachUnsent(ctx, false, func(u numbering.Unsent) error {
			a.message(ctx, u.Message.Metadata.Get)
			return a.failed
		}))
	}
	queues, err := QueuesOfGaps(ctx, a.System)
	if unknown, ok := errors.AsType[system.Unknown](err); ok {
		a.report.Unknown = append(a.report.Unknown, unknown)
	} else if err != nil {
		return err
	}
	if err := a.letters(ctx, consumers); err != nil {
		a.report.Unknown = append(a.report.Unknown, system.Unknown{Kind: system.LettersTable, Err: err})
	}

	for _, r := range consumers {
		a.lacks(r.DB, system.PartOrdering, a.meet(ctx, r))
	}
	a.findNames(ctx, consumers)
	for _, r := range consumers {
		a.lacks(r.DB, system.PartOrdering, a.positions(ctx, r))
		if a.flush(ctx); a.reads(r) {
			a.report.Readers = append(a.report.Readers, readerOf(r.Ordered, queues))
		}
	}

	return nil
}

func (a *advance) lacks(d system.Database, part system.Part, err error) {
	if err != nil && a.failed == nil {
		a.report.Unknown = system.AppendUnknown(a.report.Unknown, d.Unreachable(part, err))
	}
}

// letters also counts discarded ones, whose numbers their groups must still pass.
func (a *advance) letters(ctx context.Context, consumers []*reader) error {
	visit := func(l *dlq.Letter, m inbox.Message) {
		hash := a.message(ctx, numbering.Headers(m))
		for _, r := range consumers {
			if hash != 0 && slices.Contains(r.names(), l.Consumer) {
				r.seen[hash] = true
			}
		}
	}

	read := make(map[*dlq.Letters]bool)
	for _, r := range consumers {
		for _, table := range r.LetterTables {
			if read[table.Letters] {
				continue
			}
			if err := eachLetter(ctx, table.Letters, dlq.Filter{}, visit); err != nil {
				return err
			}
			read[table.Letters] = true
		}
	}

	return nil
}

// message raises the counter of a message if that is the producer's. It returns the hash of the counter.
func (a *advance) message(ctx context.Context, header func(string) string) int64 {
	name := numbering.NameOf(header)
	n, numbered := numbering.Parse(header(wire.HeaderNumber))
	group := header(wire.HeaderGroup)
	if stream, ours := numbering.Stream(name, a.database); ours && numbered && group != "" {
		a.raise(ctx, stream, numbering.CounterOf(stream, group).Key, n)
	}

	return a.learn(name)
}

func (a *advance) learn(name string) (hash int64) {
	if hash = numbering.Hash(name); hash != 0 {
		a.names[hash] = name
	}

	return hash
}

func (a *advance) raise(ctx context.Context, stream, key string, n int64) {
	if n < 1 || a.failed != nil {
		return
	}

	if a.streams[stream] == nil {
		a.streams[stream] = new(streamUse)
	}
	a.pendingUse[key], a.pending[key] = a.streams[stream], max(a.pending[key], n)
	if len(a.pending) >= numbering.Page {
		a.flush(ctx)
	}
}

func (a *advance) flush(ctx context.Context) {
	if a.failed != nil {
		return
	}
	defer clear(a.pending)
	defer clear(a.pendingUse)

	last, err := a.box.Last(ctx, slices.Collect(maps.Keys(a.pending)))
	if err == nil {
		err = a.dropForeign(ctx, last)
	}
	maps.DeleteFunc(a.pending, func(key string, n int64) bool { return last[key] >= n })
	if err == nil && len(a.pending) > 0 && !a.report.DryRun {
		a.action, err = nil, a.box.Raise(ctx, a.pending, a.action)
	}
	if a.failed = err; err != nil {
		return
	}

	for key := range a.pending {
		hash := maphash.String(a.seed, key)
		if !a.counted[hash] {
			a.report.Raised++
		}
		if len(a.counted) < maxCounted {
			a.counted[hash] = true
		}
	}
}

func readerOf(o Ordered, queues []queues.Queue) Reader {
	b := InBrokerOf(queues, o.Row.Name, nil)
	r := Reader{Database: o.DB.Name, Consumer: o.Row.Name, Asked: b.Asked}
	switch {
	case b.Dead > 0:
		r.Pending = advice.Textf("%s: first %s",
			advice.Plural(b.Dead, "uncollected dead letter"), advice.CollectAll.With(b.deadIn...))
	case b.Waiting+b.retrying > 0:
		r.Pending = advice.Textf("%s in its queues: wait until it has taken them",
			advice.Plural(b.Waiting+b.retrying, "message"))
	}

	return r
}
