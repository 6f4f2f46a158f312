package service

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// reportStranded warns of the messages that a change of a Watermill application's handlers leaves behind. Another program
// may take them, so it refuses nothing. The consumers must be registered.
func (a *App) reportStranded(ctx context.Context) {
	a.report(ctx, a.reportRemovedHandlers)
	a.reportMoves(ctx)
}

// reportMoves is the part of reportStranded that concerns the handlers that run.
func (a *App) reportMoves(ctx context.Context) {
	a.report(ctx, a.reportFormerTopics)
	a.report(ctx, a.reportFormerSources)
}

func (a *App) report(ctx context.Context, check func(context.Context) error) {
	if !a.hostsRouter() || tablequeue.Of(a.broker) == nil {
		return
	}

	limited, cancel := context.WithTimeout(ctx, inbox.ReportEvery) // a rename may have locked the registry
	defer cancel()

	if err := check(limited); err != nil && ctx.Err() == nil {
		a.config.Logger.WarnContext(ctx, "the start cannot check for renamed topics, changed queues or removed handlers", "err", err)
	}
}

// reportFormerTopics names each topic that a consumer had at its last start, and has no longer.
func (a *App) reportFormerTopics(ctx context.Context) error {
	store, ok := inboxlink.Of(a.inbox).Store.(sqldb.InboxStore)
	if !ok {
		return nil
	}

	current := make(map[string][]string)
	for _, c := range a.hostedConsumers() {
		current[c.Name] = c.Topics()
	}
	former, err := store.SwapTopics(ctx, current)

	consumersByText := make(map[string][]string)
	for _, consumer := range slices.Sorted(maps.Keys(current)) {
		added := without(current[consumer], former[consumer])
		for _, topic := range without(former[consumer], current[consumer]) {
			text := formerTopicAdvice(topic, onlyOr(added, "NEW"))
			consumersByText[text] = append(consumersByText[text], consumer)
		}
	}
	for _, text := range slices.Sorted(maps.Keys(consumersByText)) {
		a.warnOperators(ctx, text, consumersByText[text])
	}

	return err
}

// hostedConsumers returns the consumers of the application's router.
func (a *App) hostedConsumers() (all []*mill.Consumer) {
	for _, r := range a.routes {
		if c := a.transport.Host.Consumer(r.Topic); c != nil {
			all = append(all, c)
		}
	}

	return all
}

// warnOperators logs a risk, and shows it in sekali status.
func (a *App) warnOperators(ctx context.Context, text string, consumers []string) {
	a.config.Logger.WarnContext(ctx, text, "consumers", consumers)
	inboxlink.Of(a.inbox).History.Notify(history.Notice{Consumer: onlyOr(consumers, ""), Text: text})
}

func formerTopicAdvice(topic, successor string) string {
	return advice.Textf("a handler has left topic %q, so its messages stay in the broker: until none is left, keep a second "+
		"handler on it, with the same Consumer in Config.Handlers. If the topic was renamed, move its timers and unsent events: %s",
		topic, advice.OutboxMove.With(topic, successor).Why()).String()
}

func without(all, unwanted []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(unwanted, s) })
}

// reportRemovedHandlers names the consumers of this service that have stored messages, but no handler.
func (a *App) reportRemovedHandlers(ctx context.Context) error {
	removed, err := a.removedHandlers(ctx)
	if len(removed) == 0 || err != nil {
		return err
	}

	var stranded []string
	err = a.link.Outbox.Read(ctx, func(q *sqldb.Tx) {
		for _, s := range queued.SummarizeFirst(q, 1) {
			if s.Broker == Watermill && slices.Contains(removed, s.Queue) {
				stranded = append(stranded, s.Queue)
			}
		}
	})
	if len(stranded) > 0 {
		a.config.Logger.WarnContext(ctx, "consumers have no handler here, and only the database has their retries: keep their "+
			"handlers until sekali status shows none; if another process runs them, add them to Config.Alongside",
			"consumers", stranded)
	}

	return err
}

// removedHandlers returns the consumers of this service without a handler, except those that run Alongside.
func (a *App) removedHandlers(ctx context.Context) (names []string, err error) {
	consumers, err := a.inbox.Consumers(ctx)
	for _, c := range consumers {
		if c.Service == a.config.Name && c.Queue != "" && !a.handles(c) {
			names = append(names, c.Name)
		}
	}
	if len(names) == 0 || err != nil {
		return nil, err
	}

	processes, err := a.inbox.Processes(ctx)
	for _, p := range processes {
		if history.Running(p) && slices.Contains(a.config.Alongside, p.Consumer) {
			names = without(names, []string{p.Consumer})
		}
	}

	return names, err
}
