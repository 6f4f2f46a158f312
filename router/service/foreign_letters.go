package service

// A service empties its dead letter queues into its own database. If other teams' queues dead-letter to the same queue,
// their letters move there, too, and those teams no longer find them. A program may do that on purpose, so it only warns.

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
)

// foreignLettersTimeout limits how long the start looks for letters of other queues.
const foreignLettersTimeout = 5 * time.Second

// onForeignLetter returns what warns when a collector has stored the first letter of another service's queue.
func (a *App) onForeignLetter(deadLetterQueue string) func(diedIn string) {
	warned := make(map[string]bool) // a collector has one goroutine
	return func(diedIn string) {
		if !warned[diedIn] && a.isForeign(deadLetterQueue, diedIn) {
			warned[diedIn] = true
			a.warnForeign(deadLetterQueue, diedIn)
		}
	}
}

// reportForeignLetters repeats that warning at each start, for as long as such letters wait in the table.
func (a *App) reportForeignLetters(ctx context.Context) {
	shared := slices.DeleteFunc(a.deadLetterQueuesOf(a.routes), a.isNamedAfterOwnQueue)
	if len(shared) == 0 {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, foreignLettersTimeout)
	defer cancel()
	kinds, _ := a.letters.Kinds(ctx, dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Parked}}) // the next start looks again

	warned := make(map[string]bool)
	for _, kind := range kinds {
		if kind.Queue == "" || warned[kind.Queue] || a.readsQueue(kind.Queue) {
			continue
		}
		example, err := private.Of(a.letters).Peek(ctx, kind.Example, 0)
		if err != nil || !slices.Contains(shared, example.Source) {
			continue
		}
		if judged, err := a.letters.Judge(ctx, example); err == nil && judged[0].Inbox == "" {
			warned[kind.Queue] = true
			a.warnForeign(example.Source, kind.Queue)
		}
	}
}

func (a *App) isForeign(deadLetterQueue, diedIn string) bool {
	return !a.readsQueue(diedIn) && !a.isNamedAfterOwnQueue(deadLetterQueue)
}

// isNamedAfterOwnQueue reports whether a dead letter queue has the default name, which other teams have no reason to use.
func (a *App) isNamedAfterOwnQueue(deadLetterQueue string) bool {
	return slices.ContainsFunc(a.runningRoutes(), func(r route) bool {
		return deadLetterQueue == a.broker.Queue(r.Topic)+".dlq"
	})
}

func (a *App) readsQueue(queue string) bool {
	return slices.ContainsFunc(a.runningRoutes(), func(r route) bool {
		return queue == r.Topic || queue == a.broker.Queue(r.Topic)
	})
}

func (a *App) warnForeign(deadLetterQueue, diedIn string) {
	a.config.Logger.Warn("this service has moved dead letters of another queue into its database, because they share a dead "+
		"letter queue: unless you want that, give the service a dead letter queue of its own, and redrive those letters",
		"dead_letter_queue", deadLetterQueue, "died_in", diedIn)
}
