package redisinbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// Config of an inbox in Redis. The zero value works.
type Config struct {
	inbox.Config

	// Keep is how long claims are kept. Copies that come later run again. Defaults to 7 days.
	Keep time.Duration
}

// Open returns an inbox on a Redis server of version 6.2 or later. The keys of its data begin with
// "sekali:". ctx limits only the check of the server. The caller keeps client and closes it.
// Open refuses cluster mode, and a user who could open claims but not commit them.
func Open(ctx context.Context, client *redis.Client, c Config) (*inbox.Inbox, error) {
	if client == nil {
		return nil, driver.ConfigErrorf(opOpen, "client is nil: make one with redis.NewClient")
	}
	if c.Keep < 0 {
		return nil, driver.ConfigErrorf(opOpen, "Keep is %s: must not be negative", c.Keep)
	}
	c.Keep = cmp.Or(c.Keep, 7*24*time.Hour)
	c.Logger = secret.Logger(c.Logger)
	s := &store{client: client, keep: c.Keep}
	if err := s.check(ctx, c.Logger); err != nil {
		return nil, err
	}
	return inbox.New(s, c.Config)
}

// field returns a value of the answer to INFO.
func field(info, name string) string {
	_, value, _ := strings.Cut(info, "\n"+name+":")
	value, _, _ = strings.Cut(value, "\r\n")
	return value
}

// errNoPurge and errNoRename are what the store cannot do.
var (
	errNoPurge  = fmt.Errorf("%w: claims in Redis expire by themselves, see redisinbox.Config.Keep", errors.ErrUnsupported)
	errNoRename = fmt.Errorf("%w: Redis cannot move all claims of a consumer at once; use a new name, and copies of old messages run again", errors.ErrUnsupported)
)

// Class implements driver.Store.
func (s *store) Class(err error) driver.Class {
	if c, ok := sqlstore.Common(err); ok {
		return c
	}
	switch {
	case errors.Is(err, errors.ErrUnsupported), redis.IsAuthError(err), redis.IsPermissionError(err):
		return driver.Config
	case sqlstore.Lost(err), errors.Is(err, redis.ErrClosed), errors.Is(err, redis.ErrPoolTimeout), redis.IsLoadingError(err), redis.IsReadOnlyError(err),
		redis.IsMasterDownError(err), redis.IsMaxClientsError(err), redis.IsOOMError(err), redis.IsNoReplicasError(err), replied(err, "MISCONF ", "BUSY "):
		return driver.Down
	}
	return driver.Plain
}
