package ops

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// Health is the state of the whole system. See Problems and Headline.
type Health struct {
	// At is when it was read, and Span how far the History of its queues looks back.
	At   time.Time
	Span history.Span

	Queues    []Queue
	Outboxes  []OutboxHealth
	Uncertain []UncertainCalls
	Order     []WaitingGroups
	// Missing has the consumers that lack some of the latest sent messages, see HealthSample.
	Missing []Compared
	// ComparedAt is when Missing was found. It is before At in a large system, and zero if nothing was compared.
	ComparedAt time.Time
	Recovering []Recovering
	// Instances run now. Each is listed once, also one that only publishes.
	Instances []Instance
	Unknown   []Unknown
	// Caveats say what is not known although its server answers. Unasked adds to them.
	Caveats []Caveat
	// Notices are risks that running instances have found. They are no Problems: nothing may have gone wrong yet.
	Notices []Notice
	// Undecided says that a look after UntouchedAfter, with the same Memory, will know more.
	Undecided bool

	embedded, keepsSent bool
}

// Queue with its consumer and dead letters.
type Queue struct {
	dlq.Status

	// Name as the broker knows it, if it is in the broker's virtual host.
	Name string
	// Tables is set if an OwnTable has some of its letters. Status then has their sum.
	Tables []Share

	// Service of its consumer. Empty if it has none.
	Service string
	// Instances run its consumer now. Their Stalls are those of this consumer.
	Instances []Instance
	// History over the Span. Nil if it is not known: Rate and LastError say nothing then.
	History *history.Consumer
	// Rate is that of the last minutes.
	Rate Rate
	// LastError in the Span, or nil.
	LastError *history.Failure
	Retries   Retries
	// Failing is nil unless too many of its messages fail.
	Failing *Failing
	// Former is the queue that a Failing consumer has left lately, if any. Retries does not count its retry queues.
	Former string
	// Untouched says that messages wait, and its running consumer takes none.
	Untouched bool
	// Observes says that its consumer is in mode observe, and so runs duplicates. That is no Problem: it may be meant.
	Observes bool

	idle bool // it looks Untouched at this moment
}

// Retired reports whether an operator has paused the consumer, and its queue was deleted. Messages in its retry queues
// have nowhere to go then, so they need the operator.
func (q Queue) Retired() bool {
	return q.State == dlq.PausedByOperator && q.Broker != nil && q.Broker.Missing && q.Broker.Retrying == 0
}

// Down reports whether the consumer should run, and does not.
func (q Queue) Down() bool { return q.KnownState() != "" && q.State != dlq.Runs && !q.Retired() }

// KnownState is State, or "" if no inbox has the consumer and the broker cannot tell.
func (q Queue) KnownState() dlq.ConsumerState {
	if q.Consumer == "" && (q.Broker == nil || q.Name == Nameless) {
		return ""
	}

	return q.State
}

// Label is Name, with its broker unless that is RabbitMQ.
func (q Queue) Label() string { return Label(q.Name, q.BrokerName) }

// Label names a queue for operators.
func Label(queue, broker string) string {
	if broker == "" || broker == port.Unnamed {
		return queue
	}

	return queue + " (" + broker + ")"
}

// MayHaveMore reports that dead letters may be in a broker other than RabbitMQ, which has not counted them.
func (q Queue) MayHaveMore() bool { return q.Broker == nil && q.BrokerName != "" }

// Blind reports that the consumer's dead letter queue was not found. Other brokers than RabbitMQ declare its name, and
// may create it on first use.
func (q Queue) Blind() bool {
	return q.Consumer != "" && q.BrokerName == "" && q.Broker != nil && !q.Broker.Missing && q.Broker.NoDeadLetterQueue
}

// Dead counts all open dead letters.
func (h Health) Dead() int64 {
	n := backlogOf(h.Queues).Count()
	for _, q := range h.Queues {
		n += q.Letters
	}

	return n
}

// Unasked returns the queues of which nothing was counted.
func (h Health) Unasked() Unasked { return backlogOf(h.Queues).Unasked }

// OutboxHealth says what a service did not send.
type OutboxHealth struct {
	Database string    `json:"outbox"`
	Waiting  int64     `json:"waiting"`
	Oldest   time.Time `json:"oldest,omitzero"`
	Aside    int64     `json:"aside"`
	Relay    string    `json:"relay"`
	Unrouted []string  `json:"unrouted,omitempty"` // topics that no queue takes yet
	// Setbacks say why its relay cannot send.
	Setbacks []history.Setback `json:"setbacks,omitempty"`
}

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

// UncertainCalls of one consumer.
type UncertainCalls struct {
	Database string    `json:"calls"`
	Consumer string    `json:"consumer"`
	Count    int64     `json:"uncertain"`
	Since    time.Time `json:"since"`
}

var errOutboxWrapped = errors.New("it has only some methods of an outbox: pass the *outbox.Outbox itself, or embed it")

