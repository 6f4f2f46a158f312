package health

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/operate/problem"
	"github.com/sekali-mq/sekali/internal/operate/system"
)

// namedUnread is how many topics without a reader get a notice of their own.
const namedUnread = 5

// readAsideTopics adds the topics of the messages that are set aside, and a notice for those without a reader.
func (h *Health) readAsideTopics(ctx context.Context, d system.Database, o *OutboxHealth) (err error) {
	if d.Unread == nil {
		return nil
	}
	if o.Aside > o.Withheld {
		if o.refusedTopic, err = d.RefusedTopic(ctx); err != nil {
			return err
		}
	}

	unread, err := d.Unread(ctx)
	if err != nil {
		return err
	}
	o.countsDrops = unread.CountsDrops
	if unread.Kept+unread.Dropped+unread.Allowed > 0 {
		o.Unread = &unread
	}
	for _, text := range UnreadAdvice(unread, namedUnread) {
		h.Notices = append(h.Notices, Notice{Database: d.Name, Service: system.Named("outbox", d.Name), Text: text.String()})
	}

	return nil
}

// UnreadAdvice describes the events that are kept for topics without a reader. Only the first topics are named.
func UnreadAdvice(unread outboxlink.Unread, named int) (texts []advice.Text) {
	const decide = "If no one needs them, set Outbox.AllowUnroutable, which covers all topics without Publish.Mandatory, " +
		"and run %s once. Otherwise start the reader, and run %s to send them; " +
		"set Publish.Mandatory if all topics of the publisher need one"

	dropped := func(n int64) string {
		if !unread.CountsDrops {
			return fmt.Sprintf("any beyond the newest %d were dropped", outboxlink.UnreadKept)
		}
		return fmt.Sprintf("%d dropped", n)
	}

	rest := outboxlink.UnreadTopic{Kept: unread.Kept, Dropped: unread.Dropped}
	for _, t := range unread.Topics[:min(named, len(unread.Topics))] {
		texts = append(texts, advice.Textf("no queue took events of topic %q: %d set aside, %s. "+decide,
			t.Topic, t.Kept, dropped(t.Dropped),
			advice.OutboxDiscard.Flag("--topic", t.Topic).Why(), advice.OutboxRetry.Flag("--topic", t.Topic)))
		rest.Kept -= t.Kept
		rest.Dropped -= t.Dropped
	}
	if rest.Kept > 0 {
		texts = append(texts, advice.Textf("no queue took events of %s: %d set aside, %s. Run %s to name them all",
			advice.Plural(len(unread.Topics)-named, "other topic"), rest.Kept, dropped(rest.Dropped),
			advice.OutboxList.Flags("--limit", "0")))
	}

	return texts
}

func (h Health) addAside(p *problem.List, o OutboxHealth) {
	name := system.Named("outbox", o.Database)
	aside := problem.Problem{Area: problem.InOutbox, Kind: problem.KindOutboxRefused, Database: o.Database}
	if n := o.Aside - o.Withheld; n > 0 {
		p.Addf(aside, "%s: the broker refused %s%s", name, advice.Plural(n, "message"), h.nextAfterRefusal(o))
	}
	if o.Withheld > 0 {
		p.Addf(aside, "%s: a recovery withholds %s, which may take effect twice; this command compares them "+
			"with what consumers have processed, and sends the safe ones: %s",
			name, advice.Plural(o.Withheld, "repeated event"), advice.Recover.With(o.Database).Why())
	}
}

// nextAfterRefusal suggests no retry during a recovery, because that command would also send the withheld events.
func (h Health) nextAfterRefusal(o OutboxHealth) advice.Text {
	if slices.ContainsFunc(h.Outboxes, func(other OutboxHealth) bool { return other.Withheld > 0 }) {
		return next("to see why: %s", advice.OutboxList)
	}

	return next("to see why: %s; after the fix, send them with %s",
		advice.OutboxList, advice.OutboxRetry.Flag("--topic", cmp.Or(o.refusedTopic, "TOPIC")))
}
