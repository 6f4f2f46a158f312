package source

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// hostTimeout limits the wait for one of several hosts.
const hostTimeout = 3 * time.Second

// findPrimary makes pgx try all hosts within timeout, and pass over standbys. What the DSN says stays.
func (s Source) findPrimary(c *pgconn.Config, timeout time.Duration) {
	hosts := map[string]bool{fmt.Sprint(c.Host, ":", c.Port): true}
	for _, other := range c.Fallbacks { // also the same host without TLS
		hosts[fmt.Sprint(other.Host, ":", other.Port)] = true
	}

	if len(hosts) > 1 {
		timeout = min(hostTimeout, timeout/time.Duration(len(hosts)+1))
		if c.ValidateConnect == nil && !strings.Contains(s.dsn, "target_session_attrs") {
			c.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsPrimary
		}
	}
	c.ConnectTimeout = cmp.Or(c.ConnectTimeout, timeout)
}
