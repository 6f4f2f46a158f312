package outbox

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A headers exchange can take some messages of a topic, and return others. Such a message must not hold up its topic,
// so it is set aside for an operator once the broker has taken a later one.

const (
	// A probe reads so many further rows of a topic, and sends at most so many of them.
	sampledRows = 256
	sentSamples = 16
)

// probeOtherHeaders follows the return of a topic's oldest parked row. It sends that row again, with later rows that have
// other headers. Each call continues where the last one has ended.
func (r *relay) probeOtherHeaders(ctx context.Context, oldest *row) error {
	t := r.routes.parked[oldest.topic]
	if !t.hasUnsampled {
		return nil
	}

	begun, cancel := lasting(ctx)
	defer cancel()
	found, err := r.parked.positions(begun, []*parkedTopic{t}, t.sampled, sampledRows)
	if err != nil {
		return fmt.Errorf("read the messages that wait for a queue: %w", err)
	}
	positions := found[0]
	later, err := r.readParked(begun, positions)
	if err != nil {
		return err
	}

	headers := routingHeaders(oldest)
	samples := slices.DeleteFunc(later, func(row *row) bool { return routingHeaders(row) == headers })
	t.hasUnsampled = len(positions) == sampledRows || len(samples) > sentSamples
	if len(samples) > sentSamples {
		samples = samples[:sentSamples]
		last := slices.IndexFunc(positions, func(p position) bool { return p.id == samples[sentSamples-1].id })
		positions = positions[:last+1]
	}
	if len(positions) > 0 {
		t.sampled = positions[len(positions)-1]
	}
	if len(samples) == 0 {
		return nil
	}

	return r.sendProbe(ctx, append([]*row{oldest}, samples...)...)
}

// routingHeaders returns the metadata of a row by which a broker might route it: all but IDs, traces and Sekali's own notes.
func routingHeaders(r *row) string {
	stored, _ := url.ParseQuery(r.metadata)
	maps.DeleteFunc(stored, func(name string, _ []string) bool {
		isNote := strings.HasPrefix(name, wire.Prefix) && name != wire.HeaderSendPublisher
		return isNote || slices.Contains([]string{wire.HeaderCorrelation, "traceparent", "tracestate"}, name)
	})

	return stored.Encode()
}

// resendOvertaken sends again the messages that found no queue although a later one of their topic did. Either the
// queue came in between, or the broker routes by headers. Then they fail for good.
func (r *relay) resendOvertaken(ctx context.Context, topics []string, msgs []*message.Message, errs []error) {
	if !slices.ContainsFunc(errs, lacksQueue) {
		return
	}

	lastSent := make(map[string]int)
	for i, err := range errs {
		if err == nil {
			lastSent[topics[i]] = i
		}
	}

	var places []int
	var againTopics []string
	var again []*message.Message
	for i, err := range errs {
		if i < lastSent[topics[i]] && lacksQueue(err) {
			places = append(places, i)
			againTopics = append(againTopics, topics[i])
			again = append(again, msgs[i])
		}
	}
	if len(again) == 0 {
		return
	}

	for n, err := range port.PublishPage(ctx, r.target, againTopics, again) {
		if errors.Is(err, broker.ErrNoRoute) {
			err = inbox.Permanent(err)
		}
		errs[places[n]] = err
	}
}
