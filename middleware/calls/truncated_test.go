package calls_test

import (
	"context"
	"io"
	"net/http"
	"testing"
	"testing/iotest"

	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// truncatingOnce is a transport whose first response ends before its Content-Length.
type truncatingOnce struct {
	base http.RoundTripper
	done bool
}

func (t *truncatingOnce) RoundTrip(req *http.Request) (*http.Response, error) {
	res, err := t.base.RoundTrip(req)
	if err == nil && !t.done {
		res.Body.Close()
		res.Body, t.done = io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF)), true
	}
	return res, err
}

func TestATruncatedResponseCountsAsUnanswered(t *testing.T) {
	claimsNotMade := func(ctx context.Context, b *bank) error {
		if err := plainClient(ctx, b); err != nil {
			return calls.NotMade(err)
		}
		return nil
	}

	r := newRig(t, "sqlite", courier.Config{})
	for name, test := range map[string]struct {
		config calls.Config
		client client
		want   error
	}{
		"retry with a new key": {remembering, retrying(randomKey), nil},
		"no keys, retry":       {calls.Config{}, retrying(plainClient), calls.ErrUncertain},
		"no keys, NotMade":     {calls.Config{}, claimsNotMade, calls.ErrUncertain},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t, r, test.config)
			b.transport.Base = &truncatingOnce{base: b.transport.Base}
			b.ends(test.client.at(b), test.want, 1)
		})
	}
}
