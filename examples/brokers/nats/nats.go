// Package nats is the recipe for NATS JetStream, with watermill-nats. Copy it, and add your login and TLS.
//
// A topic is a subject. Run the server with "sync_interval: always": by default, it confirms a message up to two
// minutes before it is on disk.
package nats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wmnats "github.com/ThreeDotsLabs/watermill-nats/v2/pkg/nats"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/nats-io/nats.go"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/pubsub"
)

// Open connects a service to NATS. address is "nats://host:port", or several with commas between them.
func Open(address, service string) (broker.Broker, error) {
	return open(address, service, 10*time.Second)
}

// open has the time after which an unacked message comes again, such as one that a stopped instance had taken.
func open(address, service string, ackWait time.Duration) (broker.Broker, error) {
	logger := watermill.NewSlogLoggerWithLevelMapping(nil, map[slog.Level]slog.Level{slog.LevelInfo: slog.LevelDebug})
	options := []nats.Option{
		nats.RetryOnFailedConnect(true),
		nats.MaxReconnects(-1),    // by default, a connection gives up after two minutes
		nats.ReconnectBufSize(-1), // during an outage, a publish fails at once and is known not to be sent
	}

	conn, err := nats.Connect(address, options...)
	if err != nil {
		return nil, fmt.Errorf("open NATS: %w", err)
	}
	js, jsErr := conn.JetStream()
	publisher, err := wmnats.NewPublisherWithNatsConn(conn, wmnats.PublisherPublishConfig{
		Marshaler: &wmnats.NATSMarshaler{}, SubjectCalculator: wmnats.DefaultSubjectCalculator,
	}, logger)
	if err := cmp.Or(jsErr, err); err != nil {
		conn.Close()
		return nil, fmt.Errorf("open NATS: %w", err)
	}

	b, err := pubsub.New(publisher, func(s pubsub.Subscription) (message.Subscriber, error) {
		stream, err := createConsumer(js, s, ackWait)
		if err != nil {
			return nil, err
		}

		return wmnats.NewSubscriber(wmnats.SubscriberConfig{
			URL: address, NatsOptions: options, Unmarshaler: unmarshaler{},
			QueueGroupPrefix: s.Group, SubscribersCount: min(s.Concurrency, 32), AckWaitTimeout: ackWait,
			JetStream: wmnats.JetStreamConfig{DurablePrefix: s.Group, SubscribeOptions: []nats.SubOpt{
				nats.Bind(stream, s.Group),
				nats.ManualAck(), // by default, the client also acks a message that Watermill has given up
			}},
		}, logger)
	}, pubsub.Config{
		Name: "nats", Service: service, Classify: classify,
		CreateTopic: func(_ context.Context, topic string) error { return createStream(js, topic) },
	})
	if err != nil {
		return nil, errors.Join(err, publisher.Close())
	}

	return b, nil
}

// createStream keeps a stream that has the subject already. In a cluster, add Replicas. To limit the size, add a
// MaxAge that is longer than any outage of a consumer.
func createStream(js nats.JetStreamContext, subject string) error {
	if strings.ContainsAny(subject, "*>~/\\ \t\r\n") || strings.Contains("."+subject+".", "..") {
		return broker.Refused.Errorf("a topic must be a subject without wildcards, blanks, slashes and '~': rename it")
	}

	name, err := js.StreamNameBySubject(subject)
	if errors.Is(err, nats.ErrNoMatchingStream) {
		name = strings.ReplaceAll(subject, ".", "~") // the name of a stream has no dots
		_, err = js.AddStream(&nats.StreamConfig{Name: name, Subjects: []string{subject}, Storage: nats.FileStorage})
	}
	if err != nil {
		return err
	}

	info, err := js.StreamInfo(name)
	if err == nil && (info.Config.Storage != nats.FileStorage || info.Config.Retention == nats.InterestPolicy) {
		return broker.Refused.Errorf("stream %q loses messages at a restart, or before a consumer's first start: "+
			"create it with file storage and the retention \"limits\"", name)
	}

	return err
}

// createConsumer comes before the subscription, because the client deletes a consumer that it has created itself when
// it unsubscribes, and the position with it.
func createConsumer(js nats.JetStreamContext, s pubsub.Subscription, ackWait time.Duration) (stream string, err error) {
	if stream, err = js.StreamNameBySubject(s.Topic); err != nil {
		return "", err
	}

	if _, err = js.ConsumerInfo(stream, s.Group); errors.Is(err, nats.ErrConsumerNotFound) {
		_, err = js.AddConsumer(stream, &nats.ConsumerConfig{
			Durable: s.Group, DeliverGroup: s.Group, DeliverSubject: "sekali-deliver." + s.Group, FilterSubject: s.Topic,
			DeliverPolicy: nats.DeliverAllPolicy, // also what was sent before the first start
			AckPolicy:     nats.AckExplicitPolicy,
			MaxDeliver:    -1, // with a limit, a pause or a database outage would drop messages
			AckWait:       ackWait,
			MaxAckPending: 128, // of all instances together; ackWait runs while they wait in a client
		})
	}

	return stream, err
}

// unmarshaler reads the messages of any producer. Watermill's own fails at a repeated header, and ignores Nats-Msg-Id.
type unmarshaler struct{}

func (unmarshaler) Unmarshal(m *nats.Msg) (*message.Message, error) {
	msg := message.NewMessage(cmp.Or(m.Header.Get(wmnats.WatermillUUIDHdr), m.Header.Get(nats.MsgIdHdr)), m.Data)
	for name, values := range m.Header {
		if name != wmnats.WatermillUUIDHdr {
			msg.Metadata[name] = strings.Join(values, ", ")
		}
	}

	return msg, nil
}

func classify(err error) broker.Result {
	const messageTooLarge, headersTooLarge = 10054, 10097 // for the stream

	answer, _ := errors.AsType[*nats.APIError](err)
	switch {
	case errors.Is(err, nats.ErrMaxPayload),
		answer != nil && (answer.ErrorCode == messageTooLarge || answer.ErrorCode == headersTooLarge):
		return broker.Refused
	case errors.Is(err, nats.ErrReconnectBufExceeded), errors.Is(err, nats.ErrNoStreamResponse):
		return broker.NotSent
	}

	return broker.Unknown
}
