package main

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
)

// search is the flags that only a list has.
type search struct {
	text, since, until string
	after              int64
}

func (s *search) register(c *cobra.Command) {
	fs := c.Flags()
	fs.StringVar(&s.text, "text", "", "letters with this `text` in key, error, headers or body")
	fs.StringVar(&s.since, "since", "", "letters that died at this `time` or later, as in \"2h ago\"")
	fs.StringVar(&s.until, "until", "", "letters that died before this `time`; the default zone is UTC")
	fs.Int64Var(&s.after, "after", 0, "continue the list after the letter with this `id`")
}

func (s *search) given() bool { return *s != search{} }

func (s *search) query(f dlq.Filter, order dlq.Order) (dlq.Query, error) {
	var errs []error
	read := func(flag, text string) time.Time {
		at, err := ops.ParseTime(text, time.Now(), time.UTC)
		if text != "" && err != nil {
			errs = append(errs, usagef("%s: %s", flag, err))
		}
		return at
	}

	q := dlq.Query{Filter: f, Order: order, Text: s.text, After: s.after}
	q.Since, q.Until = read("--since", s.since), read("--until", s.until)
	if !q.Until.IsZero() && !q.Since.Before(q.Until) {
		errs = append(errs, usagef("--since must be before --until"))
	}
	if q.After < 0 {
		errs = append(errs, usagef("--after must be the id of a letter"))
	}

	return q, errors.Join(errs...)
}

// search yields up to f.Limit letters, and reports its progress on standard error.
func (a *app) search(ctx context.Context, l *openLetters, s search, f dlq.Filter, o dlq.Order) iter.Seq2[*dlq.Letter, error] {
	if !s.given() && len(f.Headers) == 0 {
		return l.Each(ctx, f, o)
	}

	return func(yield func(*dlq.Letter, error) bool) {
		q, err := s.query(f, o)
		if err != nil {
			yield(nil, err)
			return
		}

		for found := 0; f.Limit == 0 || found < f.Limit; {
			if q.Filter.Limit = 1000; f.Limit > 0 {
				q.Filter.Limit = min(q.Filter.Limit, f.Limit-found)
			}
			p, err := l.Search(ctx, q)
			if err != nil {
				yield(nil, err)
				return
			}
			for _, letter := range p.Letters {
				if found++; !yield(letter, nil) {
					return
				}
			}

			if p.Truncated > 0 {
				a.stderr.Linef("(%s had a body too large to search in full)", plural(p.Truncated, "other letter"))
			}
			if q.After = p.Next; p.Next == 0 {
				return
			}
			if len(p.Letters) < q.Filter.Limit {
				a.stderr.Linef("(searched as far as letter %d, found %d)", p.Next, found)
			}
		}
	}
}
