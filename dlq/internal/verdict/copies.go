package verdict

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// After an edit or under a new key, a letter makes a claim that its producer's resends do not match, so each resend
// becomes a letter. The rule of this file: a letter is processed if any version of its event has a claim. The state of
// another letter proves nothing, because a restore can take the claim and leave that letter resolved.
// Until then, all letters of the event go under the key of the event's latest sending, and compete for a single claim.

// judgeCopies corrects the judgements on a consumer's letters, which so far rest on their own claims.
func judgeCopies(ctx context.Context, l *store.Table, c *dead.Registered, judged map[*dead.Letter]*Judgement) error {
	if err := findLookalikes(ctx, l, c, judged); err != nil {
		return err
	}
	letters, err := mayHaveVersions(ctx, l, c, judged)
	if err != nil {
		return err
	}
	families, err := familiesOf(ctx, l, c, letters)
	if err != nil {
		return err
	}
	records, err := claimsOf(ctx, c, keysOf(families))
	if err != nil {
		return fmt.Errorf("inbox %q: %w", c.InboxName, err)
	}

	for _, f := range families {
		judged[f.Letter].byFamily(f, records)
	}

	return nil
}

// mayHaveVersions chooses the letters whose event may have another version, or may get one by AsNew. That spares
// reading the bodies of plain failures.
func mayHaveVersions(ctx context.Context, l *store.Table, c *dead.Registered, judged map[*dead.Letter]*Judgement) ([]*dead.Letter, error) {
	var letters []*dead.Letter
	var keys []string
	for _, one := range lettersByID(judged) {
		if one.Key != "" && judged[one].Verdict != Processed {
			letters = append(letters, one)
			keys = append(keys, one.Key)
		}
	}
	if len(letters) == 0 {
		return nil, nil
	}

	var edited []int64
	var recorded map[string]bool
	err := l.Read(ctx, func(q *store.Tx) {
		// Long lists are slow even on an empty table, and few letters are ever edited or sent as new.
		var anyEdited, anyRecorded bool
		q.One([]any{&anyEdited, &anyRecorded}, "SELECT EXISTS (SELECT 1 FROM sekali_letter_originals WHERE letter_id BETWEEN ? AND ?), "+
			"EXISTS (SELECT 1 FROM sekali_letter_identities)", letters[0].ID, letters[len(letters)-1].ID)
		if anyEdited {
			edited = q.Edited(letters)
		}
		if anyRecorded {
			recorded = recordedKeys(q, c.Consumer, keys)
		}
	})
	if err != nil {
		return nil, err
	}

	for _, one := range letters {
		judged[one].grounds.NeverEdited = !slices.Contains(edited, one.ID)
	}

	return slices.DeleteFunc(letters, func(one *dead.Letter) bool {
		return KeyIsUnused(judged[one], one) && !recorded[one.Key] && judged[one].grounds.NeverEdited
	}), nil
}

// keysOf returns the keys of all families.
func keysOf(families []*Family) (keys []string) {
	for _, f := range families {
		keys = append(keys, f.keys()...)
	}

	return keys
}

// claimsOf looks up keys in stored form, each once.
func claimsOf(ctx context.Context, c *dead.Registered, keys []string) (map[string]inbox.Record, error) {
	byKey := make(map[string]inbox.Record)
	var claims []inbox.Claim
	for _, key := range keys {
		if _, listed := byKey[key]; !listed && key != "" {
			byKey[key] = inbox.Record{}
			claims = append(claims, inbox.Claim{Consumer: c.Name, Key: key})
		}
	}

	records, err := c.Inbox.Lookup(ctx, claims...)
	for i, record := range records {
		byKey[claims[i].Key] = record
	}

	return byKey, err
}

// byFamily applies the rule. records has the claims of f.keys.
func (j *Judgement) byFamily(f *Family, records map[string]inbox.Record) {
	j.grounds.Family = f
	own, _ := claimOf(f.Letter)
	// A claim of the letter itself is newer than the verdict, or the alias of another event.
	ownClaim := records[own].Found && claimedAs(own, records[own]).same(version{hashKey(own), f.Arrival.present})

	repeat := false
	for _, key := range f.keys() {
		switch r := records[key]; {
		case key == own && ownClaim, !f.isProvenBy(key, r):
		case repeats(f.Letter, key, r):
			repeat = true
		default:
			j.processedAs(key, r)
			return
		}
	}

	justProcessed := ownClaim && (j.Verdict == New || j.Verdict == Unknown)
	if !repeat && !justProcessed {
		j.findOpenKey(records)
	}
}

