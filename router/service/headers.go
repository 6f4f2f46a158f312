package service

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Metadata returns the headers and AMQP properties of the message, in a handler of Handle or HandleCall, and in
// calls.Config.Find. Outside of a message it returns nil.
func Metadata(ctx context.Context) message.Metadata {
	in := inbound.From(ctx)
	if in.Editable != nil {
		return in.Editable
	}

	d, _ := broker.DeliveryOf(ctx)
	if in.Metadata != nil || d.Headers == nil {
		return maps.Clone(in.Metadata)
	}

	metadata := make(message.Metadata, len(d.Headers))
	for name, value := range d.Headers {
		if text, ok := letter.Text(value); ok {
			metadata[name] = text
		}
	}

	return metadata
}

// WithHeader returns a context whose published messages get a header, unless their Topic sets it. List the name in
// Config.Propagate of the consumers to pass it on from there. An empty value stops that.
func WithHeader(ctx context.Context, name, value string) context.Context {
	in := *inbound.From(ctx)

	headers := map[string]string{name: value}
	for other, text := range in.Outgoing {
		if !strings.EqualFold(other, name) {
			headers[other] = text
		}
	}
	in.Outgoing = headers

	return inbound.With(ctx, in)
}

// Header returns the value of [WithHeader], or else that of the incoming message, or "". Letter case is ignored. A batch
// handler sees the headers of Config.Propagate.
func Header(ctx context.Context, name string) string {
	if value, ok := lookUp(inbound.From(ctx).Outgoing, name); ok {
		return value
	}

	return letter.IncomingAnyCase(ctx, name)
}

func lookUp(headers map[string]string, name string) (value string, ok bool) {
	for other, value := range headers {
		if strings.EqualFold(other, name) {
			return value, true
		}
	}

	return "", false
}

// setDefault sets a header that the message lacks.
func setDefault(msg *message.Message, name, value string) {
	if _, has := lookUp(msg.Metadata, name); !has && value != "" {
		msg.Metadata.Set(name, value)
	}
}

// addOutgoing adds the headers of WithHeader.
func addOutgoing(ctx context.Context, msg *message.Message) error {
	for name, value := range inbound.From(ctx).Outgoing {
		if err := checkShared(name); err != nil {
			return fmt.Errorf("WithHeader: %w", err)
		}
		setDefault(msg, name, value)
	}

	return nil
}

// propagating returns the outbox's hook, which sees every message that a handler causes, also an answer that
// calls.Config.Find or an operator gave.
func propagating(names []string, then func(string, *message.Message)) func(string, *message.Message) {
	if len(names) == 0 {
		return then
	}

	return func(topic string, msg *message.Message) {
		for _, name := range names {
			setDefault(msg, name, Header(msg.Context(), name))
		}
		if then != nil {
			then(topic, msg)
		}
	}
}

// batchingBy keeps messages that differ in these headers out of one transaction, whose settings and context they
// would share.
func batchingBy(names []string, own func(*message.Message) string) func(*message.Message) string {
	if len(names) == 0 {
		return own
	}

	return func(msg *message.Message) string {
		var values []byte
		ctx := inbound.WithMetadata(msg.Context(), msg.Metadata, nil)
		for _, name := range names {
			values = fmt.Appendf(values, "%q", Header(ctx, name))
		}
		if own != nil {
			values = append(values, own(msg)...)
		}

		return string(values)
	}
}

// checkShared refuses a header that several messages must not have in common.
func checkShared(name string) error {
	lower := strings.ToLower(name)
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(lower, prefix) }

	switch {
	case strings.TrimSpace(name) == "":
		return fmt.Errorf("the name %q is blank: name a header", name)
	case lower == wire.MetadataCorrelation, lower == wire.MetadataReplyTo, lower == wire.MetadataPriority:
		return nil
	case lower == eventIDHeader, lower == "jmsmessageid", wire.Ours(lower), wire.Broker(name), hasPrefix("sekali_"),
		hasPrefix("amqp-"), hasPrefix("_watermill_"), isEventIdentity(name):
		return fmt.Errorf("header %q describes one message, and cannot be passed on: use a header of your own, or a "+
			"field of the Topic", name)
	}

	return nil
}

// isEventIdentity reports whether a header is the id or the type of a CloudEvent.
func isEventIdentity(name string) bool {
	for _, prefix := range identity.EventPrefixes {
		if strings.EqualFold(name, prefix+"id") || strings.EqualFold(name, prefix+"type") {
			return true
		}
	}

	return false
}
