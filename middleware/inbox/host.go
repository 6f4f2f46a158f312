package inbox

import (
	"context"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// queueOperand returns a consumer's next queue as accept-queue needs it. That command takes a bare name for a queue in
// the consumer's present virtual host, so a move to the host "/" must name it.
func queueOperand(present, next string) string {
	if host := wire.ParseQueueID(present).Host; host == "/" {
		return next
	}

	return wire.ParseQueueID(next).Hosted()
}

// checkHost records a consumer of the virtual host "/", and from then on refuses its name to other hosts.
func (b *Inbox) checkHost(ctx context.Context, op string, row Consumer, host string) error {
	if host == "" || strings.HasPrefix(row.Queue, "/") {
		return nil
	}

	actions, err := b.historyAtStart(ctx, row.Name, audit.ActionHost, audit.ActionQueue)
	switch recorded := len(actions) > 0 && actions[0].Action == audit.ActionHost; {
	case recorded && host != "/":
		return driver.ConfigErrorf(op, `%w %q of virtual host "/", and this is host %q: `+movedOrNew, identity.ErrOtherQueue,
			row.Queue, host, suggest("accept-queue", row.Name, "/"+url.PathEscape(host)+"/"+row.Queue))
	case !recorded && host == "/" && err == nil:
		err = b.record(ctx, row.Name, audit.ActionHost, "/", "registered in the default virtual host")
	}

	if err != nil { // a service needs no permission on the actions
		b.config.Logger.DebugContext(ctx, "the virtual host is not checked", "consumer", row.Name, "err", err)
	}
	return nil
}
