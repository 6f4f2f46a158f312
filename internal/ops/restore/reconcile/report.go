package reconcile

import (
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// DefaultGrace is the default of Selection.Grace: twice the default deadline of a handler.
const DefaultGrace = 2 * time.Minute

// Selection chooses consumers, and the sent messages that they are compared with. The zero value chooses all.
type Selection struct {
	// Database and Consumer are names. An empty one chooses all.
	Database, Consumer string
	// Topics replace those of the subscriptions. They need a Consumer.
	Topics []string
	// From names the databases whose messages count, whatever broker they went to. Without it, all databases count,
	// but only with what they sent to the consumer's broker. DATABASE/PUBLISHER names one publisher of a Watermill application.
	From []string
	// AllSources declares that the consumers read every Source of their topics.
	AllSources bool
	// Since defaults to the cutoff of the consumer's last purge, or else to its first registration. Until defaults to now.
	Since, Until time.Time
	// Newest limits the comparison to about so many of each producer's latest messages. 0 means all.
	Newest int
	// Grace is how long a message may be on its way without a trace, as when it is prefetched. Defaults to DefaultGrace.
	Grace time.Duration
	// Peek is how many messages at the head of a stopped consumer's queue are read and returned. It needs System.Transport.
	Peek int

	// Restored asks for all that a restore may have lost, also before the cutoff of a purge.
	Restored bool
	Declared Declared
	// PeriodsReported leaves out the notes on periods without KeepSent.
	PeriodsReported bool
}

// MissingMessage is a sent message that a consumer does not have, and that is in none of its queues.
type MissingMessage struct {
	Database string `json:"database"`
	Consumer string `json:"consumer"`
	// Producer is the database that keeps the message.
	Producer string `json:"producer"`
	Topic    string `json:"topic"`
	EventID  string `json:"event_id"`
	// Key is in stored form. It is empty if the message has none, or only the consumer can tell it.
	Key    string    `json:"key,omitempty"`
	SentAt time.Time `json:"sent_at"`
}

// Tally says what became of the messages for one consumer. Sent is the sum of the other numbers.
type Tally struct {
	Sent      int64 `json:"sent"`
	Processed int64 `json:"processed"`
	// Dead are dead letters that wait for an operator, or that one has discarded.
	Dead int64 `json:"dead"`
	// Held wait for their turn.
	Held int64 `json:"held"`
	// Skipped by the consumer, or by an operator who gave up their numbers.
	Skipped int64 `json:"skipped"`
	Expired int64 `json:"expired"`
	// Split have a claim that was committed without all of its writes. No replay repairs them.
	Split int64 `json:"split"`
	// Purged have no claim, but may have had one.
	Purged int64 `json:"possibly_purged"`
	// Retrying wait for a delayed retry, or for the outcome of a call.
	Retrying int64 `json:"retrying"`
	// Queued may still be on their way.
	Queued  int64 `json:"possibly_queued"`
	Missing int64 `json:"missing"`
}

// Compared is the result for one consumer.
type Compared struct {
	Database string   `json:"database"`
	Consumer string   `json:"consumer"`
	Topics   []string `json:"topics,omitempty"`
	// Since is the beginning of the period.
	Since time.Time `json:"since,omitzero"`

	Tally

	// FirstMissing and LastMissing are times of sending.
	FirstMissing time.Time `json:"first_missing,omitzero"`
	LastMissing  time.Time `json:"last_missing,omitzero"`
	// Unnamed is how many of Queued are missing at least, although it is not known which.
	Unnamed int64 `json:"missing_unnamed,omitempty"`
	// WhyQueued says why Queued are not taken for missing.
	WhyQueued advice.Text `json:"why_queued,omitempty"`
	// NotCompared says why the consumer was left out, and what to do.
	NotCompared advice.Text `json:"not_compared,omitempty"`
	// Notes say what the comparison could not see.
	Notes []advice.Text `json:"notes,omitempty"`
	// Fix is the command that sends the missing messages.
	Fix advice.Text `json:"fix,omitempty"`

	// Earlier counts the messages that were left out because they are older than Registered, its first registration.
	Earlier    int64     `json:"-"`
	Registered time.Time `json:"-"`
}

// Producer is a database that keeps sent messages.
type Producer struct {
	Database string `json:"producer"`
	// Oldest is how far back they reach. It is zero if there are none.
	Oldest time.Time `json:"kept_since,omitzero"`
	// Last is the ID of the newest message that was compared.
	Last int64 `json:"-"`
	// Unread are its topics that no known consumer reads. They are looked for only if all consumers are chosen.
	Unread []string `json:"unread_topics,omitempty"`
}

// Reconciliation is the result of Run.
type Reconciliation struct {
	Consumers []Compared
	Producers []Producer
	// AllRetired says that Consumers is empty because all are retired.
	AllRetired bool
	// Unknown lists what could not be read.
	Unknown []system.Unknown
}

// Total sums up all consumers.
func (r Reconciliation) Total() (sum Tally) {
	for _, c := range r.Consumers {
		t := c.Tally
		sum = Tally{
			sum.Sent + t.Sent, sum.Processed + t.Processed, sum.Dead + t.Dead, sum.Held + t.Held, sum.Skipped + t.Skipped,
			sum.Expired + t.Expired, sum.Split + t.Split, sum.Purged + t.Purged, sum.Retrying + t.Retrying,
			sum.Queued + t.Queued, sum.Missing + t.Missing,
		}
	}

	return sum
}

// Problems are missing messages and split claims.
func (r Reconciliation) Problems() []problem.Problem {
	var p problem.List
	for _, c := range r.Consumers {
		if n := c.Missing + c.Unnamed; n > 0 {
			p.Addf(problem.Problem{Area: problem.InConsumer}, "%s: %s missing; unless its database was restored: %s", c.Consumer, advice.Plural(n, "sent message"), c.Fix)
		}
		if c.Split > 0 {
			p.Addf(problem.Problem{Area: problem.InConsumer}, "%s: %s committed without all writes", c.Consumer, advice.Plural(c.Split, "claim"))
		}
	}

	return p
}

// Remarks are all sentences about a consumer.
func (c Compared) Remarks() (all []advice.Text) {
	if c.NotCompared != nil {
		all = append(all, advice.Textf("not compared: %s", c.NotCompared))
	}
	if c.Queued > 0 {
		all = append(all, advice.Textf("%s possibly queued: %s", advice.Plural(c.Queued, "message"), c.WhyQueued))
	}
	if c.Unnamed > 0 {
		all = append(all, advice.Textf("at least %d of these are missing, but it is not known which", c.Unnamed))
	}
	if c.Split > 0 {
		all = append(all, advice.Textf("%s committed without all writes: see %s",
			advice.Plural(c.Split, "claim"), advice.InboxStats))
	}

	return append(all, c.Notes...)
}

// Declared is what a restored database has forgotten, and only an operator knows. A recovery asks for it if it matters.
type Declared struct {
	// BackupAt is a time up to which the backup had handled its messages. Older ones whose claims may be purged are left out.
	BackupAt time.Time
	// KeyRuleChanges has, by consumer, when its last key rules were first changed.
	KeyRuleChanges map[string][]time.Time
}
