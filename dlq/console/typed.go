package console

import (
	"context"
	"net/url"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/names"
)

// oddFields returns a warning for each field of a search form that has a stray character. It looks at the fields of
// every page. The pages ignore white space around a value, so that needs no warning.
func oddFields(form url.Values) (warnings []string) {
	for _, field := range []string{"key", "name", "queue", "consumer", "lane", "topic"} {
		warnings = append(warnings, input.OddName(names.Field(field), typed(form, field)))
	}
	for _, field := range []string{"text", "header"} {
		warnings = append(warnings, input.OddText(names.Field(field), typed(form, field)))
	}

	return slices.DeleteFunc(warnings, func(warning string) bool { return warning == "" })
}

// warn adds warnings about what the operator has typed, and skips those that are nil.
func (v *view) warn(warnings ...advice.Text) {
	for _, warning := range warnings {
		if warning != nil {
			v.Warnings = append(v.Warnings, warning.String())
		}
	}
}

// unknownInLetters tells a mistyped name from a search that has rightly found no letter.
func (h *Handler) unknownInLetters(ctx context.Context, f dlq.Filter) advice.Text {
	unknown, _ := names.UnknownInLetters(ctx, h.system, f, names.Field) // the page reports a database that fails
	return unknown
}

// foundNothing reports whether the view of a list of retries or timers has searched all rows in vain.
func foundNothing[T any](v view) bool {
	p, isList := v.Data.(*waitingList[T])
	return isList && len(p.Items) == 0 && p.Mistake == "" && p.Next == "" && len(p.Unread) == 0
}
