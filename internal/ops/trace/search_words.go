package trace

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// letterBodyBytes is how much of a body letters.Query.Text searches.
const letterBodyBytes = 4 << 20

// WordCheck looks at the letters that a letters.Query has found by a text. That search takes any substring, so u-4410 also
// finds the letters of u-44107. A WordCheck leaves such letters out, or counts them for a warning.
type WordCheck struct {
	// Text of the query. If it is empty, all letters are kept.
	Text string
	// WholeWord leaves out the letters that have Text only inside a longer word.
	WholeWord bool

	inside  int // letters that were kept, and have Text only inside a longer word
	example advice.Text
}

// Kept returns the IDs of those letters of s.Letters that stay among the results, in their order.
func (w *WordCheck) Kept(ctx context.Context, s *system.System, ids []int64) ([]int64, error) {
	if w.Text == "" {
		return ids, nil
	}

	t := newTerm(w.Text)
	t.bodyBytes = letterBodyBytes
	findings := make(map[int64]finding)
	err := private.Of(s.Letters).ScanIDs(ctx, ids, t.bodyBytes+1, func(m letter.Searchable) { findings[m.ID] = t.examine(m) })
	if err != nil {
		return nil, err
	}

	return slices.DeleteFunc(slices.Clone(ids), func(id int64) bool { return !w.keeps(s, id, findings[id]) }), nil
}

func (w *WordCheck) keeps(s *system.System, id int64, f finding) bool {
	switch {
	case f.whole || !f.found: // the text can be in a masked secret
		return true
	case w.WholeWord:
		return false
	}

	w.inside++
	if w.example == nil {
		w.example = advice.Textf("letter %s (%s: %s)", s.Ref("", id), letter.Printable(f.field), letter.Printable(f.excerpt.String()))
	}

	return true
}

// Sift applies Kept to a page of letters.Search. A table that cannot be read loses its letters, and is added to p.Unread.
func (w *WordCheck) Sift(ctx context.Context, s *system.System, p *letters.Page) {
	for _, t := range s.Tables() {
		label := s.Label(t.Name)
		var ids []int64
		for _, l := range p.Letters {
			if l.In == label {
				ids = append(ids, l.ID)
			}
		}
		if w.Text == "" || len(ids) == 0 {
			continue
		}

		var kept []int64
		part, err := s.In(label)
		if err == nil {
			kept, err = w.Kept(ctx, part, ids)
		}
		if err != nil {
			p.Unread = system.AppendUnknown(p.Unread, t.Unreachable(err))
		}
		p.Letters = slices.DeleteFunc(p.Letters, func(l letters.Listed) bool { return l.In == label && !slices.Contains(kept, l.ID) })
	}
}

// Warning describes the kept letters that have the text only inside a longer word, or is nil if there are none. remedy
// says how the operator sets WholeWord.
func (w *WordCheck) Warning(remedy string) advice.Text {
	if w.inside == 0 {
		return nil
	}

	return advice.Textf("in %s, %q is only part of a longer word, as in %s. To leave such letters out, %s",
		advice.Plural(w.inside, "letter"), w.Text, w.example, remedy)
}
