package dlq

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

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
	// New: it was never processed. A redrive sends it.
	New Verdict = "new"
	// Processed: there is a claim with the same content. A redrive resolves the letter
	// without sending it.
	Processed Verdict = "processed"
	// Conflict: there is a claim of the key with other content.
	Conflict Verdict = "conflict"
	// Split: the claim was committed without all of its writes.
	Split Verdict = "split"
	// Unknown: nothing is proven. The judgement says why.
	Unknown Verdict = "unknown"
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

	processedAt time.Time // of the claim
	at          time.Time // by the clock of the inbox's database
	makesCalls  bool      // its consumer does, so only a new key repeats a call
	keepsKey    bool      // in spite of AsNew, see judgeFor
	hasRival    bool      // an earlier letter is going to claim its unused key
	openKey     string    // under which a redrive sends it, because a copy can still take effect there
	lateKey     string    // in stored form, see findLateKeys

	keyHasNoClaim bool // although the verdict is Processed, see judgePast
	neverEdited   bool // mayHaveVersions has found that out, so judgePast need not ask again

	consumer *registered // whose claims judge the letter; nil if there is none
	family   *family     // nil if its event has one version
	keyless  *registered // the consumer, if the letter has no key
}

// Judge looks up the claims of letters, as they are now. The letters must come from
// Each or Get. The judgements have the same order.
func (l *Letters) Judge(ctx context.Context, letters ...*Letter) (_ []Judgement, err error) {
	defer explainf(&err, "judge letters")
	return l.judge(ctx, letters)
}

// lookup is what to ask one inbox.
type lookup struct {
	inbox  *inbox.Inbox
	claims []inbox.Claim
	of     []int // the index of each claim's letter
}

func (l *Letters) judge(ctx context.Context, letters []*Letter) ([]Judgement, error) {
	judged := make([]Judgement, len(letters))
	all, err := l.consumers(ctx)
	if err != nil {
		return nil, err
	}
	poisonings, err := l.poisonings(ctx, letters)
	if err != nil {
		return nil, err
	}
	lookups := make(map[string]*lookup)
	byConsumer := make(map[*registered]map[*Letter]*Judgement)
	aliases, claims := make(map[int64]aliasJudge), make([]inbox.Record, len(letters))
	moves := newQueueMoves()
	leftBehind := make(map[int]string) // why the registry has no consumer for a letter's queue, by the letter's index
	for i, letter := range letters {
		j := &judged[i]
		j.Verdict = Unknown
		c, err := consumerOf(all, letter.Consumer, letter.queueAmong(all), poisonings[letter.ID], letter.amqp)
		if err != nil {
			j.Why = secret.Mask(err.Error())
			if c = moves.formerReader(ctx, all, letter); c == nil || poisonings[letter.ID].excludes(c.Consumer) {
				continue
			}
			leftBehind[i] = j.Why
		}
		j.consumer = c
		if j.Inbox = c.name; lookups[c.name] == nil {
			lookups[c.name] = &lookup{inbox: c.inbox}
		}
		j.makesCalls = registryrow.ParseKeyRule(c.KeyRule).MakesCalls
		if byConsumer[c] == nil {
			byConsumer[c] = make(map[*Letter]*Judgement)
		}
		byConsumer[c][letter] = j
		key, _ := letter.claim()
		switch {
		case letter.Consumer == "":
			j.Why = fmt.Sprintf("consumer %q was not registered yet when the letter was collected, so its key is not "+
				"known", c.Name)
			continue
		case key == "":
			j.explainNoKey(letter, c)
			continue
		}
		if c.keyError == nil {
			aliases[letter.ID] = aliasJudge{letter: letter, consumer: c, judgement: j, claim: &claims[i]}
		}
		up := lookups[c.name]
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
				judged[i].at = now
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
		contents, err := l.contents(ctx, needs)
		if err != nil {
			return nil, err
		}

		for n, record := range records {
			j, letter := &judged[up.of[n]], letters[up.of[n]]
			claims[up.of[n]] = record
			j.processedAt = record.ProcessedAt
			j.Verdict, j.Compared, j.Why = letter.verdict(record, contents[letter.ID], now)
		}
	}
	if err := l.judgeAliases(ctx, aliases); err != nil {
		return nil, err
	}
	if err := judgeUntimed(ctx, letters, judged); err != nil {
		return nil, err
	}

	byName := func(a, b *registered) int { return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.Name, b.Name)) }
	for _, c := range slices.SortedFunc(maps.Keys(byConsumer), byName) {
		if err := findUnsentEvents(ctx, c, byConsumer[c]); err != nil { // so far, only a letter's own claim has judged it
			return nil, err
		}
		if err := l.judgeCopies(ctx, c, byConsumer[c]); err != nil {
			return nil, err
		}
	}
	if err := l.judgePast(ctx, all, moves, letters, judged); err != nil {
		return nil, err
	}
	if moves.err != nil {
		return nil, moves.err
	}
	for i, why := range leftBehind {
		judged[i].leaveBehind(letters[i], judged[i].consumer, why)
	}

	return judged, nil
}

