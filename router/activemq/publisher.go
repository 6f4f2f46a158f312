package activemq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

// publisher sends events, or copies: its link says which.
type publisher struct {
	broker *transport
	link   *link
}

func (p publisher) sendsCopies() bool { return p.link == p.broker.queues }

// PublishEach implements broker.Publisher.
func (p publisher) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	topics := slices.Repeat([]string{topic}, len(msgs))
	if errs := p.refuseUncommitted(ctx, topics, msgs); errs != nil {
		return errs
	}

	return p.publish(ctx, topics, msgs)
}

// PublishTopics implements broker.TopicsPublisher.
func (p publisher) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	if errs := p.refuseUncommitted(ctx, topics, msgs); errs != nil {
		return errs
	}
	if !p.mayMix(ctx, topics) {
		return port.PublishRuns(ctx, p, topics, msgs)
	}

	return p.publish(ctx, topics, msgs)
}

// refuseUncommitted returns nil unless events would leave before their commit.
func (p publisher) refuseUncommitted(ctx context.Context, topics []string, msgs []*message.Message) []error {
	if p.sendsCopies() {
		return nil
	}

	return letter.RefuseUncommitted(ctx, topics, msgs)
}

// unanswered reports whether the connection has failed a message, so that later messages must not overtake it.
func unanswered(err error) bool {
	_, answered := errors.AsType[*stomp.Error](err)
	return err != nil && !answered && broker.ResultOf(err) != broker.Refused
}

// requesterLeft reports whether a reply went to a temporary destination that is gone. No one can ever read it.
func requesterLeft(topic string, err error) bool {
	answer, ok := errors.AsType[*stomp.Error](err)
	return ok && strings.HasPrefix(topic, "/remote-temp-") && strings.Contains(answer.Trace, "DestinationDoesNotExist")
}

func (p publisher) destination(topic string, msg *message.Message) (string, error) {
	switch virtual := p.broker.virtual(topic); {
	case p.sendsCopies():
		if _, from, shared := strings.Cut(topic, fromMark); shared && strings.HasSuffix(from, wire.Unstorable) {
			topic = strings.TrimSuffix(from, wire.Unstorable) + ".dlq" + wire.Unstorable // beside those of our own letters
		}
		topic = queueOfCopy(topic, msg)
	case isAddress(topic) && msg.Metadata[wire.HeaderReply] == topic:
		return topic, nil
	case virtual != "":
		return "/topic/" + virtual, checkName(topic)
	}

	return "/queue/" + topic, checkName(topic)
}

func (p publisher) frame(ctx context.Context, c *client, topic string, msg *message.Message) (stomp.Frame, error) {
	f := stomp.Frame{Command: "SEND", Body: msg.Payload}
	destination, err := p.destination(topic, msg)
	if err == nil {
		f.Header, err = outgoing(msg, p.sendsCopies())
	}
	if err != nil {
		return f, broker.Refused.Errorf("%w", err)
	}
	f.Header["destination"] = destination

	group := msg.Metadata[wire.HeaderSendKey]
	if p.broker.groups {
		group = cmp.Or(group, msg.Metadata[wire.HeaderGroup])
	}
	if !p.sendsCopies() && group != "" && stomp.Carries(jmsmeta.Group, group) {
		f.Header[jmsmeta.Group] = cmp.Or(f.Header[jmsmeta.Group], group)
	}

	if !jmsmeta.IsText(msg) {
		f.Header["content-length"] = strconv.Itoa(len(f.Body))
	} else if f.Body, err = c.text(ctx, f.Body); err != nil {
		return f, unsent(err)
	}

	if limit := p.broker.config.MaxMessageSize; len(f.Body) > limit {
		return f, broker.Refused.Errorf("the body has %d bytes, and MaxMessageSize is %d: send less, or raise it in all services",
			len(f.Body), limit)
	}

	return f, nil
}

// maxTransaction limits the bytes of a transaction. Uncommitted messages count against their queue's memory limit,
// and no consumer can make room, so flow control would hold a larger one back forever.
const maxTransaction = 64 << 10

