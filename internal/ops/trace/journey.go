package trace

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// journeyLimit is how many dead letters, unsent messages, and sent ones of each outbox a journey follows.
const journeyLimit = 100

// Journey shows which messages led to which. It is made from the causes that dead letters and outbox rows carry.
type Journey struct {
	Roots []*Step
	// Cut: there are more messages than it shows.
	Cut bool

	steps map[string]*Step // by the hash of the key, because causes may have only that
}

// Step is one message of a journey.
type Step struct {
	// Key is a hash if only the headers of later messages name the step.
	Key string `json:"key"`
	// Cause is the key of the step before, and By the consumer that handled it.
	Cause string `json:"cause,omitempty"`
	By    string `json:"by,omitempty"`
	// Gap: the steps between Cause and this one are not known.
	Gap   bool    `json:"gap,omitempty"`
	Facts []Fact  `json:"facts"`
	Next  []*Step `json:"-"`
}

// Fact is what became of a message at one consumer or topic.
type Fact struct {
	// What is "processed", "split", "letter", "held", "call", "sent", "unsent", "timer", "refused" or "unknown".
	What     string    `json:"what"`
	Where    string    `json:"where,omitempty"`
	Text     string    `json:"text"`
	At       time.Time `json:"at,omitzero"`
	Database string    `json:"database,omitempty"`
	Letter   int64     `json:"letter,omitempty"`
	// Stuck: it needs an operator.
	Stuck bool `json:"stuck,omitempty"`

	firstFailure time.Time // of a retry, whose At is when it is due
}

// Beyond reports whether the journey has other messages than that of the key.
func (j *Journey) Beyond(key string) bool {
	return slices.ContainsFunc(j.Roots, func(s *Step) bool { return len(s.Next) > 0 || !wire.IsKey(s.Key, key) })
}

// reach returns the step of a message, after adding it and its causes. Messages with the same key are one step.
func (j *Journey) reach(causes, key string) (step *Step) {
	by, gap := "", false
	for _, c := range wire.ParseLineage(causes) {
		if c.Key == "" {
			gap = true
			continue
		}

		step = j.step(step, Step{Key: c.Key, By: by, Gap: gap})
		by, gap = c.Consumer, false
		unknown := Fact{What: "unknown", Where: c.Consumer, Text: "published a message; its claim is not known"}
		if !slices.Contains(step.Facts, unknown) {
			step.Facts = append(step.Facts, unknown)
		}
	}

	return j.step(step, Step{Key: key, By: by, Gap: gap})
}

func (j *Journey) step(cause *Step, s Step) *Step {
	if known := j.find(s.Key); known != nil {
		if wire.IsKeyHash(known.Key) {
			known.Key = s.Key
		}
		return known
	}

	if s.Key != "" {
		j.steps[wire.HashKey(s.Key)] = &s
	}
	if cause == nil {
		j.Roots = append(j.Roots, &s)
	} else {
		cause.Next = append(cause.Next, &s)
	}

	return &s
}

func (j *Journey) addLetter(l *dlq.Letter, causes, table string) {
	step := j.reach(causes, l.Key)
	row := waiting.Ref{Database: table, ID: l.ID}
	step.Facts = append(step.Facts, letterFact(cmp.Or(l.Consumer, l.Queue), cmp.Or(l.DiedAt, l.CollectedAt), l.State, row))
}

func letterFact(where string, at time.Time, state dlq.State, row waiting.Ref) Fact {
	return Fact{
		What: "letter", Where: where, At: at, Letter: row.ID, Database: row.Database,
		Text:  fmt.Sprintf("dead letter %s, %s", system.Ref(row.Database, row.ID), state),
		Stuck: state == dlq.Waiting || state == dlq.Parked,
	}
}

const withheldText = "withheld, because the database may be a copy"

func (j *Journey) addUnsent(u Unsent) {
	f := Fact{What: "unsent", Where: u.Topic, Text: "waits for the relay", At: u.WrittenAt, Database: u.Database}
	switch {
	case u.Aside != 0:
		f.What, f.Text, f.Stuck = "refused", fmt.Sprintf("refused by the broker or withheld by a recovery, set aside as %d", u.Aside), true
	case u.DeadLetter() != nil:
		f.Text = "dead letter, not collected"
		f.Stuck = true
	case u.Withheld:
		f.Text = withheldText
		f.Stuck = true
	case u.Behind:
		f.Text = fmt.Sprintf("waits behind %q in lane %q", u.BlockedBy, u.Group)
	case u.LastError != "" && !u.SendAt.IsZero():
		f.What, f.Text, f.At = "timer", "retry scheduled", u.SendAt
		f.firstFailure = u.FirstFailure
	case u.IsReceived():
		f.What = "timer"
		f.Text = "stored by its consumer, due to run"
		f.At = u.SendAt
	case !u.SendAt.IsZero():
		f.What, f.Text, f.At = "timer", "scheduled", u.SendAt
	}

	step := j.reach(u.Causes, wire.StoredForms(cmp.Or(u.Key, u.EventID))[0])
	step.Facts = append(step.Facts, f)
}

// find returns the step of a stored or hashed key, or nil.
func (j *Journey) find(key string) *Step { return j.steps[wire.HashKey(key)] }

func (j *Journey) keys() (keys []string) {
	for _, s := range j.steps {
		keys = append(keys, s.Key)
	}
	slices.Sort(keys)

	return keys
}

func (j *Journey) readClaims(ctx context.Context, d system.Database, consumers []string) error {
	var claims []inbox.Claim
	for _, consumer := range consumers {
		for _, s := range j.steps {
			claims = append(claims, inbox.Claim{Consumer: consumer, Key: s.Key})
		}
	}

	for chunk := range slices.Chunk(claims, 500) {
		records, err := d.Inbox.Lookup(ctx, chunk...)
		if err != nil {
			return err
		}
		for i, r := range records {
			if r.Found {
				j.find(chunk[i].Key).addClaim(Claim{r, d.Name})
			}
		}
	}

	return nil
}

func (c Claim) fact() Fact {
	f := Fact{What: "processed", Where: c.Claim.Consumer, Text: "processed", At: c.ProcessedAt, Database: c.Database}
	if c.Split() {
		f.What, f.Text, f.Stuck = "split", "processed only in part", true
	}

	return f
}

func (s *Step) addClaim(c Claim) {
	f := c.fact()
	s.Facts = slices.DeleteFunc(s.Facts, func(old Fact) bool { return old.What == "unknown" && old.Where == f.Where })
	s.Facts = append(s.Facts, f)
}

func (s *Step) addCall(c Call) { s.Facts = append(s.Facts, c.fact()) }

func (c Call) fact() Fact {
	return Fact{
		What: "call", Where: c.Consumer, Text: fmt.Sprintf("call %d, %s", c.ID, c.State), At: c.First,
		Database: c.Database, Stuck: c.State == "uncertain",
	}
}

// finish orders the facts. The step of the typed key goes if that was only a correlation id.
func (j *Journey) finish() {
	for _, s := range j.steps {
		slices.SortStableFunc(s.Facts, func(a, b Fact) int { return a.At.Compare(b.At) })
		for _, next := range s.Next {
			next.Cause = s.Key
		}
	}
	j.Roots = slices.DeleteFunc(j.Roots, func(s *Step) bool { return len(s.Facts) == 0 })
}
