package health

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Health is the state of the whole system. See Problems and Headline.
type Health struct {
	// At is when it was read, and Span how far the History of its queues looks back.
	At   time.Time
	Span history.Span

	Queues []queues.Queue
	// Endpoints are the consumers of HTTP requests and of App.Once. They have no Broker, Delay, retries or letters.
	Endpoints []queues.Queue
	Unread    []UnreadTopic
	Restarts  []Restarts
	Outboxes  []OutboxHealth
	Uncertain []ledgers.UncertainCalls
	Order     []WaitingGroups
	// Missing has the consumers that lack some of the latest sent messages, see Sample.
	Missing []reconcile.Compared
	// ComparedAt is when Missing was found. It is before At in a large system, and zero if nothing was compared.
	ComparedAt time.Time
	Recovering []Recovering
	// Retired consumers are among the Queues only while something waits for them.
	Retired []RetiredConsumer
	// Instances run now. Each is listed once, also one that only publishes.
	Instances []queues.Instance
	// Silent has the silent instances that are problems. Less worrying ones are among the Caveats and Notices.
	Silent  []SilentInstance
	Unknown []system.Unknown
	// Caveats say what is not known although its server answers. Unasked adds to them.
	Caveats []Caveat
	// Notices are risks that running instances have found. They are no Problems: nothing may have gone wrong yet.
	Notices []Notice
	// Undecided says that a look after UntouchedAfter, with the same Memory, will know more.
	Undecided bool
	// Partial says that some counts have stopped at system.RowLimit. The Caveats name them. See ReadBounded.
	Partial bool

	rowLimit            int // 0 means none
	tableQueues         []tableQueue
	losses              problem.List
	lossySettings       []Notice // they are problems
	embedded, keepsSent bool
}

// Dead counts all open dead letters.
func (h Health) Dead() int64 {
	n := queues.BacklogOf(h.Queues).Count()
	for _, q := range h.Queues {
		n += q.Letters
	}

	return n
}

// Unasked returns the queues of which nothing was counted.
func (h Health) Unasked() queues.Unasked {
	counted := func(q queues.Queue) bool { return q.Sampled() && q.LacksOnlyBacklog() }
	return slices.DeleteFunc(queues.BacklogOf(h.Queues).Unasked, counted)
}

// Unconnected is Unasked for advice on connecting to a broker. It is empty if the broker's counts have failed, because a
// URL would not help then.
func (h Health) Unconnected() queues.Unasked {
	if h.Lacks(system.TheBroker, "") || h.Lacks(system.QueuedTable, "") {
		return nil
	}

	return h.Unasked()
}

// OutboxHealth says what a service did not send.
type OutboxHealth struct {
	Database string    `json:"outbox"`
	Waiting  int64     `json:"waiting"`
	Oldest   time.Time `json:"oldest,omitzero"`
	Aside    int64     `json:"aside"`
	Relay    string    `json:"relay"`
	Unrouted []string  `json:"unrouted,omitempty"` // topics that no queue takes yet
	// Withheld is how many of Aside wait for a recovery's comparison.
	Withheld int64 `json:"withheld,omitempty"`
	// Parked is how many of Aside leave by themselves once a queue takes them.
	Parked int64 `json:"parked,omitempty"`
	// Copy is nil unless the database may be a copy, and withholds work.
	Copy *environment.Finding `json:"copy,omitempty"`
	// Setbacks say why its relay cannot send.
	Setbacks []history.Setback `json:"setbacks,omitempty"`
	// Partial says that Waiting is a lower bound.
	Partial bool `json:"partial,omitempty"`
	// Timers is nil if a wrapper hides them. They cause no problem, so their count always stops at system.RowLimit.
	Timers *outboxlink.Timers `json:"timers,omitempty"`
	// Left is nil unless the database belongs to a Watermill application, and all its parts were read.
	Left *Left `json:"left,omitempty"`

	refusedTopic string // empty unless all refused messages have this topic
	// followsShutdown says that an instance, perhaps with the relay, has shut down a moment ago.
	followsShutdown bool
}

// CountRefused returns how many of Aside the broker has refused, so that they need an operator.
func (o OutboxHealth) CountRefused() int64 { return o.Aside - o.Withheld - o.Parked }