// send puts small messages into transactions, so that they share a write to the broker's disk.
func (b *transport) send(ctx context.Context, c *client, frames []stomp.Frame) (errs []error) {
	const overhead = 1 << 10 // that the broker counts for each message

	for len(frames) > 0 {
		if n := len(errs); n > 0 && unanswered(errs[n-1]) { // a large message has another connection than its neighbours
			return append(errs, slices.Repeat([]error{letter.HeldBehind(errs[n-1])}, len(frames))...)
		}
		if len(frames[0].Body) > largeBody && int64(frames[0].Size()) > c.largest.Load() {
			errs, frames = append(errs, b.sendLarge(ctx, c, frames[0])), frames[1:]
			continue
		}

		n := 1
		for size := overhead + len(frames[0].Body); n < len(frames); n++ {
			if size += overhead + len(frames[n].Body); size > maxTransaction {
				break
			}
		}
		errs, frames = append(errs, c.sendTogether(ctx, frames[:n])...), frames[n:]
	}

	return errs
}

func (c *client) sendTogether(ctx context.Context, frames []stomp.Frame) []error {
	if len(frames) == 1 {
		return []error{resultOf(c.Ask(ctx, frames[0])[0])}
	}

	id := c.NewID()
	control := func(command string) stomp.Frame {
		return stomp.Frame{Command: command, Header: stomp.Header{"transaction": id}}
	}
	for _, f := range frames {
		f.Header["transaction"] = id
	}

	// COMMIT waits for the receipts, because it would overtake a message that flow control holds back.
	errs := c.Ask(ctx, append([]stomp.Frame{control("BEGIN")}, frames...)...)
	begun, errs := errs[0], errs[1:]
	committed := begun
	if begun == nil {
		committed = c.Ask(ctx, control("COMMIT"))[0]
	}
	if !errors.Is(begun, stomp.ErrUnsent) && (begun != nil || errors.Is(committed, stomp.ErrUnsent)) {
		abort := control("ABORT")
		abort.Header["receipt"] = c.NewID() // so that an error does not end the connection
		c.Send(abort)
	}

	for i, err := range errs {
		switch {
		case err != nil:
			errs[i] = resultOf(err)
		case errors.Is(committed, stomp.ErrUnsent):
			errs[i] = broker.Unknown.Errorf("another message of its transaction got no receipt: %w", committed)
		case committed != nil:
			errs[i] = broker.Unknown.Errorf("commit: %w", committed)
		}
	}

	return errs
}

func grew(before []statistics, now statistics) bool {
	if i := slices.IndexFunc(before, func(s statistics) bool { return s.Name == now.Name }); i >= 0 {
		return now.Enqueued != before[i].Enqueued // it also restarts at 0
	}

	return now.Enqueued > 0
}

// errFlowControl marks a SEND whose receipt did not come in time.
var errFlowControl = errors.New("if a queue is full, flow control holds its producers back: start its consumer, " +
	"or raise its memoryLimit")

// resultOf classifies the answer to a SEND. A failure of the broker's store, for instance, is Unknown.
func resultOf(err error) error {
	answer, _ := errors.AsType[*stomp.Error](err)
	switch {
	case errors.Is(err, stomp.ErrUnsent):
		return broker.NotSent.Errorf("%w", err)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w: %w", err, errFlowControl)
	case answer == nil:
		return err
	case strings.Contains(answer.Trace, "ResourceAllocationException"):
		return fmt.Errorf("%w: %w", broker.ErrFull, err)
	case forbidden(err):
		return broker.Refused.Errorf("%w", withGrant(err))
	}

	return err
}

// unsent classifies an error from before a SEND.
func unsent(err error) error {
	if forbidden(err) {
		return broker.Refused.Errorf("%w", err)
	}

	return broker.NotSent.Errorf("%w", err)
}

// withGrant adds the fix to an error that is forbidden.
func withGrant(err error) error {
	return fmt.Errorf("%w: grant that (admin is the right to create), see "+advice.Manual+"guides/jms.md#permissions", err)
}

func forbidden(err error) bool {
	answer, ok := errors.AsType[*stomp.Error](err)
	return ok && strings.Contains(answer.Message, "not authorized")
}
