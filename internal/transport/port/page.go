package port

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// PublishPage sends a relay's page in order: topics[i] is the topic of msgs[i].
func PublishPage(ctx context.Context, target broker.Publisher, topics []string, msgs []*message.Message) []error {
	if t, ok := target.(broker.TopicsPublisher); ok {
		return t.PublishTopics(ctx, topics, msgs)
	}

	return PublishRuns(ctx, target, topics, msgs)
}

// PublishRuns sends a page in order, and waits for the broker at each change of topic.
func PublishRuns(ctx context.Context, target broker.Publisher, topics []string, msgs []*message.Message) []error {
	return InParts(ctx, topics, msgs, func(ctx context.Context, topics []string, msgs []*message.Message) []error {
		n := 1
		for n < len(msgs) && topics[n] == topics[0] {
			n++
		}

		return oneEach(target.PublishEach(ctx, topics[0], msgs[:n]...), n, target)
	})
}

// oneEach fails all n messages of a call unless the publisher has returned n results.
func oneEach(results []error, n int, publisher broker.Publisher) []error {
	if len(results) == n {
		return results
	}

	err := fmt.Errorf("PublishEach of %T returned %d results for %d messages: it must return one for each", publisher, len(results), n)
	return slices.Repeat([]error{err}, n)
}

// SendPart sends as many of the first messages as can go together, at least one, and returns their results.
type SendPart func(ctx context.Context, topics []string, msgs []*message.Message) []error

// InParts calls send until each message has a result. A result that holds its topic also becomes the result of the
// topic's remaining messages, which send never gets.
func InParts(ctx context.Context, topics []string, msgs []*message.Message, send SendPart) []error {
	errs := make([]error, len(msgs))
	left := indexes(len(msgs))
	leftTopics := topics
	leftMsgs := msgs

	for len(left) > 0 && ctx.Err() == nil {
		results := send(ctx, leftTopics, leftMsgs)
		held := make(map[string]error)
		for n, err := range results {
			errs[left[n]] = err
			if letter.HoldsTopic(err) && held[leftTopics[n]] == nil {
				held[leftTopics[n]] = err
			}
		}

		left = left[len(results):]
		leftTopics = leftTopics[len(results):]
		leftMsgs = leftMsgs[len(results):]
		if len(held) == 0 {
			continue
		}

		for _, i := range left {
			errs[i] = held[topics[i]]
		}
		left = slices.DeleteFunc(left, func(i int) bool { return errs[i] != nil })
		leftTopics = pick(topics, left)
		leftMsgs = pick(msgs, left)
	}

	for _, i := range left {
		errs[i] = NotBegun(ctx)
	}

	return errs
}

// NotBegun returns the result of a message whose turn came after ctx had ended.
func NotBegun(ctx context.Context) error {
	return fmt.Errorf("%w: %w", letter.ErrNotBegun, context.Cause(ctx))
}

// publishByTopic sends all messages of a topic together, and the topics in the order of their first messages.
func publishByTopic(ctx context.Context, target broker.Publisher, topics []string, msgs []*message.Message) []error {
	first := make(map[string]int)
	for i, topic := range slices.Backward(topics) {
		first[topic] = i
	}
	order := indexes(len(msgs))
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(first[topics[a]], first[topics[b]]) })

	errs := make([]error, len(msgs))
	for n, err := range PublishRuns(ctx, target, pick(topics, order), pick(msgs, order)) {
		errs[order[n]] = err
	}

	return errs
}

func indexes(n int) []int {
	all := make([]int, n)
	for i := range all {
		all[i] = i
	}

	return all
}

func pick[T any](from []T, at []int) []T {
	picked := make([]T, len(at))
	for n, i := range at {
		picked[n] = from[i]
	}

	return picked
}
