package dlq

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// HeaderNames implements identity.HeaderLister.
func (v view) HeaderNames(want string, match identity.HeaderMatch) []string {
	return identity.HeaderNames(v.Message.Headers, want, match)
}

// aliasJudge corrects the verdict on a letter if its message has two keys, or if its key is the alias of another event.
// The letter has only one key, depending on the release in which it died.
type aliasJudge struct {
	letter    *Letter
	consumer  *registered
	judgement *Judgement
	claim     *inbox.Record  // of the letter's key
	pair      *keyalias.Keys // of its message
}

func (l *Letters) judgeAliases(ctx context.Context, judges map[int64]aliasJudge) error {
	letters := make([]*Letter, 0, len(judges))
	for _, id := range slices.Sorted(maps.Keys(judges)) {
		letters = append(letters, judges[id].letter)
	}

	var consumers []*registered // in a fixed order
	concerned := make(map[*registered][]aliasJudge)
	ruleOf := func(id int64) inbox.Key { return judges[id].consumer.key }
	err := l.readPairs(ctx, letters, ruleOf, func(id int64, p *keyalias.Keys) error {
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
		if err := l.judgePairs(ctx, c, concerned[c]); err != nil {
			return err
		}
	}

	return nil
}

// readPairs visits the letters whose messages have a pair of keys. It loads a body only if the key rule asks for it, and
// the letter has no memo.
func (l *Letters) readPairs(
	ctx context.Context, letters []*Letter, ruleOf func(id int64) inbox.Key, visit func(int64, *keyalias.Keys) error,
) error {
	var needBody []*Letter
	for some := range slices.Chunk(letters, compareLetters) {
		var sources []keySource
		if err := l.read(ctx, func(q *tx) { sources = q.keySources(some) }); err != nil {
			return err
		}

		for _, source := range sources {
			pair, needsBody, err := source.pair(ruleOf(source.letter.ID))
			if needsBody {
				needBody = append(needBody, source.letter)
			} else if pair != nil {
				err = visit(source.letter.ID, pair)
			}
			if err != nil {
				return err
			}
		}
	}

	return l.eachLoaded(ctx, withBody, needBody, func(stored *Letter) error {
		if pair, _ := stored.readPair(ruleOf(stored.ID)); pair != nil {
			return visit(stored.ID, pair)
		}
		return nil
	})
}

// isConcerned reports whether the letter's verdict may depend on the claim of a key other than its own.
func (j aliasJudge) isConcerned() bool {
	p := j.pair
	if key, _ := j.letter.claim(); key != p.Key && key != p.Alias { // an operator can give a third one
		return false
	}

	return p.Alias != "" || j.claim.Found && p.Yields(j.claim.Content, true, j.judgement.Verdict == Conflict)
}

// judgePairs looks up the claims under both keys of a consumer's letters, and corrects their verdicts.
func (l *Letters) judgePairs(ctx context.Context, c *registered, judges []aliasJudge) error {
	var pairs []*keyalias.Keys
	for _, j := range judges {
		pairs = append(pairs, j.pair)
	}
	states, err := keyalias.LookupAll(ctx, c.inbox.Lookup, c.Name, pairs)
	if err != nil {
		return err
	}

	var needs contentNeeds
	for i, j := range judges {
		needs.add(j.letter, states[i].Key, states[i].Spare, states[i].Alias)
	}
	contents, err := l.contents(ctx, needs)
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

	to.Verdict, to.Compared, to.Why = j.letter.verdict(record, state.Message.Content, to.at)
}