// UnroutedText says which topics wait for a queue, or is empty.
func UnroutedText(topics []string) string {
	if len(topics) == 0 {
		return ""
	}

	quoted := make([]string, len(topics))
	for i, topic := range topics {
		quoted[i] = strconv.Quote(topic)
	}
	return "no queue takes " + strings.Join(quoted, ", ") + " yet: start the consumer, or bind a queue"
}

// Read reads as much of the state as it can, with the history of an hour. The memory can be nil.
func Read(ctx context.Context, s *system.System, memory *Memory) Health {
	return ReadOver(ctx, s, memory, history.Hour)
}

// ReadOver is Read with the history of a span. The Problems do not depend on it.
func ReadOver(ctx context.Context, s *system.System, memory *Memory, span history.Span) Health {
	h := look(ctx, s, memory, span, 0)
	h.readMissing(ctx, s, memory)

	return h
}

// ReadBounded is ReadOver for people: it stops counting a backlog at system.RowLimit. A Partial result always has
// Problems, because only all rows can prove that there are none. Metrics and decisions need Read.
func ReadBounded(ctx context.Context, s *system.System, memory *Memory, span history.Span) Health {
	h := look(ctx, s, memory, span, system.RowLimit)
	if h.Partial && len(h.Problems()) == 0 {
		return ReadOver(ctx, s, memory, span)
	}
	h.readMissing(ctx, s, memory)

	return h
}

// Reader is ReadOver or ReadBounded.
type Reader func(ctx context.Context, s *system.System, memory *Memory, span history.Span) Health

// look reads everything but the comparison with sent messages.
func look(ctx context.Context, s *system.System, memory *Memory, span history.Span, rowLimit int) Health {
	h := Health{At: time.Now(), Span: span, Unknown: slices.Clone(s.Unknown), embedded: s.Embedded, rowLimit: rowLimit}
	b := countOnce(s, memory)
	h.readStored(ctx, s, b, memory)
	h.judgeHandBacks(ctx, s)
	h.dropRetired()

	for _, d := range s.Databases { // after all outboxes, which have the retries
		limited, cancel := context.WithTimeout(ctx, s.Timeout)
		if err := h.readConsumers(limited, d); err != nil {
			h.Unknown = append(h.Unknown, d.Unreachable(system.PartHistory, err))
		} else if err := h.readUnread(limited, d, b); err != nil {
			h.Unknown = append(h.Unknown, d.Unreachable(system.PartHistory, err))
		}
		cancel()
	}
	h.excuseHandBacks()
	h.explainOutboxes()
	h.explainAbsence()
	h.noteHandovers()
	h.noteUncounted()
	h.confirmSuspicions(memory)
	h.judgeStored()
	for _, d := range s.Databases {
		limited, cancel := context.WithTimeout(ctx, s.Timeout)
		h.explainSilence(limited, d)
		h.noteBlocker(limited, d)
		h.offerRetirements(limited, d)
		h.sumUpLeft(limited, d)
		cancel()
	}
	h.excuseStandstills()
	h.probeBroker(ctx, s)
	h.markStalled()

	return h
}

// readStored reads the queues, and the work that waits in the databases. The broker and the memory can be nil.
func (h *Health) readStored(ctx context.Context, s *system.System, b dlq.Broker, memory *Memory) {
	h.readQueues(ctx, s, b)
	h.readOwn(ctx, s, b)
	h.countRetryQueues()

	for _, d := range s.Databases {
		// Each part has its own time, so that a slow part does not make the next parts look slow.
		read := func(part system.Part, read func(context.Context, system.Database) error) {
			limited, cancel := context.WithTimeout(ctx, s.Timeout)
			defer cancel()
			if err := read(limited, d); err != nil {
				h.Unknown = append(h.Unknown, d.Unreachable(part, err))
			}
		}

		read(system.PartOutbox, func(ctx context.Context, d system.Database) error {
			if err := h.readOutbox(ctx, d); err != nil || d.Outbox == nil {
				return err
			}
			return cmp.Or(h.readRetries(ctx, d, memory), h.readStops(ctx, d))
		})
		read(system.PartCalls, h.readCalls)
		read(system.PartOrdering, h.readOrder)
		read(system.PartRestores, h.readRestore)
	}
	h.recountLags(ctx, s)
}

