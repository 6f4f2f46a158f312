package main

import (
	"context"
	"strings"

	"github.com/sekali-mq/sekali/internal/ops/letters"
)

// confirmChoices compares the choices with their tables after a question. Without a terminal, nothing was shown.
func (a *app) confirmChoices(ctx context.Context, l *openLetters, all []letters.Choice) error {
	if !a.canAsk() {
		return nil
	}

	for i := range all {
		if err := all[i].Confirm(ctx); err != nil {
			return failf("nothing was done: %w", l.explain(err))
		}
	}

	return nil
}

// changeShown changes one table after the other, and returns the sum. leftOut tells of the letters that someone else has
// changed first. An error says what was done before it.
func (l *openLetters) changeShown(
	ctx context.Context, all []letters.Choice, change func(letters.Choice) (int64, error),
) (sum int64, leftOut []string, _ error) {
	for _, c := range all {
		n, err := change(c)
		sum += n
		if err != nil && !l.Several() {
			return sum, nil, l.explain(err)
		}
		if err != nil {
			return sum, nil, failf("%s%w; %s changed before, and the same command finds the rest",
				c.Prefix(), l.part(c.System).explain(err), plural(sum, "letter"))
		}

		if overtaken := c.Overtaken(ctx, n); overtaken > 0 {
			leftOut = append(leftOut, c.LeftOut(overtaken))
		}
	}

	return sum, leftOut, nil
}

// endChange returns the result of a change that has printed what it did. other is its result if it left nothing out.
func (a *app) endChange(leftOut []string, other error) error {
	if len(leftOut) == 0 {
		return other
	}

	text := strings.Join(leftOut, "; ")
	if other == nil {
		return leftf("%s", text)
	}
	a.stderr.Linef("sekali: %s", text)

	return other
}
