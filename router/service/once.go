package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// onceConsumers are the consumers that Once has registered in this process.
type onceConsumers struct {
	names sync.Map
	first chan struct{} // gets a value with the first name
}

// Once is [App.InTx] with an idempotency key, for cron jobs and gRPC methods. fn commits at most once for each name and
// key, on any number of instances. name is a constant, such as "invoices". key is the job's time slot or the request's
// ID. No content is compared, and no result is stored: let fn write a row if a repeated request needs one.
//
//	true, nil    this call has committed
//	false, nil   another call has committed, so fn was not needed
//	false, err   the error of fn or of the database; call Once again, which is safe also after an unknown commit
//
// In a job, take the key from the time at which the job was due, and not from the clock, so that all instances agree.
// In a gRPC method, build the key from the caller and the request's ID. The error of fn is returned as it is, with its
// gRPC status.
//
// While another call runs fn for the key, Once waits for its outcome, or until ctx ends. After a deadlock or a
// serialization failure, fn runs again: for 10 s or 20 runs, whichever is longer. The store's Deadline limits each run.
// fn can also run again for the reasons that [inbox.Inbox.Do] lists, so it must have no effect outside the transaction.
//
// During a recovery from a restore, Once returns an error and does not run fn, which would see the backup's data.
// The recovery needs the service to run, so do not let such an error prevent its start.
//
// Operators see the consumer "once:" + name, and can pause it. Its keys are purged after Config.Keep, by a process of the
// service that has called Run or Start. Once cannot run inside a handler or InTx.
func (a *App) Once(ctx context.Context, name, key string, fn func(ctx context.Context) error) (ran bool, err error) {
	claim := inbox.Claim{Consumer: identity.OncePrefix + name, Key: key}
	switch {
	case name == "" || strings.TrimSpace(key) == "":
		return false, errors.New("once: the name or the key is empty: pass a constant name, and a time slot or request ID")
	case txn.From(ctx) != nil || txn.OwnRequest() != nil:
		return false, driver.ConfigErrorf("once", "%q is called inside a transaction, which has its own key or none: "+
			"call Once only in the job or the method, and use InTx in the code that handlers share", name)
	}
	if err := a.registerOnce(ctx, claim.Consumer); err != nil {
		return false, err
	}

	a.registerRelease(ctx)

	return a.commitOnce(ctx, claim, fn)
}

func (a *App) commitOnce(ctx context.Context, claim inbox.Claim, fn func(ctx context.Context) error) (bool, error) {
	var reruns backoff.Reruns
	began, waits := time.Now(), backoff.New(5*time.Millisecond, 500*time.Millisecond)
	for attempt := 1; ; {
		if err := a.link.Check(ctx); err != nil {
			return false, fmt.Errorf("run %q: %w", claim.Consumer, err)
		}

		var returned error
		outcome, err := a.inbox.Do(inbox.WithAttempt(ctx, attempt), claim, func(ctx context.Context) error {
			txn.From(ctx).AllowIdle()
			returned = fn(ctx)
			return returned
		})

		wait, again := time.Duration(0), false
		if outcome == inbox.Later && inbox.ClassOf(err) == driver.Transient { // another call runs
			wait, again = waits.Next(), true
		} else if inbox.ClassOf(err) == driver.Transient {
			if attempt == 1 { // the wait for another call does not count
				began = time.Now()
			}
			wait, again = reruns.Next(sqldb.IsConflict(err), time.Since(began))
			attempt++
		}

		switch {
		case again:
		case outcome == inbox.Unclaimed, returned != nil && errors.Is(err, returned): // as it is, for a gRPC status
			return false, returned
		default:
			return outcome == inbox.Processed, err
		}

		if ended := backoff.Sleep(ctx, wait); ended != nil {
			return false, errors.Join(ended, err)
		}
	}
}

func (a *App) registerOnce(ctx context.Context, consumer string) error {
	if _, known := a.once.names.Load(consumer); known {
		return nil
	}
	if err := a.inbox.Register(ctx, inbox.Consumer{Name: consumer, KeyRule: identity.RequestRule}); err != nil {
		return err
	}

	a.once.names.Store(consumer, true)
	select {
	case a.once.first <- struct{}{}:
	default:
	}

	return nil
}

// all returns the names of the consumers.
func (o *onceConsumers) all() (names []string) {
	for name := range o.names.Range {
		if name, ok := name.(string); ok {
			names = append(names, name)
		}
	}

	return names
}

// isOnce reports whether any process of this service has made a consumer with Once.
func (a *App) isOnce(c inbox.Consumer) bool {
	return c.Service == a.config.Name && c.KeyRule == identity.RequestRule && strings.HasPrefix(c.Name, identity.OncePrefix)
}

// awaitOnce reports whether the service has claims of Once. Otherwise it waits for the first one until ctx ends.
func (a *App) awaitOnce(ctx context.Context) bool {
	if consumers, _ := a.inbox.Consumers(ctx); slices.ContainsFunc(consumers, a.isOnce) { // the next start asks again
		return true
	}

	select {
	case <-a.once.first:
		return true
	case <-ctx.Done():
		return false
	}
}
