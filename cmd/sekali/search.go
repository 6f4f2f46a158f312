package main

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
)

// textFlags choose letters by a text.
type textFlags struct {
	text      string
	wholeWord bool
}

const wholeWordRemedy = "add --whole-word"

func (t *textFlags) registerText(c *cobra.Command) {
	c.Flags().StringVar(&t.text, "text", "", "letters with this `text` in key, error, headers or body")
	c.Flags().BoolVar(&t.wholeWord, "whole-word", false, "leave out letters that have --text only inside a longer word")
}

func (t *textFlags) wordCheck() (*trace.WordCheck, error) {
	if t.wholeWord && t.text == "" {
		return nil, usagef("--whole-word needs --text")
	}

	return &trace.WordCheck{Text: t.text, WholeWord: t.wholeWord}, nil
}

// search is the flags that only a list has.
type search struct {
	textFlags

	since, until, after string
}

func (s *search) register(c *cobra.Command) {
	fs := c.Flags()
	s.registerText(c)
	fs.StringVar(&s.since, "since", "", "letters that died at this `time` or later, as in 2h, today or \"2026-03-01 14:00\"")
	fs.StringVar(&s.until, "until", "", "letters that died before this `time`; the default zone is UTC")
	fs.StringVar(&s.after, "after", "", "continue the list after the letter with this `id`, or as the last page has printed")
}

func (s *search) given() bool { return s.text+s.since+s.until != "" || s.after != "" }

func (s *search) query(f dlq.Filter, order dlq.Order) (letters.Query, error) {
	var errs []error
	read := func(flag, text string) time.Time {
		at, err := input.ParseTime(text, time.Now(), time.UTC)
		if text != "" && err != nil {
			errs = append(errs, usagef("%s: %s", flag, err))
		}
		return at
	}

	q := letters.Query{Filter: f, Order: order, Text: s.text}
	q.Since, q.Until = read("--since", s.since), read("--until", s.until)
	if !q.Until.IsZero() && !q.Since.Before(q.Until) {
		errs = append(errs, usagef("--since must be before --until"))
	}

	return q, errors.Join(errs...)
}

// search visits up to f.Limit letters of all tables page by page, and reports its progress on standard error. next is for
// --after.
func (a *app) search(
	ctx context.Context, l *openLetters, s search, f dlq.Filter, o dlq.Order, visit func([]letters.Listed) error,
) (found int, next string, unread []system.Unknown, err error) {
	q, err := s.query(f, o)
	if err != nil {
		return 0, "", nil, err
	}
	words, err := s.wordCheck()
	if err != nil {
		return 0, "", nil, err
	}
	defer func() { a.warnTyped(words.Warning(wholeWordRemedy)) }()

	if l.Several() && l.shared && s.after != "" && !strings.Contains(s.after, ":") {
		a.stderr.Linef("sekali: warning: --after %s continues only in the table of --db: for all, give what the last page has printed", s.after)
	}

	for next = s.after; ; {
		if q.Filter.Limit = 1000; f.Limit > 0 {
			q.Filter.Limit = min(q.Filter.Limit, f.Limit-found)
		}
		p, err := letters.Search(ctx, &l.System, q, next)
		if err != nil {
			return found, "", unread, usagef("--after must be the id of a letter, or what the last page has printed: %s", err)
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

		a.sayTruncated(p.Truncated)
		switch next = p.Next; {
		case f.Limit > 0 && found == f.Limit && !l.Several():
			return found, number(p.Letters[len(p.Letters)-1].ID), unread, nil
		case next == "" || f.Limit > 0 && found == f.Limit:
			return found, next, unread, nil
		case !wasFull && (s.given() || len(f.Headers) > 0):
			a.stderr.Linef("(searched as far as letter %s, found %d)", next, found)
		}
	}
}

func (a *app) sayTruncated(n int) {
	if n > 0 {
		a.stderr.Linef("(%s had a body too large to search in full)", plural(n, "other letter"))
	}
}

// narrow turns --text into IDs. A run stores its filter, and a service of an older release would ignore a text in it.
func (a *app) narrow(
	ctx context.Context, all []letters.Choice, f filter, states []dlq.State,
) (found []letters.Choice, err error) {
	words, err := f.wordCheck()
	if err != nil {
		return nil, err
	}
	if f.text == "" {
		return all, nil
	}

	for _, c := range all {
		if c.Filter.IDs, err = a.idsWithText(ctx, c, f, words, states); err != nil {
			return nil, err
		} else if len(c.Filter.IDs) > 0 {
			found = append(found, c)
		}
	}
	if len(found) == 0 {
		return nil, failf("nothing was done: no chosen letter has this text")
	}
	if warning := words.Warning(wholeWordRemedy); warning != nil {
		a.warnTyped(warning)
		a.doubtsChoice = true
	}

	return found, nil
}

func (a *app) idsWithText(
	ctx context.Context, c letters.Choice, f filter, words *trace.WordCheck, states []dlq.State,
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
		a.sayTruncated(p.Truncated)

		var found []int64
		for _, l := range p.Letters {
			if f.sends && len(f.refs) == 0 && l.CopyOf != 0 && l.Key == "" { // its ID would count as the operator's decision
				a.stderr.Linef("sekali: letter %s stays, because it may be a copy: redrive it by its id", c.Ref("", l.ID))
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
			return nil, usagef("--text finds too many letters for one command: add --limit %d, and repeat it", most)
		}
		if f.Limit > 0 && len(ids) == f.Limit {
			return ids, nil
		}
		if q.After = p.Next; p.Next == 0 {
			return ids, nil
		}
	}
}
