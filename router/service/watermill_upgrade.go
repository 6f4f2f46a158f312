package service

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/responses"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/engine"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// The middleware of release 44de440e has left data that an application must still serve: consumers that are registered with their
// topics, events that are stored with their claims and may be unsent, and dead letters that name a topic.

// acceptOldMiddleware lets a consumer run beside that middleware, and after it.
//
// An old instance registers a handler only at its first message, so one that has no row may still have old instances. With
// Attach, which replaces that middleware, a new row therefore stores the topic, too.
func (a *App) acceptOldMiddleware(c *engine.Consumer, hosted *mill.Consumer, known registry) {
	i := slices.IndexFunc(known.consumers, func(row inbox.Consumer) bool { return row.Name == hosted.Name })
	if i < 0 && a.transport.Host.IsAttached() {
		c.StoredTopic = hosted.Handlers[0].Topic
	}

	store, isSQL := inboxlink.Of(a.inbox).Store.(sqldb.InboxStore)
	mayHaveEvents := c.StoredTopic != "" || i >= 0 && known.hasRunAsClaimAlone(known.consumers[i])
	if isSQL && mayHaveEvents {
		c.AfterDuplicate = func(ctx context.Context, claim inbox.Claim) error {
			if err := a.moveStoredEvents(ctx, store, hosted, claim); err != nil {
				return &inbox.Error{Op: "move the stored events to the outbox", Claim: claim, Class: private.Of(a.inbox).Class(err), Err: err}
			}
			return nil
		}
	}
}

// moveStoredEvents moves the events of a duplicate's claim to the outbox. The duplicate may be the redelivery of a message whose
// old instance has died between its commit and its publish.
func (a *App) moveStoredEvents(ctx context.Context, store sqldb.InboxStore, hosted *mill.Consumer, claim inbox.Claim) error {
	key := inbox.StoredKey(claim.Key)
	body, err := store.ResponseBody(ctx, claim.Consumer, key)
	if err != nil || body == nil {
		return err
	}
	events, err := responses.Events(body)
	if err != nil {
		return fmt.Errorf("read %s: %w", sqldb.ResponsesTable, err)
	}

	return a.inbox.InTx(ctx, func(ctx context.Context) error {
		statement, args := responses.Delete(store.ClaimsTable().Dialect, claim.Consumer, key)
		result, err := txn.From(ctx).Exec(ctx, statement, args...)
		if err != nil {
			return err
		}
		if deleted, err := result.RowsAffected(); err != nil || deleted == 0 { // another instance has moved them
			return err
		}

		return hosted.Republish(ctx, events)
	})
}

// followOldLetters gives the consumers of routes the letters that were collected from a poison queue before their first start.
func (a *App) followOldLetters(work *jobs.Runner, routes []route) {
	if !a.hostsRouter() || a.transport.NoTable {
		return
	}

	queues := a.queuesOf(routes)
	work.Go(jobs.Takeover.Name, func(ctx context.Context) error {
		consumers, err := a.inbox.Consumers(ctx)
		for _, c := range consumers {
			if err == nil && c.StoredTopic != "" && slices.Contains(queues, c.Name) {
				err = letter.FollowOf(a.letters)(ctx, c, c.StoredTopic)
			}
		}
		if err != nil && ctx.Err() == nil {
			a.config.Logger.WarnContext(ctx, "the letters of a poison queue could not move to their handlers, "+
				"which the next start tries again", "err", err)
		}
		return nil
	})
}
