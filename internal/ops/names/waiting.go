package names

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
)

// UnknownInRetries returns a sentence if a query that has found no retry names an unknown queue or consumer. Otherwise,
// or if it cannot tell, it returns nil.
func UnknownInRetries(ctx context.Context, s *system.System, q waiting.RetryQuery, label Label) advice.Text {
	if q.Queue+q.Consumer == "" {
		return nil
	}
	registered, err := readRegistry(ctx, s)
	if err != nil {
		return nil
	}
	if q.Consumer != "" && !slices.Contains(registered.consumers(), q.Consumer) {
		return unknown(label("consumer"), q.Consumer, registered.consumers())
	}

	queues := registered.queues()
	if q.Queue == "" || slices.Contains(queues, q.Queue) || registered.hasPrinted(q.Queue) {
		return nil
	}
	if len(firstRetries(ctx, s, q.Queue)) > 0 { // they can outlast their consumer
		return nil
	}
	for _, r := range firstRetries(ctx, s, "") {
		queues = append(queues, r.Queue)
	}

	return registered.unknownQueue(label, q.Queue, queues)
}

// firstRetries returns one page of the retries of a queue. An empty queue means all.
func firstRetries(ctx context.Context, s *system.System, queue string) []waiting.Retry {
	q := waiting.RetryQuery{Queue: queue, Query: waiting.Query{Limit: waiting.MaxLimit}}
	page, _ := waiting.ListRetries(ctx, s, q) // it has no position

	return page.Items
}

// EmptyRetries returns the reasons to doubt the lane or key of a query that has found no retry.
func EmptyRetries(ctx context.Context, s *system.System, q waiting.RetryQuery, label Label) []advice.Text {
	if q.After != "" || q.Lane+q.Key == "" {
		return nil
	}

	var lanes []string
	for _, r := range firstRetries(ctx, s, "") {
		lanes = append(lanes, r.Lane)
	}

	return append(Absent(label("lane"), q.Lane, "stored retry", lanes), missedWaitingKey(q.Query, label)...)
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
