package endpoint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Config of one middleware. Only Caller is required.
type Config struct {
	// Caller returns the ID of the authenticated account or client. Each caller has its own keys and responses. The ID
	// is stored, logged, and sent in the headers of events, so it must not be a secret. A request for which it is empty
	// gets status 403. Required.
	Caller func(r *http.Request) string
	// Name of the consumer that owns the keys. Keep it the same in all releases. Endpoints with one name share their
	// keys. Services that share a database must set it. Defaults to the name of the service, followed by ".http".
	Name string
	// FinishWithin is how long a running handler may go on after its client has left, so that the retry gets its
	// response. Raise it if a handler can take longer. It covers 100 requests at once, and only requests with a
	// key. Deadlines still roll back. Defaults to 1 min, as the inbox's Deadline does.
	FinishWithin time.Duration
	// Key is the rule for the idempotency key, such as "header:Webhook-Id" or "json:/id", see docs/guides/keys.md.
	// Defaults to the header Idempotency-Key.
	Key string
	// KeyFunc is a rule in code, in place of Key: see [inbox.KeyFunc]. For inbox.Skip, the request gets status 204,
	// and for inbox.Permanent 400. Defaults to none.
	KeyFunc inbox.Key
	// Fingerprint returns what a retry must repeat besides the method and the path, or nil for nothing more. It must
	// not change its arguments. Defaults to the query, the media type and the body.
	Fingerprint func(r *http.Request, body []byte) []byte
	// Optional lets requests without a key run in a transaction that is not deduplicated. Defaults to false: they get
	// status 400.
	Optional bool
	// Admit refuses a request with status 503 by returning an error. It is called before each transaction, and again
	// before a server error is sent. Package service adds a check for a recovery. Defaults to admitting all.
	Admit func(ctx context.Context) error
	// MaxBody is the largest request body in bytes. It is held in memory. Defaults to 1 MiB.
	MaxBody int64
	// MaxResponse is the largest response in bytes, headers included. A larger one rolls back, with status 500.
	// Defaults to 1 MiB.
	MaxResponse int64
	// ProblemType is the URL of your documentation of Idempotency-Key, for the member "type" of error responses.
	// Defaults to none.
	ProblemType string
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

const defaultLimit = 1 << 20

func (c Config) withDefaults(service string) (Config, error) {
	var errs []error
	if c.Caller == nil {
		errs = append(errs, errors.New("Caller is nil: return the ID of the authenticated account, "+
			"or one caller could read the response of another"))
	}
	if c.MaxBody < 0 {
		errs = append(errs, fmt.Errorf("MaxBody is %d: must not be negative", c.MaxBody))
	}
	if c.MaxResponse < 0 {
		errs = append(errs, fmt.Errorf("MaxResponse is %d: must not be negative", c.MaxResponse))
	}
	if c.FinishWithin < 0 {
		errs = append(errs, fmt.Errorf("FinishWithin is %s: must not be negative", c.FinishWithin))
	}

	err := inbox.CheckKey(c.KeyFunc)
	if c.Key != "" && c.KeyFunc != nil {
		err = errors.New("Key and KeyFunc are both set: keep one")
	} else if c.Key != "" {
		c.KeyFunc, err = inbox.ParseKey(c.Key)
	}
	errs = append(errs, err)

	c.FinishWithin = cmp.Or(c.FinishWithin, time.Minute)
	c.Name = cmp.Or(c.Name, identity.EndpointName(service))
	c.MaxBody, c.MaxResponse = cmp.Or(c.MaxBody, defaultLimit), cmp.Or(c.MaxResponse, defaultLimit)
	c.Logger = secret.Logger(c.Logger)
	if c.Admit == nil {
		c.Admit = func(context.Context) error { return nil }
	}

	return c, errors.Join(errs...)
}
