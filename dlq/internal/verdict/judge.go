// Package verdict finds out what the claims of a consumer prove about a letter, also about its copies and earlier versions.
package verdict

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Verdict says what the consumer's inbox can prove about a letter.
type Verdict string

// The verdicts.
const (
	New       Verdict = "new"
	Processed Verdict = "processed"
	Conflict  Verdict = "conflict"
	Split     Verdict = "split"
	Unknown   Verdict = "unknown"
)

// Verdicts returns all verdicts.
func Verdicts() []Verdict { return []Verdict{New, Processed, Conflict, Split, Unknown} }

// Judgement is a verdict with its reason.
type Judgement struct {
	// Verdict on the letter.
	Verdict Verdict `json:"verdict"`
	// Compared: the letter has the same content as the claim. If a Processed letter is not
	// compared, a redrive leaves it, unless RedriveConfig.TrustKey is set.
	Compared bool `json:"compared,omitempty"`
	// Why in a sentence for an operator.
	Why string `json:"verdict_why"`
	// Inbox that was asked, by its name in Config.Inboxes. Empty if there is none.
	Inbox string `json:"inbox,omitempty"`
	// FirstLetter is the ID of another letter of the same event that was edited or sent as new. That letter may have been
	// deleted since. No redrive sends this copy: it is resolved once the verdict is Processed. But a letter without a
	// key may be another event with the same content, and can be sent.
	FirstLetter int64 `json:"first_letter,omitempty"`
	// EarlierKey is set if an edit has changed the letter's key, while a copy could still take effect under this key.
	EarlierKey string `json:"earlier_key,omitempty"`
	// ProcessedBy names a consumer if the verdict Processed rests only on its claim for the letter as it was before an
	// edit, such as a move to another consumer. A redrive leaves the letter: TrustKey resolves it, and AsNew sends it.
	ProcessedBy string `json:"processed_by,omitempty"`
	// MoveTo is set if the letter has not followed its consumer to a new queue. The verdict is then Unknown, Conflict
	// or Split. Give it to Edit.Queue.
	MoveTo string `json:"move_to,omitempty"`
	// HasStoredEvents is set if the letter is Processed, and the middleware of an earlier release has stored events with its
	// claim, which it may never have published. A redrive sends the letter instead of resolving it, and its consumer then
	// publishes them.
	HasStoredEvents bool `json:"has_stored_events,omitempty"`

	grounds Grounds
}

// Grounds are the facts behind a judgement that are no part of the public API.
type Grounds struct {
	ProcessedAt time.Time // of the claim
	At          time.Time // by the clock of the inbox's database
	MakesCalls  bool      // its consumer does, so only a new key repeats a call
	KeepsKey    bool      // in spite of AsNew, see judgeFor
	HasRival    bool      // an earlier letter is going to claim its unused key
	OpenKey     string    // under which a redrive sends it, because a copy can still take effect there
	LateKey     string    // in stored form, see FindLateKeys

	KeyHasNoClaim bool // although the verdict is Processed, see judgePast
	NeverEdited   bool // mayHaveVersions has found that out, so judgePast need not ask again

	Consumer *dead.Registered // whose claims judge the letter; nil if there is none
	Family   *Family          // nil if its event has one version
	Keyless  *dead.Registered // the consumer, if the letter has no key
}

// GroundsOf gives the parts of package dlq these facts. A method or an exported field would be public.
func GroundsOf(j *Judgement) *Grounds { return &j.grounds }

// Judge implements dlq.Letters.Judge.
func Judge(ctx context.Context, l *store.Table, letters ...*dead.Letter) (_ []Judgement, err error) {
	defer store.Explainf(&err, "judge letters")
	return Judgements(ctx, l, letters)
}

// lookup is what to ask one inbox.
type lookup struct {
	inbox  *inbox.Inbox
	claims []inbox.Claim
	of     []int // the index of each claim's letter
}