func (h *Health) readQueues(ctx context.Context, s *system.System, b dlq.Broker) {
	if !s.Lacks(system.LettersTable, "") {
		all, err := s.Letters.Status(ctx, b)
		if unknown, ok := errors.AsType[system.Unknown](err); ok {
			h.Unknown = append(h.Unknown, unknown)
			all, err = s.Letters.Status(ctx, nil)
		}
		if err == nil {
			h.Queues = queues.Named(s, all)
			return
		}
		h.Unknown = append(h.Unknown, system.Unknown{Kind: system.LettersTable, Err: err})
	}

	all, err := private.Of(s.Letters).Queues(ctx, nil) // which reads only the inboxes
	if err != nil {
		h.Unknown = append(h.Unknown, system.Unknown{Kind: system.TheRegistry, Err: err})
	}
	h.Queues = queues.Named(s, all)
}

func (h *Health) readOwn(ctx context.Context, s *system.System, b dlq.Broker) {
	if h.Lacks(system.TheBroker, "") {
		b = nil
	}

	queues, unknown := queues.AddOwn(ctx, s, h.Queues, b)
	h.Queues, h.Unknown = queues, append(h.Unknown, unknown...)
}

// Lacks reports whether a part is among the Unknown.
func (h Health) Lacks(kind system.Part, name string) bool {
	return slices.ContainsFunc(h.Unknown, func(u system.Unknown) bool { return u.About(kind, name) })
}

func (h *Health) readOutbox(ctx context.Context, d system.Database) (err error) {
	if d.Outbox == nil {
		return nil
	}

	o := OutboxHealth{Database: d.Name}
	if o.Waiting, o.Oldest, err = d.Bounded.Waiting(ctx, h.rowLimit); err != nil {
		return err
	}
	o.Partial = h.rowLimit > 0 && o.Waiting >= int64(h.rowLimit)
	if o.Partial {
		h.notePartial(d.Name, "unsent messages")
	}
	timers, err := d.Bounded.Timers(ctx, system.RowLimit)
	if err != nil {
		return err
	}
	o.Timers = &timers
	if o.Aside, err = d.Outbox.CountAside(ctx); err != nil {
		return err
	}
	if o.Aside > 0 {
		if o.Withheld, err = recovery.CountWithheld(ctx, d.Link.Outbox); err != nil {
			return err
		}
		o.Withheld = min(o.Withheld, o.Aside)
		if o.Parked, err = outboxlink.Of(d.Outbox).CountParked(ctx); err != nil {
			return err
		}
		o.Parked = min(o.Parked, o.Aside-o.Withheld)
	}
	if o.CountRefused() > 0 {
		if o.refusedTopic, err = d.RefusedTopic(ctx); err != nil {
			return err
		}
	}
	found, err := environment.Inspect(ctx, d.Link.Outbox)
	if err != nil {
		return err
	}
	if found.NeedsDecision() {
		o.Copy = &found
	}
	if o.Relay, err = d.Outbox.Target(ctx); err != nil {
		return err
	}
	if o.Waiting+o.Parked > 0 {
		if o.Unrouted, err = outboxlink.Of(d.Outbox).Unrouted(ctx); err != nil {
			return err
		}
		if o.Setbacks, err = d.Setbacks(ctx); err != nil {
			return err
		}
	}
	h.Outboxes = append(h.Outboxes, o)

	return nil
}

func (h *Health) readCalls(ctx context.Context, d system.Database) error {
	uncertain, err := ledgers.UncertainUpTo(ctx, d, h.rowLimit)
	h.Uncertain = append(h.Uncertain, uncertain...)
	if len(uncertain) > 0 && uncertain[0].Partial {
		h.notePartial(d.Name, "uncertain calls")
	}

	return err
}

// notePartial says that a count has stopped at the limit.
func (h *Health) notePartial(database, what string) {
	h.Partial = true
	h.caveatf(database, "the number of %s in %s: counting stopped at %d, so there may be more, and more problems. "+
		"To count all: %s", what, system.NameOr(database, "the database"), h.rowLimit, advice.Status.Flags("--full"))
}
