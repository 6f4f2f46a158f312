package dlq

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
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
	claim     *inbox.Record // of the letter's key
}

func (l *Letters) judgeAliases(ctx context.Context, judges map[int64]aliasJudge) error {
	letters := make([]*Letter, 0, len(judges))
	for _, id := range slices.Sorted(maps.Keys(judges)) {
		letters = append(letters, judges[id].letter)
	}

	return l.readPairs(ctx, letters, func(id int64) inbox.Key { return judges[id].consumer.key },
		func(id int64, p *keyalias.Keys) error { return judges[id].judge(ctx, l, p) })
}

// readPairs visits the letters whose messages have a pair of keys. It loads only the bodies that a key rule asks for.
func (l *Letters) readPairs(
	ctx context.Context, letters []*Letter, ruleOf func(id int64) inbox.Key, visit func(int64, *keyalias.Keys) error,
) error {
	for _, p := range []part{withHeaders, withBody} {
		var needBody []*Letter
		err := l.eachLoaded(ctx, p, letters, func(stored *Letter) error {
			m := &bodyProbe{view: view{&death{Letter: *stored}}}
			found, _ := letter.ReadKey(ruleOf(stored.ID), m) // without a key, there is no alias
			if m.asked && p != withBody {
				needBody = append(needBody, stored)
			} else if pair := keyalias.KeysOf(found.Context(ctx), inbox.StoredKey(found.Key)); pair != nil {
				return visit(stored.ID, pair)
			}

			return nil
		})
		if err != nil {
			return err
		}
		letters = needBody
	}

	return nil
}

func (j aliasJudge) judge(ctx context.Context, l *Letters, p *keyalias.Keys) error {
	if key, _ := j.letter.claim(); key != p.Key && key != p.Alias { // an operator can give a third one
		return nil
	}

	to := j.judgement
	if p.Alias == "" && (!j.claim.Found || !p.Yields(j.claim.Content, true, to.Verdict == Conflict)) {
		return nil
	}

	state, err := p.Lookup(ctx, j.consumer.inbox.Lookup, inbox.Claim{Consumer: j.consumer.Name, Fingerprint: j.letter.Fingerprint})
	if err != nil {
		return err
	}
	if slices.ContainsFunc([]inbox.Record{state.Key, state.Spare, state.Alias}, j.letter.needsContent) {
		contents, err := l.contents(ctx, []*Letter{j.letter})
		if err != nil {
			return err
		}
		state.Message.Content = contents[j.letter.ID]
	}

	record, ambiguous := p.Deciding(state)
	if ambiguous {
		to.Verdict, to.Compared, to.Why = Conflict, false, keyalias.ErrAmbiguous.Error()
		return nil
	}

	to.Verdict, to.Compared, to.Why = j.letter.verdict(record, state.Message.Content, to.at)
	return nil
}

// bodyProbe notes whether a key rule reads the body.
type bodyProbe struct {
	view

	asked bool
}

// Body implements inbox.Message.
func (p *bodyProbe) Body() []byte {
	p.asked = true
	return p.view.Body()
}
