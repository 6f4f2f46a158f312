package procedure

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/operate/ledgers"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// listLost compares for the last time, and reports all that is withheld or lost.
func (r *recoverer) listLost(ctx context.Context) error {
	r.step = stepCompare // to accept the loss skips no wait
	s, err := r.compareAll(ctx)
	if err != nil {
		return err
	}
	r.step = stepLost

	withheld, err := r.releaseOriginals(ctx)
	if err != nil {
		return err
	}
	if s.reportWithheld() || withheld {
		r.first = "decide the withheld events"
	}

	for _, d := range r.withConsumers() {
		if !d.timersUntil.IsZero() && !slices.Contains(r.Skip, r.step) {
			r.first = "wait for the timers"
			r.reportf(Left, "%s has timers that may have fired in the lost period, and fire again until %s. Their "+
				"work is missing until then. Run this again afterwards.", d.Name, times.Stamp(times.RoundUp(d.timersUntil)))
		}

		uncertain, err := ledgers.Uncertain(ctx, d.Database)
		if err != nil {
			return d.Unreachable(system.PartCalls, err)
		}
		if len(uncertain) > 0 {
			r.first = "decide the uncertain calls"
		}
	}

	for _, w := range s.witnesses {
		if w.unlisted != nil {
			r.unseen = append(r.unseen, fmt.Sprintf("whether %s got events twice under other IDs (%v)", w.Consumer, w.unlisted))
		}
		if len(w.orphans) > 0 {
			if err := r.putLettersFirst(ctx, w); err != nil {
				return err
			}
			r.reportOrphans(w)
		}
		r.reportUndrained(w)
		r.reportWaitingOrphans(ctx, w)
	}

	return nil
}

// reportUndrained warns of a stopped consumer whose queue may have events of lost requests. They become orphans only
// when it receives them.
func (r *recoverer) reportUndrained(w *witness) {
	empty := w.State.Unattended() && w.State.Depth.Waiting == 0
	if w.isAwaited() || empty || r.drained[w.id()] || slices.Contains(r.Skip, r.step) {
		return
	}

	r.stoppedConsumers = append(r.stoppedConsumers, w.Consumer+" in "+w.Database)
	r.reportf(Warning, "%s has yet to drain its queue: %s. Events of requests that %s has lost may wait there.",
		w.Consumer, w.State.Stopped, namesOf(w.sources))
}

// reportWaitingOrphans reports the lost events that a redrive or a release would run beside their repeats.
func (r *recoverer) reportWaitingOrphans(ctx context.Context, w *witness) {
	if !w.getsRepeats() || slices.Contains(r.Skip, r.step) {
		return
	}

	claimed := func(key string) bool { return w.orphans[key] != "" }
	if waiting := slices.DeleteFunc(slices.Sorted(maps.Keys(w.orphans)), claimed); len(waiting) > 0 {
		r.reportf(Warning, "%s has %s of the lost period as dead letters, held messages or retries. If one was repeated "+
			"under another ID, discard one version, or both take effect: %s",
			w.Consumer, advice.Plural(len(waiting), "event"), listed(waiting))
	}

	if depth := w.State.Depth; depth != nil && depth.Dead > 0 {
		queue := cmp.Or(cmp.Or(w.Topology.DeadLetterQueues...), depth.DeadLetterQueue) // others may be shared
		if n, err := port.Count(ctx, r.TimedBroker(), queue); err != nil || n.Waiting > 0 {
			r.first = "collect the dead letters"
			r.reportf(Left, "The dead letter queue %q of %s may have events of the lost period. Redrive none until "+
				"they are collected and compared: %s", queue, w.Consumer, advice.CollectAll.With(queue))
		}
	}
}

// putLettersFirst keeps orphans from counting as lost while their sources have letters from before the restore. If
// these were redriven after the backup, another redrive publishes their events again.
func (r *recoverer) putLettersFirst(ctx context.Context, w *witness) error {
	for _, t := range r.Tables() {
		i := slices.IndexFunc(w.sources, func(d *restored) bool { return d.Name == t.Name })
		if i < 0 || w.guessed || r.first != "" {
			continue
		}

		age := time.Since(w.sources[i].restore.At)
		n, err := t.Count(ctx, dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending}, MinAge: age})
		if err != nil {
			return t.Unreachable(err)
		}
		if n > 0 {
			r.first = "redrive or discard the dead letters of " + t.Name
		}
	}

	return nil
}

func (r *recoverer) reportOrphans(w *witness) {
	what := fmt.Sprintf("%s has received %s that %s does not know of.",
		w.Consumer, advice.Plural(len(w.orphans), "event"), namesOf(w.sources))

	kind, why := Left, "Repair nothing yet, because they may still be repeated: first "+r.first+"."
	switch {
	case slices.Contains(r.Skip, r.step):
		r.reportf(Warning, "%s You have accepted that.", what)
		return
	case w.guessed || len(topicsOf(w.sources)) == 0:
		kind, why = Warning, "Their requests or jobs were lost, or another producer sent them."
		r.lostRequests = r.lostRequests || !w.guessed
	case r.first == "":
		why = "Their requests or jobs were lost, or a handler now publishes other events, or another producer sent them."
		r.accept("--skip", r.step)
	}

	r.reportf(kind, "%s %s Check them with %s: %s",
		what, why, advice.Explain.With("KEY"), listed(slices.Sorted(maps.Keys(w.orphans))))
}

// listed returns keys as the words of a shell. A person gets only the first ones.
func listed(keys []string) advice.Text {
	const most = 20

	words := make([]string, len(keys))
	for i, key := range keys {
		words[i] = shell.Word(key)
	}

	all := strings.Join(words, ", ")
	if len(words) <= most {
		return advice.Prose(all)
	}

	return advice.Variant(all, advice.Person,
		advice.Textf("%s, and %d more (--json lists all)", strings.Join(words[:most], ", "), len(words)-most))
}
