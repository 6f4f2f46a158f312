package verdict

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// aliasJudge corrects the verdict on a letter if its message has two keys, or if its key is the alias of another event.
// The letter has only one key, depending on the release in which it died.
type aliasJudge struct {
	letter    *dead.Letter
	consumer  *dead.Registered
	judgement *Judgement
	claim     *inbox.Record  // of the letter's key
	pair      *keyalias.Keys // of its message
}

func judgeAliases(ctx context.Context, l *store.Table, judges map[int64]aliasJudge) error {
	letters := make([]*dead.Letter, 0, len(judges))
	for _, id := range slices.Sorted(maps.Keys(judges)) {
		letters = append(letters, judges[id].letter)
	}

	var consumers []*dead.Registered // in a fixed order
	concerned := make(map[*dead.Registered][]aliasJudge)
	ruleOf := func(id int64) inbox.Key { return judges[id].consumer.Key }
	err := ReadPairs(ctx, l, letters, ruleOf, func(id int64, p *keyalias.Keys) error {
		j := judges[id]
		j.pair = p
		if !j.isConcerned() {
			return nil
		}

		if concerned[j.consumer] == nil {
			consumers = append(consumers, j.consumer)
		}
		concerned[j.consumer] = append(concerned[j.consumer], j)

		return nil
	})
	if err != nil {
		return err
	}

	for _, c := range consumers {
		if err := judgePairs(ctx, l, c, concerned[c]); err != nil {
			return err
		}
	}

	return nil
}

// ReadPairs visits the letters whose messages have a pair of keys. It loads a body only if the key rule asks for it, and
// the letter has no memo. Either all letters have Stored.Keys, or none.
func ReadPairs(
	ctx context.Context, l *store.Table, letters []*dead.Letter, ruleOf func(id int64) inbox.Key, visit func(int64, *keyalias.Keys) error,
) error {
	var needBody []*dead.Letter
	for some := range slices.Chunk(letters, store.CompareLetters) {
		if dead.StoredOf(some[0]).Keys == nil {
			var err error
			if some, err = l.Page(ctx, store.ForVerdict, " WHERE id IN ?", []any{store.IDs(some)}); err != nil {
				return err
			}
		}

		for _, one := range some {
			source := dead.StoredOf(one).Keys
			pair, needsBody, err := source.Pair(ruleOf(one.ID))
			if needsBody {
				needBody = append(needBody, &dead.Letter{ID: one.ID, Size: one.Size}) // there may be very many
			} else if pair != nil {
				err = visit(one.ID, pair)
			}
			if err != nil {
				return err
			}
		}
	}

	return l.EachLoaded(ctx, store.WithBody, needBody, func(stored *dead.Letter) error {
		if pair, _ := dead.ReadPair(stored, ruleOf(stored.ID)); pair != nil {
			return visit(stored.ID, pair)
		}
		return nil
	})
}

// isConcerned reports whether the letter's verdict may depend on the claim of a key other than its own.
func (j aliasJudge) isConcerned() bool {
	p := j.pair
	if key, _ := claimOf(j.letter); key != p.Key && key != p.Alias { // an operator can give a third one
		return false
	}

	return p.Alias != "" || j.claim.Found && p.Yields(j.claim.Content, true, j.judgement.Verdict == Conflict)
}

// judgePairs looks up the claims under both keys of a consumer's letters, and corrects their verdicts.
func judgePairs(ctx context.Context, l *store.Table, c *dead.Registered, judges []aliasJudge) error {
	var pairs []*keyalias.Keys
	for _, j := range judges {
		pairs = append(pairs, j.pair)
	}
	states, err := keyalias.LookupAll(ctx, c.Inbox.Lookup, c.Name, pairs)
	if err != nil {
		return err
	}

	var needs contentNeeds
	for i, j := range judges {
		needs.add(j.letter, states[i].Key, states[i].Spare, states[i].Alias)
	}
	contents, err := contentsOf(ctx, l, needs)
	if err != nil {
		return err
	}

	for i, j := range judges {
		states[i].Message = identity.Prints{Fingerprint: j.letter.Fingerprint, Content: contents[j.letter.ID]}
		j.conclude(states[i])
	}

	return nil
}

func (j aliasJudge) conclude(state *keyalias.KeyState) {
	to := j.judgement
	record, ambiguous := j.pair.Deciding(state)
	if ambiguous {
		to.Verdict = Conflict
		to.Compared = false
		to.Why = keyalias.ErrAmbiguous.Error()
		return
	}

	to.Verdict, to.Compared, to.Why = verdictOn(j.letter, record, state.Message.Content, to.grounds.At)
}
