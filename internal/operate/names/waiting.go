package names

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/input"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/operate/waiting"
)

// EmptyRetries returns the reasons to doubt that a query has rightly found no retry. A registered queue or consumer
// that has no retries is no such reason.
func EmptyRetries(ctx context.Context, s *system.System, q waiting.RetryQuery, label Label) (hints []advice.Text) {
	if q.After != "" || q.Queue+q.Consumer+q.Lane+q.Key == "" {
		return nil
	}
	registered, err := readRegistry(ctx, s)
	if err != nil {
		return []advice.Text{advice.Textf("the names were not checked: %s", err)}
	}

	page, _ := waiting.ListRetries(ctx, s, waiting.RetryQuery{Query: waiting.Query{Limit: waiting.MaxLimit}}) // it has no position
	queues := registered.queues()
	var lanes []string
	for _, r := range page.Items {
		queues = append(queues, r.Queue)
		lanes = append(lanes, r.Lane)
	}

	if q.Queue != "" && !slices.Contains(queues, q.Queue) && !registered.hasPrinted(q.Queue) {
		hints = append(hints, registered.unknownQueue(label, q.Queue, queues))
	}
	if q.Consumer != "" && !slices.Contains(registered.consumers(), q.Consumer) {
		hints = append(hints, unknown(label("consumer"), q.Consumer, registered.consumers()))
	}
	hints = append(hints, Absent(label("lane"), q.Lane, "stored retry", lanes)...)

	return append(hints, missedWaitingKey(q.Query, label)...)
}

// EmptyTimers returns the reasons to doubt that a query has rightly found no timer.
func EmptyTimers(ctx context.Context, s *system.System, q waiting.TimerQuery, label Label) []advice.Text {
	if q.After != "" || q.Name+q.Topic+q.Key == "" {
		return nil
	}

	page, _ := waiting.ListTimers(ctx, s, waiting.TimerQuery{Query: waiting.Query{Limit: waiting.MaxLimit}}) // it has no position
	var names, topics []string
	for _, t := range page.Items {
		names = append(names, t.Name)
		topics = append(topics, t.Topic)
	}

	return slices.Concat(
		Absent(label("name"), q.Name, "timer", names),
		Absent(label("topic"), q.Topic, "timer", topics),
		missedWaitingKey(q.Query, label))
}

// Absent is for a name of which there is no registry, such as a topic or a lane. seen are the names that some rows
// have now, and noun says what a row is. The result has one sentence if the typed name is not among them.
func Absent(label, typed, noun string, seen []string) []advice.Text {
	if typed == "" || slices.Contains(seen, typed) {
		return nil
	}

	return []advice.Text{advice.Textf("%s %q: no %s with it was found; others have: %s",
		label, typed, noun, input.Choices(typed, seen))}
}

func missedWaitingKey(q waiting.Query, label Label) []advice.Text {
	if q.Key == "" {
		return nil
	}

	return []advice.Text{advice.Textf("%s %q: nothing was found with exactly this key. To search for it as a text, use %s",
		label("key"), q.Key, label("text"))}
}
