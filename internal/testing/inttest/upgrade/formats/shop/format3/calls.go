package format3

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// OpenCalls name the ways in which the handler of Charges gives its requests a key. Each last response is lost.
var OpenCalls = []string{"key of the call", "key of an SDK", "steps", "steps of an SDK", "two keys of an SDK"}

func (s *Service) charge(ctx context.Context, e Event) (Event, error) {
	type request struct {
		ctx  context.Context //nolint:containedctx // that of its step
		item string
	}

	requests := []request{{ctx, "rent"}}
	switch {
	case strings.HasPrefix(e.Name, "steps"):
		requests = []request{{calls.Step(ctx, "deposit"), "deposit"}, {calls.Step(ctx, "rent"), "rent"}}
	case strings.HasPrefix(e.Name, "two") && s.Repaired: // only the digests tell them apart
		requests = []request{{ctx, "rent"}, {ctx, "deposit"}}
	case strings.HasPrefix(e.Name, "two"):
		requests = []request{{ctx, "deposit"}, {ctx, "rent"}}
	}

	for _, r := range requests {
		if err := s.post(r.ctx, e.Name, r.item); err != nil {
			return e, inbox.RetryAfter(err, time.Hour)
		}
	}
	return e, nil
}

func (s *Service) post(ctx context.Context, name, item string) error {
	body := strings.NewReader(name + ": " + item)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://provider.invalid/charges?currency=IDR", body)
	if err != nil {
		return err
	}
	if strings.HasSuffix(name, "SDK") {
		req.Header.Set("Idempotency-Key", rand.Text())
	}

	res, err := calls.Transport{Base: provider{s}}.RoundTrip(req)
	if err != nil {
		return err
	}
	return res.Body.Close()
}

// provider notes each request in a table, and so in the recording. It has no socket, because the stored hash of a
// request covers the port.
type provider struct{ *Service }

func (p provider) RoundTrip(req *http.Request) (*http.Response, error) {
	defer req.Body.Close()
	body, err := io.ReadAll(req.Body)
	if err != nil {
		return nil, err
	}

	if _, err := p.DB.Exec(fmt.Sprintf("INSERT INTO requests VALUES ('%s', '%s')", body, req.Header.Get("Idempotency-Key"))); err != nil {
		return nil, err
	}
	if !p.Repaired && strings.HasSuffix(string(body), "rent") && !strings.HasPrefix(string(body), "done") {
		return nil, io.ErrUnexpectedEOF
	}
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody, Request: req}, nil
}

func (s *Service) mail(_ context.Context, e Event) (Event, error) {
	if s.Repaired {
		s.t.Errorf("mail %q is sent again", e.Name)
	}
	return e, errors.New("no answer")
}