// Judgements is Judge for callers that name the failed operation themselves.
func Judgements(ctx context.Context, l *store.Table, letters []*dead.Letter) ([]Judgement, error) {
	judged := make([]Judgement, len(letters))
	all, err := l.Consumers(ctx)
	if err != nil {
		return nil, err
	}
	poisonings, err := Poisonings(ctx, l, letters)
	if err != nil {
		return nil, err
	}
	lookups := make(map[string]*lookup)
	byConsumer := make(map[*dead.Registered]map[*dead.Letter]*Judgement)
	aliases, claims := make(map[int64]aliasJudge, len(letters)), make([]inbox.Record, len(letters))
	moves := NewQueueMoves()
	leftBehind := make(map[int]string) // why the registry has no consumer for a letter's queue, by the letter's index
	for i, letter := range letters {
		j := &judged[i]
		j.Verdict = Unknown
		c, err := dead.ConsumerOf(all, letter.Consumer, dead.QueueAmong(letter, all), poisonings[letter.ID], dead.StoredOf(letter).AMQP)
		if err != nil {
			j.Why = secret.Mask(err.Error())
			if c = moves.FormerReader(ctx, all, letter); c == nil || poisonings[letter.ID].Excludes(c.Consumer) {
				continue
			}
			leftBehind[i] = j.Why
		}
		j.grounds.Consumer = c
		if j.Inbox = c.InboxName; lookups[c.InboxName] == nil {
			lookups[c.InboxName] = &lookup{inbox: c.Inbox}
		}
		j.grounds.MakesCalls = registryrow.ParseKeyRule(c.KeyRule).MakesCalls
		if byConsumer[c] == nil {
			byConsumer[c] = make(map[*dead.Letter]*Judgement)
		}
		byConsumer[c][letter] = j
		key, _ := claimOf(letter)
		switch {
		case letter.Consumer == "":
			j.Why = fmt.Sprintf("consumer %q was not registered yet when the letter was collected, so its key is not "+
				"known", c.Name)
			continue
		case key == "":
			j.explainNoKey(letter, c)
			continue
		}
		if c.KeyError == nil {
			aliases[letter.ID] = aliasJudge{letter: letter, consumer: c, judgement: j, claim: &claims[i]}
		}
		up := lookups[c.InboxName]
		up.claims, up.of = append(up.claims, inbox.Claim{Consumer: c.Name, Key: key}), append(up.of, i)
	}
	for _, name := range slices.Sorted(maps.Keys(lookups)) {
		up := lookups[name]
		now, err := up.inbox.Clock(ctx)
		if err != nil {
			return nil, fmt.Errorf("inbox %q: %w", name, err)
		}
		for i := range judged {
			if judged[i].Inbox == name {
				judged[i].grounds.At = now
			}
		}
		records, err := up.inbox.Lookup(ctx, up.claims...)
		if err != nil {
			return nil, fmt.Errorf("inbox %q: %w", name, err)
		}

		var needs contentNeeds
		for n, record := range records {
			needs.add(letters[up.of[n]], record)
		}
		contents, err := contentsOf(ctx, l, needs)
		if err != nil {
			return nil, err
		}

		for n, record := range records {
			j, letter := &judged[up.of[n]], letters[up.of[n]]
			claims[up.of[n]] = record
			j.grounds.ProcessedAt = record.ProcessedAt
			j.Verdict, j.Compared, j.Why = verdictOn(letter, record, contents[letter.ID], now)
		}
	}
	if err := judgeAliases(ctx, l, aliases); err != nil {
		return nil, err
	}
	if err := judgeUntimed(ctx, letters, judged); err != nil {
		return nil, err
	}

	byName := func(a, b *dead.Registered) int {
		return cmp.Or(cmp.Compare(a.InboxName, b.InboxName), cmp.Compare(a.Name, b.Name))
	}
	for _, c := range slices.SortedFunc(maps.Keys(byConsumer), byName) {
		if err := findUnsentEvents(ctx, c, byConsumer[c]); err != nil { // so far, only a letter's own claim has judged it
			return nil, err
		}
		if err := judgeCopies(ctx, l, c, byConsumer[c]); err != nil {
			return nil, err
		}
	}
	if err := judgePast(ctx, l, all, moves, letters, judged); err != nil {
		return nil, err
	}
	if moves.Err != nil {
		return nil, moves.Err
	}
	for i, why := range leftBehind {
		judged[i].leaveBehind(letters[i], judged[i].grounds.Consumer, why)
	}

	return judged, nil
}

