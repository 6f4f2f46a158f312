package verdict

// A letter is judged by the claims of its present consumer, under its present key. But an edit can give it another key
// or consumer. The claim that shows that its work is done is then elsewhere.
// So a letter that does not look processed is also compared with the claims of each consumer and key that it has had.
// Nothing is copied at the time of the edit, because the claim may be made later, or be taken back by a restore.
//
// Only a claim of the letter's own consumer for the event as it arrived, or as a redrive sent it, settles the matter.
// Any other claim leaves the decision to an operator: the letter's new consumer may replace the former one, or do
// different work, and an edit that was undone may have had the body of another event by mistake.

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// pastInquiry asks whether one consumer has processed any version of a letter.
type pastInquiry struct {
	letter    *dead.Letter
	judgement *Judgement
	versions  []PastVersion
	isOwn     bool // the consumer is the one that the letter belongs to now
}

// judgePast corrects the judgements on letters that were edited.
func judgePast(ctx context.Context, l *store.Table, all []dead.Registered, moves *QueueMoves, letters []*dead.Letter, judged []Judgement) error {
	versions, err := versionsOfUnproven(ctx, l, letters, judged)
	if err != nil {
		return err
	}

	for n := range all {
		c := &all[n]

		var inquiries []pastInquiry
		for i, one := range letters {
			in := pastInquiry{letter: one, judgement: &judged[i], versions: versions[one.ID], isOwn: judged[i].grounds.Consumer == c}
			if len(in.versions) == 0 {
				continue
			}

			movedFromIt := in.wasMovedFrom(ctx, c, moves)
			if movedFromIt && one.Consumer == "" && (in.isOwn || moves.HasLeft(ctx, c, dead.RegisteredQueue(one))) {
				in.isOwn = true
				in.judgement.markMovedEarly(one, c)
			}
			if in.isOwn || movedFromIt {
				inquiries = append(inquiries, in)
			}
		}

		if len(inquiries) > 0 {
			if err := inquire(ctx, l, c, inquiries); err != nil {
				return err
			}
		}
	}

	return nil
}

// versionsOfUnproven returns the past versions of the letters for which no claim shows yet that their work was done, by ID.
func versionsOfUnproven(ctx context.Context, l *store.Table, letters []*dead.Letter, judged []Judgement) (map[int64][]PastVersion, error) {
	var unproven []*dead.Letter
	for i, one := range letters {
		if judged[i].Verdict != Processed && judged[i].Verdict != Split && !judged[i].grounds.NeverEdited {
			unproven = append(unproven, one)
		}
	}
	if len(unproven) == 0 {
		return nil, nil
	}

	versions := make(map[int64][]PastVersion)
	err := l.Read(ctx, func(q *store.Tx) {
		edited := q.Edited(unproven)
		for _, one := range unproven {
			if slices.Contains(edited, one.ID) {
				versions[one.ID] = PastVersions(q, one)
			}
		}
	})

	return versions, err
}

// wasMovedFrom reports whether an edit has taken the letter from a queue that a consumer reads, or has read.
func (in pastInquiry) wasMovedFrom(ctx context.Context, c *dead.Registered, moves *QueueMoves) bool {
	return slices.ContainsFunc(in.versions, func(v PastVersion) bool {
		if v.queue == in.letter.Queue || v.poisoning.Excludes(c.Consumer) {
			return false
		}

		return v.belongedTo(c, in.letter) || v.consumer == "" && moves.HasLeft(ctx, c, dead.RegisteredQueue(v.of(in.letter)))
	})
}

// markMovedEarly concerns a letter that was moved to its consumer's new queue before the consumer had accepted it. That
// edit found no consumer, and dropped the key. Without the key, a redrive could not keep it from running beside a copy.
func (j *Judgement) markMovedEarly(l *dead.Letter, c *dead.Registered) {
	if j.Verdict == Processed {
		return
	}

	j.MoveTo = QueueFor(c, l)
	j.Why = fmt.Sprintf("it was moved before consumer %q had accepted this queue, so it has no key: edit it again, to go to %q",
		c.Name, j.MoveTo)
}

// inquire looks up the claims of a consumer under all keys of some letters.
func inquire(ctx context.Context, l *store.Table, c *dead.Registered, inquiries []pastInquiry) error {
	var withoutFamily []*dead.Letter
	var keys []string
	for _, in := range inquiries {
		if !in.isOwn || in.judgement.grounds.Family == nil { // otherwise judgeCopies has looked at it
			withoutFamily = append(withoutFamily, in.letter)
		}
		for _, v := range in.versions {
			keys = append(keys, v.key)
		}
	}

	families, err := familiesOf(ctx, l, c, withoutFamily)
	if err != nil {
		return err
	}
	familyOf := make(map[*dead.Letter]*Family)
	for _, f := range families {
		familyOf[f.Letter] = f
	}

	records, err := claimsOf(ctx, c, append(keys, keysOf(families)...))
	if err != nil {
		return fmt.Errorf("inbox %q: %w", c.InboxName, err)
	}
	for _, in := range inquiries {
		in.conclude(c, familyOf[in.letter], records)
	}

	return nil
}

// conclude takes the first claim that fits a version of the letter as proof. f may be nil.
func (in pastInquiry) conclude(c *dead.Registered, f *Family, records map[string]inbox.Record) {
	if f != nil {
		for _, key := range f.keys() {
			if r := records[key]; f.isProvenBy(key, r) && !repeats(in.letter, key, r) {
				in.processedBy(c, key, r, in.isOwn)
				return
			}
		}
	}

	for i, v := range in.versions {
		r := records[v.key]
		if !r.Found || r.Split() || repeats(in.letter, v.key, r) {
			continue
		}
		if same, unknown := v.compare(r); same || unknown {
			asArrived := i == 0 && same
			in.processedBy(c, v.key, r, in.isOwn && asArrived)
			return
		}
	}
}

// processedBy sets the verdict Processed. Unless that is certain, a redrive leaves the letter to an operator.
func (in pastInquiry) processedBy(c *dead.Registered, key string, r inbox.Record, certain bool) {
	j := in.judgement
	hasDecided := in.letter.State == dead.Sent || in.letter.State == dead.Resolved
	if !certain && (hasDecided || j.Verdict == Processed) {
		return
	}

	j.grounds.KeyHasNoClaim = j.Verdict == New || j.Verdict == Unknown
	j.Verdict = Processed
	j.Compared = certain
	j.EarlierKey = ""
	j.MoveTo = ""
	j.grounds.ProcessedAt = r.ProcessedAt
	j.Why = fmt.Sprintf("processed at %s by consumer %q, under key %q", Stamp(r.ProcessedAt), c.Name, key)

	switch {
	case certain:
		j.ProcessedBy = ""
	case in.isOwn:
		j.ProcessedBy = c.Name
		j.Why += ", as the letter was before an edit"
	default:
		j.ProcessedBy = c.Name
		j.Why += fmt.Sprintf("; an edit has moved the letter to %q, where no claim shows that it was processed",
			cmp.Or(in.letter.Consumer, in.letter.Queue))
	}
}