// repeats reports whether AsNew gave the letter its key although a claim existed. That claim must not resolve it.
func repeats(l *dead.Letter, key string, r inbox.Record) bool {
	own, _ := claimOf(l)
	given := wire.HasRedriveSuffix(own) || wire.HasRedriveSuffix(dead.StoredOf(l).SentKey) && own == inbox.StoredKey(dead.StoredOf(l).SentKey)

	return given && key != own && !r.ProcessedAt.After(dead.StoredOf(l).SentAt)
}

func (f *Family) isProvenBy(key string, r inbox.Record) bool {
	own, _ := claimOf(f.Letter)
	givenToEvent := key != own && wire.HasRedriveSuffix(key) // no other event gets such a key

	return r.Found && !r.Split() && (givenToEvent || f.Has(claimedAs(key, r)))
}

// processedAs takes the claim of another version as proof.
func (j *Judgement) processedAs(key string, r inbox.Record) {
	j.Verdict = Processed
	j.Compared = true
	j.grounds.ProcessedAt = r.ProcessedAt
	j.Why = "processed at " + Stamp(r.ProcessedAt)

	f := j.grounds.Family
	made := slices.IndexFunc(f.sendings, func(s *sending) bool { return s.claim == key && s.sent().same(claimedAs(key, r)) })
	if made < 0 && key != f.Arrival.key {
		made = slices.IndexFunc(f.sendings, func(s *sending) bool { return s.claim == key })
	}
	switch {
	case made < 0:
		j.Why += ", as its producer had sent it: the edit has had no effect"
	case f.sendings[made].isOf(f.Letter):
		j.Why += ", when it was " + f.sendings[made].how()
	default:
		j.FirstLetter = f.sendings[made].letter
		j.Why += fmt.Sprintf(": it is a copy of letter %d, which was %s", j.FirstLetter, f.sendings[made].how())
	}
}

func (s sending) how() string {
	if wire.HasRedriveSuffix(s.key()) {
		return "sent as new"
	}

	return "edited and sent"
}

// findOpenKey looks for another key under which the event can still take effect.
func (j *Judgement) findOpenKey(records map[string]inbox.Record) {
	f := j.grounds.Family
	own, _ := claimOf(f.Letter)
	otherKey := own != f.Arrival.key || f.Arrival.keyless
	rekeyed := f.Arrival.edited && otherKey && j.Verdict == Unknown && f.Letter.State != dead.Sending // such an edit drops the proof of New

	var open string
	switch latest := f.latestOpen(records); {
	case latest == nil:
		first := records[f.Arrival.key]
		resendCanRun := (rekeyed || j.Verdict == Conflict) && !first.Found
		if f.Arrival.key != own && (resendCanRun || rekeyed && first.Split()) {
			open = f.Arrival.key
		}
	case latest.claim == own:
	case f.waitsFor(latest):
		WaitFor(j, latest.letter, latest.how())
	default:
		open = latest.key()
	}

	if open == "" || !rekeyed {
		j.grounds.OpenKey = open
		return
	}
	j.EarlierKey = open
	j.Why = "its event had another key before, which has no complete claim: a copy with that key could take effect, too"
}

// latestOpen returns the latest sending whose key has no complete claim, or nil.
func (f *Family) latestOpen(records map[string]inbox.Record) (latest *sending) {
	for _, s := range f.sendings {
		r := records[s.claim]
		if (!r.Found || r.Split()) && (latest == nil || s.row >= latest.row) {
			latest = s
		}
	}

	return latest
}

// waitsFor reports whether the letter leaves its event to the letter of a sending, which may have a correction. A
// discarded letter can be reopened.
func (f *Family) waitsFor(s *sending) bool {
	wasSent := slices.ContainsFunc(f.sendings, func(own *sending) bool { return own.isOf(f.Letter) })
	isOpen := s.state != "" && s.state != dead.Resolved
	onlyHashed := inbox.StoredKey(s.key()) != s.claim // so no other letter can get the key

	return isOpen && !wasSent && !f.Arrival.edited || onlyHashed && !s.isOf(f.Letter)
}

// WaitFor makes the letter a copy of another one, which goes first. how says what became of that one.
func WaitFor(j *Judgement, letter int64, how string) {
	j.FirstLetter = letter
	j.Why = fmt.Sprintf("it is a copy of letter %d, which was %s and is not processed: "+
		"wait for that letter, or redrive it, after a reopen if it is parked or discarded", letter, how)
}

// KeyIsUnused reports whether neither a claim nor an uncertain call is known to hold the letter's key. If the call's
// ledger knows more than the letter, the letter comes back as uncertain.
func KeyIsUnused(j *Judgement, l *dead.Letter) bool {
	uncertain := j.grounds.MakesCalls && errortext.Failure(l.Error).Uncertain() && l.State != dead.Sending && !wire.HasRedriveSuffix(l.Key)
	return (j.Verdict == New || j.Verdict == Unknown) && !uncertain
}
