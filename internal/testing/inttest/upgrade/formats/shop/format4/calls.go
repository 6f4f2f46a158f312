package format4

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// Calls are the queues of calls. Each is named after the setting that lets its open call go on.
var Calls = []string{"one-request", "may-repeat", "only-transport", "find-by"}

func (s *Service) addCalls() {
	found := func(_ context.Context, e Event) (Event, bool, error) { return e, true, nil }
	configs := map[string]calls.Config{
		"one-request":    {OneRequest: true, Remembers: format2.Century},
		"may-repeat":     {MayRepeat: true},
		"only-transport": {OnlyTransport: true},
		"find-by":        {FindBy: service.FindBy(service.Topic[Event]{Name: "find-by"}, Events, found), FindAfter: time.Millisecond},
	}

	for _, queue := range Calls {
		c := configs[queue]
		c.Timeout = 20 * time.Second
		service.HandleCall(s.App, service.Topic[Event]{Name: queue}, Events, s.call, c, service.Options{})
	}
}

// call sends a request with an SDK's random key, and with another body in each attempt.
func (s *Service) call(ctx context.Context, e Event) (Event, error) {
	if e.Name == "only-transport" && !s.Repaired {
		return e, inbox.RetryAfter(errors.New("failed before its request"), time.Hour)
	}

	url := "https://provider.invalid/" + e.Name
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(rand.Text()))
	if err != nil {
		return e, err
	}
	req.Header.Set("Idempotency-Key", rand.Text())

	res, err := calls.Transport{Base: provider{s}}.RoundTrip(req)
	if err != nil {
		return e, inbox.RetryAfter(err, time.Hour)
	}
	return e, res.Body.Close()
}

// provider notes each request in a table, and so in the recording. It has no socket.
type provider struct{ *Service }

func (p provider) RoundTrip(req *http.Request) (*http.Response, error) {
	defer req.Body.Close()

	name, key := req.URL.Path[1:], req.Header.Get("Idempotency-Key")
	if _, err := p.DB.Exec(fmt.Sprintf("INSERT INTO requests VALUES ('%s', '%s')", name, key)); err != nil {
		return nil, err
	}
	if !p.Repaired {
		return nil, io.ErrUnexpectedEOF
	}
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody, Request: req}, nil
}
