package sqldb

import (
	"sync"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// AttachedToConn returns the value that all has for the driver's connection, until that is closed, or nil. The value
// may refer to Conn.Driver, but not to c.
//
// The driver's connection cannot be the key: a value that refers to its own key is never collected.
func AttachedToConn[V any](all *sync.Map, c *Conn) *V {
	pooled := peek.PooledConn(c.Conn)
	if pooled == nil {
		return nil
	}
	return AttachedTo[V](all, pooled)
}
