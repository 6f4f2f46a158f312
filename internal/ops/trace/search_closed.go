package trace

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// InOtherStates keeps an empty list from reading as "there is no such letter". It repeats a query in the states that the
// query has left out, and names a letter that matches there. It returns nil if none does. remedy says how to see all states.
func InOtherStates(ctx context.Context, s *system.System, q letters.Query, wholeWord bool, remedy string) advice.Text {
	searched := q.Filter.States
	q.Filter.States = slices.DeleteFunc(dlq.States(), func(state dlq.State) bool { return slices.Contains(searched, state) })
	q.Filter.Limit = 0
	if len(searched) == 0 || len(q.Filter.States) == 0 {
		return nil
	}

	page, _ := letters.Search(ctx, s, q, "") // it refuses only a wrong position
	words := WordCheck{Text: q.Text, WholeWord: wholeWord}
	words.Sift(ctx, s, &page)

	switch {
	case len(page.Letters) > 0:
		found := page.Letters[0]
		return advice.Textf("Letter %s matches, but it is %s: %s.", system.Ref(found.In, found.ID), found.State, remedy)
	case page.Next != "" || len(page.Unread) > 0:
		return advice.Textf("A letter in another state may match: %s.", remedy)
	}

	return nil
}