// lettersByID returns the letters of some judgements in a fixed order, so that the same letters cause the same statements.
func lettersByID(judged map[*dead.Letter]*Judgement) []*dead.Letter {
	return slices.SortedFunc(maps.Keys(judged), func(a, b *dead.Letter) int { return cmp.Compare(a.ID, b.ID) })
}

// claimOf returns the key of the letter's claim, in stored form, and a time before which this
// key was not processed, by the clock of the inbox's database.
func claimOf(l *dead.Letter) (key string, unprocessed time.Time) {
	if dead.StoredOf(l).SentKey != "" && (l.State == dead.Sending || l.State == dead.Sent) {
		return inbox.StoredKey(dead.StoredOf(l).SentKey), dead.StoredOf(l).SentAt
	}
	return l.Key, l.ClaimedAt
}

// Stamp writes a time for an operator.
func Stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// verdictOn judges a letter by its claim and the consumer's horizon, which were read together.
func verdictOn(l *dead.Letter, r inbox.Record, content []byte, now time.Time) (v Verdict, compared bool, why string) {
	if !r.Found {
		v, why = unclaimed(l, r, now)
		return v, false, why
	}
	if errortext.Failure(l.Error).OtherType() { // the claim of an older release does not say that its types count
		content = identity.Dispatched(content)
	}

	at := Stamp(r.ProcessedAt)
	result := identity.Compare(
		identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content},
		identity.Prints{Fingerprint: l.Fingerprint, Content: content})

	switch {
	case r.Split():
		return Split, false, "its handler ended the transaction early, so its claim was committed at " + at + " without all of its writes: find out what was written, then forget the claim, or discard the letter"
	case len(r.Fingerprint) == 0:
		return Processed, false, "processed at " + at + ", but its claim has no fingerprint to compare the content with"
	case result == identity.NotCompared:
		return Processed, false, "processed at " + at + ", but the fingerprint of its claim has another version, so the content was not compared"
	case result == identity.Same:
		return Processed, true, "processed at " + at + " with the same content"
	case l.Message != nil && dead.Header(l.Message, wire.HeaderRepeated) != "":
		return Conflict, true, "its key was processed at " + at + ", and its producer has published it again after a restore, " +
			"with other content: if it is the same event, discard it, because sending it as new would double its effect"
	case result == identity.OtherTopic:
		return Conflict, true, "its key was processed at " + at + ", for what may be an event of another topic: give each topic its own IDs"
	case result == identity.OtherType:
		return Conflict, true, "its key was processed at " + at + " with another message type: the producer used one key for two messages"
	case l.FingerprintGuessed:
		return Conflict, true, "its key was processed at " + at + " with another body: the producer used one key for " +
			"two messages or for a corrected version of one, unless its consumer compares only a part of the content"
	}
	return Conflict, true, "its key was processed at " + at + " with other content: the producer used one key for " +
		"two messages, or for a corrected version of one"
}

const neverProcessed = "it was never processed: its key has no claim, and no purge can have deleted one"

// unclaimed judges a letter that has no claim. If it was surely not processed before the horizon, no purge can have deleted
// its claim. An attempt at the horizon itself proves that, because a purge deletes only older claims.
func unclaimed(l *dead.Letter, r inbox.Record, now time.Time) (Verdict, string) {
	_, unprocessed := claimOf(l)
	switch {
	case r.Horizon.IsZero():
		return Unknown, "its consumer is not registered any more, so it is not known whether it was processed"
	case unprocessed.IsZero():
		return Unknown, "no claim, but it may have been processed and its claim purged: the letter records no failed " +
			"attempt that rules this out"
	case unprocessed.After(now):
		return Unknown, "no claim, but its last attempt was at " + Stamp(unprocessed) + ", which is in the future: someone changed its headers"
	case !unprocessed.Before(r.Horizon):
		return New, neverProcessed
	}
	return Unknown, "no claim, but it may have been processed: claims from before " + Stamp(r.Horizon) +
		" (the horizon) may be purged, and its last attempt was earlier"
}
