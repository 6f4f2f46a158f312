package choice

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
)

// textFlags choose letters by a text.
type textFlags struct {
	text      string
	WholeWord bool
}

const wholeWordRemedy = "add --whole-word"

// RegisterText adds the flags that search for a text.
func (t *textFlags) RegisterText(c *cobra.Command) {
	c.Flags().StringVar(&t.text, "text", "", "letters with this `text` in key, error, headers or body")
	c.Flags().BoolVar(&t.WholeWord, "whole-word", false, "leave out letters that have --text only inside a longer word")
}

func (t *textFlags) wordCheck() (*trace.WordCheck, error) {
	if t.WholeWord && t.text == "" {
		return nil, exit.Usagef("--whole-word needs --text")
	}

	return &trace.WordCheck{Text: t.text, WholeWord: t.WholeWord}, nil
}

// Search is the flags that only a list has.
type Search struct {
	textFlags

	since, until, after string
}

// Register adds the flags of a search.
func (s *Search) Register(c *cobra.Command) {
	fs := c.Flags()
	s.RegisterText(c)
	fs.StringVar(&s.since, "since", "", "letters that died at this `time` or later, as in 2h, today or \"2026-03-01 14:00\"")
	fs.StringVar(&s.until, "until", "", "letters that died before this `time`; the default zone is UTC")
	fs.StringVar(&s.after, "after", "", "continue the list after the letter with this `id`, or as the last page has printed")
}

// Given reports whether a flag of the search was given.
func (s *Search) Given() bool { return s.text+s.since+s.until != "" || s.after != "" }

// Query returns the query for a filter and these flags.
func (s *Search) Query(f dlq.Filter, order dlq.Order) (letters.Query, error) {
	var errs []error
	read := func(flag, text string) time.Time {
		at, err := input.ParseTime(text, time.Now(), time.UTC)
		if text != "" && err != nil {
			errs = append(errs, exit.Usagef("%s: %s", flag, err))
		}
		return at
	}

	q := letters.Query{Filter: f, Order: order, Text: s.text}
	q.Since, q.Until = read("--since", s.since), read("--until", s.until)
	if !q.Until.IsZero() && !q.Since.Before(q.Until) {
		errs = append(errs, exit.Usagef("--since must be before --until"))
	}

	return q, errors.Join(errs...)
}

// SearchLetters visits up to f.Limit letters of all tables page by page, and reports its progress on standard error. next is for
// --after.
func SearchLetters(
	ctx context.Context, a *invocation.App, l *databases.Letters, s Search, f dlq.Filter, o dlq.Order, visit func([]letters.Listed) error,
) (found int, next string, unread []system.Unknown, err error) {
	q, err := s.Query(f, o)
	if err != nil {
		return 0, "", nil, err
	}
	words, err := s.wordCheck()
	if err != nil {
		return 0, "", nil, err
	}
	defer func() { a.WarnTyped(words.Warning(wholeWordRemedy)) }()

	if l.Several() && l.Shared && s.after != "" && !strings.Contains(s.after, ":") {
		a.Stderr.Linef("sekali: warning: --after %s continues only in the table of --db: for all, give what the last page has printed", s.after)
	}

	for next = s.after; ; {
		if q.Filter.Limit = 1000; f.Limit > 0 {
			q.Filter.Limit = min(q.Filter.Limit, f.Limit-found)
		}
		p, err := letters.Search(ctx, &l.System, q, next)
		if err != nil {
			return found, "", unread, exit.Usagef("--after must be the id of a letter, or what the last page has printed: %s", err)
		}
		wasFull := len(p.Letters) == q.Filter.Limit
		words.Sift(ctx, &l.System, &p)
		for _, u := range slices.Concat(p.Unread, letters.AddPreviews(ctx, &l.System, p.Letters)) {
			if !slices.ContainsFunc(unread, u.SamePart) {
				unread = append(unread, u)
			}
		}
		found += len(p.Letters)
		if err := visit(p.Letters); err != nil {
			return found, "", unread, err
		}

		sayTruncated(a, p.Truncated)
		switch next = p.Next; {
		case f.Limit > 0 && found == f.Limit && !l.Several():
			return found, usage.Number(p.Letters[len(p.Letters)-1].ID), unread, nil
		case next == "" || f.Limit > 0 && found == f.Limit:
			return found, next, unread, nil
		case !wasFull && (s.Given() || len(f.Headers) > 0):
			a.Stderr.Linef("(searched as far as letter %s, found %d)", next, found)
		}
	}
}

func sayTruncated(a *invocation.App, n int) {
	if n > 0 {
		a.Stderr.Linef("(%s had a body too large to search in full)", advice.Plural(n, "other letter"))
	}
}

// narrow turns --text into IDs. A run stores its filter, and a service of an older release would ignore a text in it.
func narrow(
	ctx context.Context, a *invocation.App, all []letters.Choice, f FilterFlags, states []dlq.State,
) (found []letters.Choice, err error) {
	words, err := f.wordCheck()
	if err != nil {
		return nil, err
	}
	if f.text == "" {
		return all, nil
	}

	for _, c := range all {
		if c.Filter.IDs, err = idsWithText(ctx, a, c, f, words, states); err != nil {
			return nil, err
		} else if len(c.Filter.IDs) > 0 {
			found = append(found, c)
		}
	}
	if len(found) == 0 {
		return nil, exit.Failf("nothing was done: no chosen letter has this text")
	}
	if warning := words.Warning(wholeWordRemedy); warning != nil {
		a.WarnTyped(warning)
		a.DoubtsChoice = true
	}

	return found, nil
}

func idsWithText(
	ctx context.Context, a *invocation.App, c letters.Choice, f FilterFlags, words *trace.WordCheck, states []dlq.State,
) (ids []int64, _ error) {
	const most = 10_000 // in a dlq.Filter
	const step = 1000

	for q := (letters.Query{Filter: c.Within(states...), Text: f.text}); ; {
		q.Filter.Limit = step
		if f.Limit > 0 {
			q.Filter.Limit = min(step, f.Limit-len(ids))
		}
		p, err := private.Of(c.Letters).Search(ctx, q)
		if err != nil {
			return nil, err
		}
		sayTruncated(a, p.Truncated)

		var found []int64
		for _, l := range p.Letters {
			if f.Sends && len(f.Refs) == 0 && l.CopyOf != 0 && l.Key == "" { // its ID would count as the operator's decision
				a.Stderr.Linef("sekali: letter %s stays, because it may be a copy: redrive it by its id", c.Ref("", l.ID))
				continue
			}
			found = append(found, l.ID)
		}
		kept, err := words.Kept(ctx, c.System, found)
		if err != nil {
			return nil, err
		}

		ids = append(ids, kept...)
		if len(ids) > most {
			return nil, exit.Usagef("--text finds too many letters for one command: add --limit %d, and repeat it", most)
		}
		if f.Limit > 0 && len(ids) == f.Limit {
			return ids, nil
		}
		if q.After = p.Next; p.Next == 0 {
			return ids, nil
		}
	}
}
