package endpoint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/secret"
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

	c.Name = cmp.Or(c.Name, identity.EndpointName(service))
	c.MaxBody, c.MaxResponse = cmp.Or(c.MaxBody, defaultLimit), cmp.Or(c.MaxResponse, defaultLimit)
	c.Logger = secret.Logger(c.Logger)
	if c.Admit == nil {
		c.Admit = func(context.Context) error { return nil }
	}

	return c, errors.Join(errs...)
}
