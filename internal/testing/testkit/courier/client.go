package courier

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Client calls a courier, as a service would.
type Client struct {
	// URL of the courier, without a path.
	URL string
	// HTTP has calls.Transport.
	HTTP *http.Client
}

// NewClient returns a client for the courier at an address.
func NewClient(addr string) Client {
	return Client{URL: "http://" + addr, HTTP: &http.Client{Transport: calls.Transport{}}}
}

// Refused is the text of an answer that refuses the label.
const Refused = "refused"

// Book asks for a label, and returns it as JSON. Call it in the handler of a call.
func (c Client) Book(ctx context.Context, order string) (*message.Message, error) {
	query := url.Values{"order": {order}, "reference": {calls.Key(ctx)}}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.URL+"/labels?"+query.Encode(), http.NoBody)
	if err != nil {
		return nil, calls.NotMade(err)
	}
	res, err := c.HTTP.Do(req)
	if err != nil {
		return nil, err
	}
	defer func() { _ = res.Body.Close() }()
	switch res.StatusCode {
	case http.StatusOK:
		return labelOf(res)
	case http.StatusTooManyRequests, http.StatusServiceUnavailable: // this courier says: nothing was done
		seconds, _ := strconv.Atoi(res.Header.Get("Retry-After"))
		return nil, calls.NotMade(inbox.RetryAfter(errors.New(res.Status), time.Duration(seconds)*time.Second))
	case http.StatusUnprocessableEntity: // a refusal is an answer, too
		return message.NewMessage(uuid.NewString(), []byte(Refused)), nil
	}
	return nil, fmt.Errorf("the courier answered %s", res.Status) // 409: the first request still runs; 5xx: not known
}

// Find returns what the courier did under a key. It is a calls.Config.Find.
func (c Client) Find(ctx context.Context, key string) (*message.Message, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.URL+"/labels?reference="+url.QueryEscape(key), http.NoBody)
	if err != nil {
		return nil, err
	}
	res, err := c.HTTP.Do(req)
	if err != nil {
		return nil, err
	}
	defer func() { _ = res.Body.Close() }()
	switch res.StatusCode {
	case http.StatusOK:
		return labelOf(res)
	case http.StatusNotFound:
		return nil, nil //nolint:nilnil // nothing was done
	}
	return nil, fmt.Errorf("the courier answered %s", res.Status)
}

func labelOf(res *http.Response) (*message.Message, error) {
	label, err := io.ReadAll(res.Body)
	if err != nil {
		return nil, err
	}
	return message.NewMessage(uuid.NewString(), label), nil
}
