package letters

import (
	"cmp"
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/operate/groups"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// Judged is a letter with its verdict.
type Judged struct {
	*dlq.Letter
	dlq.Judgement
}

// Proves reports whether the verdict says what a redrive would do. Without a claim, nothing follows for a letter that
// was sent, is done or was given up.
func (j Judged) Proves() bool {
	return j.State != dlq.Resolved && j.State != dlq.Discarded && (j.State != dlq.Sent || j.Verdict == dlq.Processed)
}

// List returns letters with their verdicts, the newest first.
func List(ctx context.Context, s *system.System, f dlq.Filter) (all []Judged, err error) {
	var letters []*dlq.Letter
	for l, err := range s.Letters.Each(ctx, f, dlq.NewestFirst) {
		if err != nil {
			return nil, err
		}
		letters = append(letters, l)
	}
	js, err := s.Letters.Judge(ctx, letters...)
	for i := range js {
		all = append(all, Judged{letters[i], js[i]})
	}
	return all, err
}

// Next says what to do with a letter of s.Letters. If its ordered group cannot be looked up, it says what applies to any letter.
func Next(ctx context.Context, s *system.System, l *dlq.Letter, j dlq.Judgement) string {
	id := s.Ref("", l.ID)
	if l.State == dlq.Discarded {
		if g, _ := groups.GapOf(ctx, s, l); g != nil {
			return "if its ordered group still waits for it: " + g.Release()
		}
	}
	switch l.State {
	case dlq.Sent:
		if j.Verdict == dlq.Processed {
			return "nothing, it was sent back and processed"
		}
		return "wait: it was sent back; if it dies again, it waits again"
	case dlq.Resolved:
		return "nothing, it is done"
	case dlq.Parked, dlq.Discarded:
		return fmt.Sprintf("sekali dlq reopen %s --why ... lets it wait again", id)
	case dlq.Waiting, dlq.Sending:
	}
	switch j.Verdict {
	case dlq.New:
		doomed, _ := groups.Doomed(ctx, s, dlq.Filter{IDs: []int64{l.ID}})
		for why := range doomed {
			return "a redrive would fail again, because " + why
		}
		if errortext.Failure(l.Error).Uncertain() {
			return fmt.Sprintf("decide whether its call took effect, see sekali calls list; then sekali dlq redrive %s --why ...", id)
		}
		return fmt.Sprintf("sekali dlq redrive %s --why ... sends it", id)
	case dlq.Processed:
		if j.Compared {
			return fmt.Sprintf("sekali dlq redrive %s --why ... resolves it without sending it: its work is done", id)
		}
		return fmt.Sprintf("if one key always means one content: sekali dlq redrive %s --trust-key --why ...", id)
	case dlq.Conflict:
		return fmt.Sprintf("this letter has the second content. The first one is not stored here: see what %s wrote for this key, and ask the producer which content is right. To process this one, too: sekali dlq redrive %s --as-new --why ...; to give it up: sekali dlq discard %s --why ...", cmp.Or(l.Consumer, "its consumer"), id, id)
	case dlq.Split:
		forget := shell.Command("sekali inbox forget", "--why ...", shell.Word(l.Consumer), shell.Quote(l.Key))
		return fmt.Sprintf("find out what its handler wrote; then %s and redrive it, or sekali dlq discard %s --why ...", forget, id)
	case dlq.Unknown:
	}
	return fmt.Sprintf("find out whether its work was done; then sekali dlq redrive %s --accept-unknown --why ..., or sekali dlq discard %s --why ...", id, id)
}

// Offer says what a redrive does with a letter, and which exception it needs. It is empty if none can send it.
func Offer(j Judged) (offer, exception string) {
	if j.State != dlq.Waiting && j.State != dlq.Sending || j.Queue == "" {
		return "", ""
	}

	switch j.Verdict {
	case dlq.New:
		return "Redrive", ""
	case dlq.Processed:
		if !j.Compared {
			exception = "trust-key"
		}
		return "Resolve: it was processed", exception
	case dlq.Conflict:
		return "Redrive as a new message", "as-new"
	case dlq.Unknown:
		return "Redrive although nothing is proven", "accept-unknown"
	default: // an operator must find out what was written, and forget the claim
		return "", ""
	}
}
