package dlq

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// death is a message from a dead letter queue, and what it says.
type death struct {
	Letter

	envelope []byte   // the message without its body, encoded
	keyMemo  []byte   // see memoize
	identity string   // what copies have in common
	redriven int64    // the letter that it says it was; 0 if it was never sent by a redrive
	merged   bool     // into a waiting letter
	former   []string // names of the consumer
	current  bool     // the consumer is registered for the queue in which it died

	unregistered bool // no given inbox has its consumer

	run          *runLinks // nil unless the consumer of a Watermill application has made it
	isPoisonCopy bool      // that application has also stored it as a dead letter
}

const (
	// maxName is the longest name of a queue in AMQP, in bytes.
	maxName = 255
	// maxText limits the texts of letters and events, in bytes.
	maxText = wire.MaxReason
	// maxCount limits numbers from headers, which anyone can write.
	maxCount = 1 << 20

	// uuidHeader is where the marshalers of AMQP put the UUID of a Watermill message.
	uuidHeader = "_watermill_message_uuid"
)

// readDeath reads a message. queue is where it died if it does not say so. An error means
// that the message cannot be stored.
func readDeath(msg *message.Message, queue, source string) (*death, error) {
	d := &death{}
	d.Source = cmp.Or(source, sourceOf(msg))
	if on, ok := inbound.AMQPOf(msg.Context()); ok {
		d.amqp = true
		d.VirtualHost = on.VirtualHost
		d.Message = &Message{UUID: msg.UUID, Exchange: on.Exchange, RoutingKey: on.RoutingKey, Properties: on.Properties, Headers: on.Headers, Body: on.Body}
	} else {
		on, _ := broker.DeliveryOf(msg.Context())
		d.VirtualHost = on.Broker
		msg = letter.Copy(msg)
		copyid.Restore(msg) // if the subscriber is no Broker's
		headers := make(map[string]any, len(msg.Metadata))
		for name, v := range msg.Metadata {
			headers[name] = v
		}
		d.Message = &Message{UUID: msg.UUID, Headers: headers, Body: msg.Payload}
		if on.Broker != "" {
			d.Message.Properties.CorrelationID = msg.Metadata[wire.MetadataCorrelation]
		}
	}

	var unfit error
	d.Message, unfit = d.Message.unwrapEasyNetQ(d.Source)
	d.origin(queue)
	if unfit != nil { // without a queue, no redrive sends it before an operator has looked
		d.Queue = ""
		d.Reason = Poisoned
		d.Error = errorText(strings.TrimSpace(unfit.Error() + ". Correct the letter before you give it a queue. " + d.Error))
	}

	for _, name := range []string{d.Queue, d.Source, d.VirtualHost} {
		if name != clean(name, maxName) {
			return d, fmt.Errorf("%.60q is not the name of a queue", name)
		}
	}
	m := d.Message
	d.Size = int64(len(m.Body))
	d.Attempts = int(max(0, min(number(m.header(wire.HeaderAttempt)), maxCount)))
	d.FirstFailure, d.ClaimedAt = textTime(m.header(wire.HeaderFirstFailure)), textTime(m.header(wire.HeaderClaimedAt))
	d.redriven = redrivenID(m.header(wire.HeaderRedrive))
	d.readPrints()
	var err error
	d.envelope, err = m.encode()
	return d, err
}

// sourceOf returns the queue that has delivered a message.
func sourceOf(msg *message.Message) string {
	if on, ok := inbound.AMQPOf(msg.Context()); ok {
		return on.Queue
	}
	on, _ := broker.DeliveryOf(msg.Context())

	return cmp.Or(on.Queue, message.SubscribeTopicFromCtx(msg.Context()))
}

// readPrints takes the fingerprint that the consumer has written into the message, or else guesses it from the body.
func (d *death) readPrints() {
	d.bodyPrint = inbox.Fingerprint(d.Message.Body)
	written, err := hex.DecodeString(d.Message.header(wire.HeaderFingerprint))

	d.Fingerprint = written
	d.FingerprintGuessed = err != nil || len(written) == 0 || len(written) > maxName
	if d.FingerprintGuessed {
		d.Fingerprint = d.bodyPrint
	}
}

func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// assign finds the consumers and the keys of deaths.
func assign(ctx context.Context, all []registered, deaths ...*death) error {
	if err := readTopics(ctx, all, deaths); err != nil {
		return err
	}
	for _, d := range deaths {
		d.assign(all)
	}

	return nil
}

