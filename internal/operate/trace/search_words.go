package trace

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/operate/letters"
	"github.com/sekali-mq/sekali/internal/operate/system"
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

// Keeps reports whether a letter of s.Letters stays among the results.
func (w *WordCheck) Keeps(ctx context.Context, s *system.System, id int64) (bool, error) {
	if w.Text == "" {
		return true, nil
	}

	t := newTerm(w.Text)
	t.bodyBytes = letterBodyBytes
	var f finding
	err := letter.ScanOf(s.Letters)(ctx, id+1, 1, t.bodyBytes+1, func(m letter.Searchable) {
		if m.ID == id { // or it was deleted meanwhile
			f = t.examine(m)
		}
	})
	switch {
	case err != nil:
		return false, err
	case f.whole || !f.found: // the text can be in a masked secret
		return true, nil
	case w.WholeWord:
		return false, nil
	}

	w.inside++
	if w.example == nil {
		w.example = advice.Textf("letter %s (%s: %s)", s.Ref("", id), letter.Printable(f.field), letter.Printable(f.excerpt.String()))
	}

	return true, nil
}

// Sift applies Keeps to a page of letters.Search. A table that cannot be read loses its letters, and is added to p.Unread.
func (w *WordCheck) Sift(ctx context.Context, s *system.System, p *letters.Page) {
	if w.Text == "" {
		return
	}

	var kept []letters.Listed
	for _, l := range p.Letters {
		keeps := false
		part, err := s.In(l.In)
		if err == nil {
			keeps, err = w.Keeps(ctx, part, l.ID)
		}
		if keeps {
			kept = append(kept, l)
		}
		for _, t := range s.Tables() {
			if err != nil && s.Label(t.Name) == l.In {
				p.Unread = system.AppendUnknown(p.Unread, t.Unreachable(err))
			}
		}
	}
	p.Letters = kept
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
