package system

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
)

// Reachable returns the system without the inboxes that do not answer now, and lists them in Unknown. So one
// database does not hide the others. Ask Partial before a verdict is acted on.
func (s *System) Reachable(ctx context.Context) *System {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()

	errs := make([]error, len(s.Databases))
	var probes sync.WaitGroup
	for i, d := range s.Databases {
		if d.Inbox != nil {
			probes.Go(func() { _, errs[i] = d.Inbox.Processes(ctx) })
		}
	}
	_, err := s.Letters.Count(ctx, dlq.Filter{IDs: []int64{1}})
	probes.Wait()

	rest := *s
	rest.Databases, rest.Unknown = nil, slices.Clone(s.Unknown)
	for i, d := range s.Databases {
		if errs[i] == nil {
			rest.Databases = append(rest.Databases, d)
		} else {
			rest.Unknown = append(rest.Unknown, d.Unreachable(PartInbox, errs[i]))
			rest.Letters = private.Of(rest.Letters).WithoutInbox(d.Name)
			rest.Own = slices.DeleteFunc(slices.Clone(rest.Own), func(t Table) bool { return private.Of(t).Inbox(d.Name) != nil })
		}
	}
	if err != nil {
		rest.Unknown = append(rest.Unknown, Unknown{Kind: LettersTable, Err: err})
	}

	return &rest
}

// Lacks reports whether a part is among the Unknown.
func (s *System) Lacks(kind Part, name string) bool {
	return slices.ContainsFunc(s.Unknown, func(u Unknown) bool { return u.About(kind, name) })
}

// Partial returns why no letter may be collected, edited or sent now, or nil. Without an inbox, a letter could be
// judged by a consumer of the same name in another one, or be stored without its key.
func (s *System) Partial() error {
	for _, u := range s.Unknown {
		if u.Kind == LettersTable {
			return u
		}
		if u.Kind == PartInbox {
			return fmt.Errorf("%w; wait for it, or choose another inbox with sekali --in NAME", u)
		}
	}

	return nil
}