// Health reads as much of the state as it can, with the history of an hour. The memory can be nil.
func (s *System) Health(ctx context.Context, memory *Memory) Health {
	return s.HealthOver(ctx, memory, history.Hour)
}

// HealthOver is Health with the history of a span. The Problems do not depend on it.
func (s *System) HealthOver(ctx context.Context, memory *Memory, span history.Span) Health {
	h := Health{At: time.Now(), Span: span, Unknown: slices.Clone(s.Unknown), embedded: s.Embedded}
	b := s.countOnce(memory)
	h.readQueues(ctx, s, b)
	h.readOwn(ctx, s, b)
	h.countRetryQueues()

	for _, d := range s.Databases {
		limited, cancel := context.WithTimeout(ctx, s.Timeout)
		if err := h.readOutbox(limited, d); err != nil {
			h.Unknown = append(h.Unknown, d.unknown(PartOutbox, err))
		}
		uncertain, err := d.Uncertain(limited)
		if h.Uncertain = append(h.Uncertain, uncertain...); err != nil {
			h.Unknown = append(h.Unknown, d.unknown(PartCalls, err))
		}
		if err := h.readOrder(limited, d); err != nil {
			h.Unknown = append(h.Unknown, d.unknown(PartOrdering, err))
		}
		if err := h.readRestore(limited, d); err != nil {
			h.Unknown = append(h.Unknown, d.unknown(PartRestores, err))
		}
		cancel()
	}
	for _, d := range s.Databases { // after all outboxes, which have the retries
		limited, cancel := context.WithTimeout(ctx, s.Timeout)
		if err := h.readConsumers(limited, d); err != nil {
			h.Unknown = append(h.Unknown, d.unknown(PartHistory, err))
		}
		cancel()
	}
	h.explainOutboxes()
	h.noteUncounted()
	h.watchBacklogs(memory)
	h.readMissing(ctx, s, memory)

	return h
}

func (h *Health) readQueues(ctx context.Context, s *System, b dlq.Broker) {
	if !s.Lacks(LettersTable, "") {
		all, err := s.Letters.Status(ctx, b)
		if unknown, ok := errors.AsType[Unknown](err); ok {
			h.Unknown = append(h.Unknown, unknown)
			all, err = s.Letters.Status(ctx, nil)
		}
		if err == nil {
			h.Queues = s.named(all)
			return
		}
		h.Unknown = append(h.Unknown, Unknown{Kind: LettersTable, Err: err})
	}

	all, err := s.Letters.Queues(ctx, nil) // which reads only the inboxes
	if err != nil {
		h.Unknown = append(h.Unknown, Unknown{Kind: TheRegistry, Err: err})
	}
	h.Queues = s.named(all)
}

func (h *Health) readOwn(ctx context.Context, s *System, b dlq.Broker) {
	if h.Lacks(TheBroker, "") {
		b = nil
	}

	queues, unknown := s.addOwn(ctx, h.Queues, b)
	h.Queues, h.Unknown = queues, append(h.Unknown, unknown...)
}

// Lacks reports whether a part is among the Unknown.
func (h Health) Lacks(kind Part, name string) bool {
	return slices.ContainsFunc(h.Unknown, func(u Unknown) bool { return u.About(kind, name) })
}

func (h *Health) readOutbox(ctx context.Context, d Database) (err error) {
	if d.Outbox == nil {
		return nil
	}
	box := d.Monitor
	if box == nil {
		return errOutboxWrapped
	}

	o := OutboxHealth{Database: d.Name}
	if o.Waiting, o.Oldest, err = box.Waiting(ctx); err != nil {
		return err
	}
	if o.Aside, err = box.CountAside(ctx); err != nil {
		return err
	}
	if o.Relay, err = box.Target(ctx); err != nil {
		return err
	}
	if d.Routes != nil && o.Waiting > 0 {
		if o.Unrouted, err = d.Routes.Unrouted(ctx); err != nil {
			return err
		}
	}
	if o.Waiting > 0 {
		if o.Setbacks, err = d.Setbacks(ctx); err != nil {
			return err
		}
	}
	h.Outboxes = append(h.Outboxes, o)

	return h.readRetries(ctx, d)
}

// Uncertain counts the uncertain calls of a database by consumer. With an error, it returns the counts so far.
func (d Database) Uncertain(ctx context.Context) (all []UncertainCalls, err error) {
	if d.Calls == nil {
		return nil, nil
	}

	index := make(map[string]int) // by consumer
	for call, err := range EachCall(ctx, d.Calls, "uncertain") {
		if err != nil {
			return all, err
		}
		if _, ok := index[call.Consumer]; !ok {
			index[call.Consumer] = len(all)
			all = append(all, UncertainCalls{Database: d.Name, Consumer: call.Consumer, Since: call.First})
		}
		all[index[call.Consumer]].Count++
	}

	return all, nil
}