// lettersByID returns the letters of some judgements in a fixed order, so that the same letters cause the same statements.
func lettersByID(judged map[*Letter]*Judgement) []*Letter {
	return slices.SortedFunc(maps.Keys(judged), func(a, b *Letter) int { return cmp.Compare(a.ID, b.ID) })
}

// claim returns the key of the letter's claim, in stored form, and a time before which this
// key was not processed, by the clock of the inbox's database.
func (l *Letter) claim() (key string, unprocessed time.Time) {
	if l.sentKey != "" && (l.State == Sending || l.State == Sent) {
		return inbox.StoredKey(l.sentKey), l.sentAt
	}
	return l.Key, l.ClaimedAt
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// verdict judges a letter by its claim and the consumer's horizon, which were read together.
func (l *Letter) verdict(r inbox.Record, content []byte, now time.Time) (v Verdict, compared bool, why string) {
	if errortext.Failure(l.Error).OtherType() { // the claim of an older release does not say that its types count
		content = identity.Dispatched(content)
	}

	at := stamp(r.ProcessedAt)
	result := identity.Compare(
		identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content},
		identity.Prints{Fingerprint: l.Fingerprint, Content: content})

	switch {
	case !r.Found:
		v, why = l.unclaimed(r, now)
		return v, false, why
	case r.Split():
		return Split, false, "its handler ended the transaction early, so its claim was committed at " + at + " without all of its writes: find out what was written, then forget the claim, or discard the letter"
	case len(r.Fingerprint) == 0:
		return Processed, false, "processed at " + at + ", but its claim has no fingerprint to compare the content with"
	case result == identity.NotCompared:
		return Processed, false, "processed at " + at + ", but the fingerprint of its claim has another version, so the content was not compared"
	case result == identity.Same:
		return Processed, true, "processed at " + at + " with the same content"
	case l.Message != nil && l.Message.header(wire.HeaderRepeated) != "":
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
func (l *Letter) unclaimed(r inbox.Record, now time.Time) (Verdict, string) {
	_, unprocessed := l.claim()
	switch {
	case r.Horizon.IsZero():
		return Unknown, "its consumer is not registered any more, so it is not known whether it was processed"
	case unprocessed.IsZero():
		return Unknown, "no claim, but it may have been processed and its claim purged: the letter records no failed " +
			"attempt that rules this out"
	case unprocessed.After(now):
		return Unknown, "no claim, but its last attempt was at " + stamp(unprocessed) + ", which is in the future: someone changed its headers"
	case !unprocessed.Before(r.Horizon):
		return New, neverProcessed
	}
	return Unknown, "no claim, but it may have been processed: claims from before " + stamp(r.Horizon) +
		" (the horizon) may be purged, and its last attempt was earlier"
}
