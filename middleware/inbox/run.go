package inbox

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// run is one Do, and the context of its handler.
type run struct {
	context.Context // of the transaction: ends at its deadline

	caller    context.Context //nolint:containedctx // of Do, for its values
	began     time.Time
	called    time.Time     // the handler; zero if it was not
	took      time.Duration // the handler
	inbox     *Inbox
	outer     *run // see Around; nil for most
	claim     Claim
	mode      Mode
	turn      *turn  // nil without a key
	batch     []part // of DoBatch, in the order of keys; nil for one message
	record    driver.Record
	aliased   *aliased           // nil for most
	checked   *keyalias.KeyState // nil for most, see checkKey
	hiding    hiding
	wouldBe   Outcome // of Enforce, in mode Observe
	unclaimed bool    // a blank key is allowed
	request   bool    // of an HTTP client, see request.go
	tx        txn.Tx
	scope     txn.Scope  // has tx
	joined    *join.Join // tx.Joined; nil unless the store is one of our SQL stores
	open      bool       // the transaction is neither committed nor rolled back
	committed bool
	raised    atomic.Bool // see Raise
}