func (d *death) assign(all []registered) {
	m := d.Message
	name := m.consumerName()
	key := m.header(wire.HeaderLetterKey)
	p := m.poisoningAt(d.Queue)
	if run, isCopy := m.poisonedRun(); isCopy {
		name = run.Consumer
		key = run.Key
		p = poisoning{}
		d.adoptRun(run, all)
	} else {
		d.followTakeover(all, name, p)
	}

	queue := d.registeredQueue()
	if p.handler != "" {
		queue = d.topicAmong(all, p.isOf)
	}
	c, err := consumerOf(all, name, queue, p, d.amqp)
	d.unregistered = err != nil
	if err == nil {
		d.Consumer = c.Name
		d.former = c.FormerNames
		d.current = c.Queue == queue
	} else if storedText(name, driver.MaxConsumerBytes) {
		d.Consumer = name
	}

	switch {
	case d.Consumer == "":
		d.NoKey = errorText(err.Error())
	case name != "" && storedText(key, driver.MaxKeyBytes):
		d.Key = key
	case name != "":
		d.NoKey = "its consumer found no key"
	default:
		d.readKey(c, p)
	}
	if err == nil {
		if d.isPoisonCopy || c.hasHandler(p) {
			d.keepKey(c)
		}
		d.keyMemo = d.memoize(c)
	}

	if d.Error != "" { // Cause parses the body, and a letter that the broker has given up has no error
		d.Shape = shapeOf(d.Error, d.Key, m.Body)
	}
	d.Kind = d.kind()
	d.identity = d.identify()
	d.run = d.identifyRun(name)
}

// readKey sets the key of a letter without a header for it. The error of a poisoned message can name it, also if only the
// consumer can apply the rule.
func (d *death) readKey(c *registered, p poisoning) {
	d.NoKey = ""
	if p.key != "" {
		d.Key = p.key
		return
	}

	key, err := c.keyOf(d)
	d.Key = key
	if err != nil {
		d.NoKey = errorText(fmt.Sprintf("key rule %q: %v", c.KeyRule, err))
	}
}

// kind groups letters of one queue that died alike.
func (l *Letter) kind() string {
	return digest(l.registeredQueue(), string(l.Reason), l.Shape)[:16]
}

// keyOf returns the key in stored form that the consumer would find.
func (c *registered) keyOf(d *death) (string, error) {
	for _, name := range append([]string{c.Name}, c.FormerNames...) {
		if given, ok := wire.KeyFor(d.Message.header(wire.HeaderKey), name); ok {
			return inbox.StoredKey(given), nil
		}
	}
	if c.keyError != nil {
		return "", c.keyError
	}
	found, err := letter.ReadKey(c.key, view{d})
	key := found.Key
	switch {
	case errors.Is(err, inbox.Skip):
		return "", errors.New("its consumer skips such messages")
	case err == nil && blank(key):
		return "", inbox.ErrNoKey
	case err != nil:
		return "", err
	}
	return inbox.StoredKey(key), nil
}

// identify returns what copies of the letter have in common: the claim, or the whole content
// of a letter without a key.
func (d *death) identify() string {
	if d.Key != "" {
		return d.claimIdentity()
	}
	same, envelope := *d.Message, d.envelope
	if _, ok := same.Headers[headerDeliveryCount]; ok || same.Headers[headerAcquiredCount] != nil {
		same.Headers = maps.Clone(same.Headers)
		delete(same.Headers, headerDeliveryCount)
		delete(same.Headers, headerAcquiredCount)
		envelope, _ = same.encode() // it could be encoded before
	}
	return "content:" + digest(d.Source, d.registeredQueue(), string(envelope), string(same.Body))[:56]
}

// claimIdentity returns what letters of one claim have in common, or "" without a key.
func (l *Letter) claimIdentity() string {
	if l.Key == "" {
		return ""
	}
	return digest(l.registeredQueue(), l.Consumer, l.Key, string(l.Fingerprint))
}

// These headers differ between two deliveries of one letter.
const (
	headerDeliveryCount = "x-delivery-count"
	headerAcquiredCount = "x-acquired-count"
)

// digest returns the hash of texts in 64 hex digits.
func digest(texts ...string) string {
	h := sha256.New()
	for _, text := range texts {
		_, _ = fmt.Fprintf(h, "%d:", len(text))
		_, _ = h.Write([]byte(text))
	}
	return hex.EncodeToString(h.Sum(nil))
}

func textTime(text string) time.Time {
	t, _ := time.Parse(time.RFC3339Nano, text)
	return storable(t)
}

// storable drops times that some databases cannot store.
func storable(t time.Time) time.Time {
	if y := t.UTC().Year(); y < 1971 || y > 9000 {
		return time.Time{}
	}
	return t.UTC()
}

// blank reports whether a name or key counts as absent, as package inbox does.
func blank(text string) bool { return strings.Trim(text, " \t") == "" }

// storedText reports whether a header has the stored form of a name or key. Anyone can write
// headers.
func storedText(text string, limit int) bool {
	return len(text) <= limit && !blank(text) && utf8.ValidString(text) &&
		strings.IndexFunc(text, func(r rune) bool { return r < 0x20 || r == 0x7f }) < 0
}

// errorText returns an error as it is stored. It is masked before it is cut.
func errorText(text string) string { return clean(wire.MaskReason(text), maxText) }

// clean returns text that every database accepts, at most limit bytes.
func clean(text string, limit int) string { return errorkind.Clean(text, limit) }
