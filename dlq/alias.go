package dlq

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/core/identity"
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
	readers := make(map[int64]pairReader, len(judges))
	for id, j := range judges {
		readers[id] = pairReader{j.letter.Size, j.consumer.key}
	}
	return l.readPairs(ctx, readers, func(id int64, p *keyalias.Keys) error { return judges[id].judge(ctx, l, p) })
}

// pairReader is what it takes to read the keys of a letter's message.
type pairReader struct {
	size int64
	rule inbox.Key
}

// readPairs reads the messages of letters, by their IDs, and visits those that have a Pair. It loads only the bodies
// that a key rule asks for, and removes from readers what it has read.
func (l *Letters) readPairs(ctx context.Context, readers map[int64]pairReader, visit func(int64, *keyalias.Keys) error) error {
	const pageLetters, pageBytes = 500, 16 << 20

	for _, p := range []part{withHeaders, withBody} {
		for left := slices.Sorted(maps.Keys(readers)); len(left) > 0; {
			n := 0
			for size := int64(0); n < min(len(left), pageLetters) && size < pageBytes; n++ {
				size += readers[left[n]].size
			}

			var page []*Letter
			if err := l.read(ctx, func(q *tx) { page = q.letters(p, " WHERE id IN ?", left[:n]) }); err != nil {
				return err
			}
			left = left[n:]

			for _, stored := range page {
				m := &bodyProbe{view: view{&death{Letter: *stored}}}
				found, _ := inbox.ReadKey(readers[stored.ID].rule, m) // without a key, there is no alias
				if m.asked && p != withBody {
					continue
				}

				delete(readers, stored.ID)
				if pair := keyalias.KeysOf(found.Context(ctx), inbox.StoredKey(found.Key)); pair != nil {
					if err := visit(stored.ID, pair); err != nil {
						return err
					}
				}
			}
		}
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
