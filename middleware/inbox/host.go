package inbox

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// actionHost records that a consumer's bare queue name means the virtual host "/". The name alone does not prove
	// it: older releases register it for any host behind a wrapped publisher.
	actionHost = "host"
	// hostTimeout limits the wait for a row that a purge has locked. The next start tries again.
	hostTimeout = 5 * time.Second
)

// checkHost records a consumer of the virtual host "/", and from then on refuses its name to other hosts.
func (b *Inbox) checkHost(ctx context.Context, op string, row Consumer) error {
	host := ctxkey.HostOf(ctx)
	if host == "" || strings.HasPrefix(row.Queue, "/") {
		return nil
	}

	actions, err := b.store.Actions(ctx, upgradeActions)
	last := slices.IndexFunc(actions, func(a Action) bool {
		return a.Consumer == row.Name && (a.Action == actionHost || a.Action == "queue")
	})

	switch recorded := last >= 0 && actions[last].Action == actionHost; {
	case recorded && host != "/":
		return driver.ConfigErrorf(op, `the name belongs to queue %q of virtual host "/", and this is host %q: `+
			"give this consumer another name; if the queue moved, run: %s",
			row.Queue, host, suggest("accept-queue", row.Name, "/"+url.PathEscape(host)+"/"+row.Queue))
	case !recorded && host == "/" && err == nil:
		err = b.recordHost(ctx, row.Name)
	}

	if err != nil { // a service needs no permission on the actions
		b.config.Logger.DebugContext(ctx, "the virtual host is not checked", "consumer", row.Name, "err", err)
	}
	return nil
}

func (b *Inbox) recordHost(ctx context.Context, consumer string) error {
	ctx, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()

	note := Note{Who: "sekali", Why: "registered in the default virtual host"}
	_, err := b.store.Change(ctx, consumer, func(row Consumer, _ time.Time) (Consumer, []Action, error) {
		return row, []Action{note.action(actionHost, consumer, "/")}, nil
	})
	return err
}
