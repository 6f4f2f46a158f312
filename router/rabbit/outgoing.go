package rabbit

import (
	"fmt"
	"maps"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

const (
	// maxShort is the longest AMQP short string: names, routing keys, properties.
	maxShort = 255
	// frameOverhead of a header frame: frame header and end (8), class, weight, body size,
	// property flags (14), delivery mode, priority, timestamp (10).
	frameOverhead = 32
)

// outgoing is a message that the client can write.
type outgoing struct {
	exchange, key string
	amqp.Publishing

	headerSize int
	optional   bool // it is no error if no queue is bound
}

// prepareMessage converts the headers, and checks that the client can write the message
// without loss. The size of a frame depends on the connection, see fits.
func prepareMessage(exchange, key string, p amqp.Publishing) (outgoing, error) {
	table, n, err := toWire(p.Headers)
	if err != nil {
		return outgoing{}, err
	}
	p.Headers = table
	size := frameOverhead + n + brokerRoom(exchange+key, table)
	for _, s := range []struct{ name, value string }{
		{"exchange", exchange}, {"routing key", key},
		{"content-type", p.ContentType}, {"content-encoding", p.ContentEncoding}, {"correlation-id", p.CorrelationId},
		{"reply-to", p.ReplyTo}, {"expiration", p.Expiration}, {"message-id", p.MessageId}, {"type", p.Type},
		{"user-id", p.UserId}, {"app-id", p.AppId},
	} {
		if err := checkName(s.name, s.value); err != nil {
			return outgoing{}, err
		}
		size += 1 + len(s.value)
	}
	return outgoing{exchange: exchange, key: key, Publishing: p, headerSize: size}, nil
}

// brokerRoom is the space that a retry, dead letter or redrive leaves for the broker's headers. The broker adds them
// even beyond the size of a frame, and then no consumer can read the message or those behind it. There is room for
// two deaths (expiry and delivery limit), which name a queue or its route six times.
func brokerRoom(route string, headers amqp.Table) int {
	if headers[wire.HeaderQueue] == nil && headers[wire.HeaderRedrive] == nil {
		return 0
	}
	return 768 + 6*len(route)
}

// checkName refuses a name that AMQP cannot carry. The client would close the connection.
func checkName(what, name string) error {
	if len(name) > maxShort {
		return fmt.Errorf("%s has %d bytes, at most %d are allowed: %w", what, len(name), maxShort, ErrTooLarge)
	}
	return nil
}

// errHeaders: the headers must fit one frame, or the broker closes the connection.
var errHeaders = fmt.Errorf("headers and properties: %w", ErrTooLarge)

func (o *outgoing) fits(frameMax int) error {
	if frameMax > 0 && o.headerSize > frameMax {
		return fmt.Errorf("%w: %d bytes, at most %d", errHeaders, o.headerSize, frameMax)
	}
	return nil
}

// shortReason is the length to which the reason of a dead letter is cut.
const shortReason = 200

// lighter returns a retry or dead letter again whose headers were too large. The message
// came through this broker, so the headers that we add are too much, and it would never
// leave. The first step cuts our own texts. Each further one removes the largest header that
// is not ours, and names it in sekali-dropped. ok is false if nothing is left to remove.
func (o *outgoing) lighter(step int) (lighter outgoing, ok bool) {
	p := o.Publishing
	p.Headers = maps.Clone(p.Headers)
	if step == 0 {
		if reason, ok := p.Headers[wire.HeaderReason].(string); ok && len(reason) > shortReason {
			p.Headers[wire.HeaderReason] = strings.ToValidUTF8(reason[:shortReason], "")
		}
		delete(p.Headers, wire.HeaderHistory)
		delete(p.Headers, wire.HeaderLastError)
		delete(p.Headers, wire.HeaderFirstError)
		delete(p.Headers, wire.HeaderOtherError)
	} else if !dropLargest(p.Headers) {
		return *o, false
	}
	lighter, err := prepareMessage(o.exchange, o.key, p)
	lighter.optional = o.optional
	return lighter, err == nil
}

func dropLargest(headers amqp.Table) bool {
	name, most := "", -1
	for h, v := range headers {
		if _, n, err := toWire(amqp.Table{h: v}); err == nil && n > most && !wire.Ours(h) {
			name, most = h, n
		}
	}
	if most < 0 {
		return false
	}
	delete(headers, name)
	dropped, _ := headers[wire.HeaderDropped].(string)
	headers[wire.HeaderDropped] = strings.TrimPrefix(dropped+" "+name, " ")
	return true
}
