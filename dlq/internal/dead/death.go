package dead

import (
	"bytes"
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

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Death is a message from a dead letter queue, and what it says.
type Death struct {
	Letter

	Envelope []byte   // the message without its body, encoded
	KeyMemo  []byte   // see memoize
	Identity string   // what copies have in common
	Redriven int64    // the letter that it says it was; 0 if it was never sent by a redrive
	Merged   bool     // into a waiting letter
	Former   []string // names of the consumer
	Current  bool     // the consumer is registered for the queue in which it died

	Unregistered bool // no given inbox has its consumer

	RunLinks     *RunLinks // nil unless the consumer of a Watermill application has made it
	IsPoisonCopy bool      // that application has also stored it as a dead letter
}

const (
	// MaxName is the longest name of a queue in AMQP, in bytes.
	MaxName = 255
	// MaxText limits the texts of letters and events, in bytes.
	MaxText = wire.MaxReason
	// maxCount limits numbers from headers, which anyone can write.
	maxCount = 1 << 20

	// UUIDHeader is where the marshalers of AMQP put the UUID of a Watermill message.
	UUIDHeader = "_watermill_message_uuid"
)

// ReadDeath reads a message. queue is where it died if it does not say so. An error means
// that the message cannot be stored.
func ReadDeath(msg *message.Message, queue, source string) (*Death, error) {
	d := &Death{}
	d.Source = cmp.Or(source, SourceOf(msg))
	if on, ok := inbound.AMQPOf(msg.Context()); ok {
		d.stored.AMQP = true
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
		d.Error = ErrorText(strings.TrimSpace(unfit.Error() + ". Correct the letter before you give it a queue. " + d.Error))
	}

	for _, name := range []string{d.Queue, d.Source, d.VirtualHost} {
		if name != Clean(name, MaxName) {
			return d, fmt.Errorf("%.60q is not the name of a queue", name)
		}
	}
	m := d.Message
	d.Size = int64(len(m.Body))
	d.Attempts = int(max(0, min(number(Header(m, wire.HeaderAttempt)), maxCount)))
	d.FirstFailure, d.ClaimedAt = textTime(Header(m, wire.HeaderFirstFailure)), textTime(Header(m, wire.HeaderClaimedAt))
	d.Redriven = redrivenID(Header(m, wire.HeaderRedrive))
	d.ReadPrints()
	var err error
	d.Envelope, err = Encode(m)
	return d, err
}

// SourceOf returns the queue that has delivered a message.
func SourceOf(msg *message.Message) string {
	if on, ok := inbound.AMQPOf(msg.Context()); ok {
		return on.Queue
	}
	on, _ := broker.DeliveryOf(msg.Context())

	return cmp.Or(on.Queue, message.SubscribeTopicFromCtx(msg.Context()))
}

// ReadPrints takes the fingerprint that the consumer has written into the message, or else guesses it from the body.
func (d *Death) ReadPrints() {
	d.stored.BodyPrint = inbox.Fingerprint(d.Message.Body)
	written, err := hex.DecodeString(Header(d.Message, wire.HeaderFingerprint))

	d.Fingerprint = written
	d.FingerprintGuessed = err != nil || len(written) == 0 || len(written) > MaxName
	if d.FingerprintGuessed {
		d.Fingerprint = d.stored.BodyPrint
	}
}

func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// Assign finds the consumers and the keys of deaths.
func Assign(ctx context.Context, all []Registered, deaths ...*Death) error {
	if err := readTopics(ctx, all, deaths); err != nil {
		return err
	}
	for _, d := range deaths {
		d.assign(all)
	}

	return nil
}

func (d *Death) assign(all []Registered) {
	m := d.Message
	name := ConsumerName(m)
	key := Header(m, wire.HeaderLetterKey)
	p := PoisoningAt(m, d.Queue)
	if run, isCopy := m.poisonedRun(); isCopy {
		name = run.Consumer
		key = run.Key
		p = Poisoning{}
		d.adoptRun(run, all)
	} else {
		d.followTakeover(all, name, p)
	}

	queue := RegisteredQueue(&d.Letter)
	if p.Handler != "" {
		queue = d.topicAmong(all, p.IsOf)
	}
	c, err := ConsumerOf(all, name, queue, p, d.stored.AMQP)
	d.Unregistered = err != nil
	if err == nil {
		d.Consumer = c.Name
		d.Former = c.FormerNames
		d.Current = c.Queue == queue
	} else if storedText(name, driver.MaxConsumerBytes) {
		d.Consumer = name
	}

	switch {
	case d.Consumer == "":
		d.NoKey = ErrorText(err.Error())
	case name != "" && storedText(key, driver.MaxKeyBytes):
		d.Key = key
	case name != "":
		d.NoKey = "its consumer found no key"
	default:
		d.ReadKey(c, p)
	}
	if err == nil {
		if d.IsPoisonCopy || c.hasHandler(p) {
			d.KeepKey(c)
		}
		d.KeyMemo = d.Memoize(c)
	}

	if d.Error != "" { // Cause parses the body, and a letter that the broker has given up has no error
		d.Shape = shapeOf(d.Error, d.Key, m.Body)
	}
	d.Kind = KindOf(&d.Letter)
	d.Identity = d.Identify()
	d.RunLinks = d.identifyRun(name)
}

// ReadKey sets the key of a letter without a header for it. The error of a poisoned message can name it, also if only the
// consumer can apply the rule.
func (d *Death) ReadKey(c *Registered, p Poisoning) {
	d.NoKey = ""
	if p.Key != "" {
		d.Key = p.Key
		return
	}

	key, err := c.KeyOf(d)
	d.Key = key
	if err != nil {
		d.NoKey = ErrorText(fmt.Sprintf("key rule %q: %v", c.KeyRule, err))
	}
}

// KindOf groups letters of one queue that died alike.
func KindOf(l *Letter) string {
	return Digest(RegisteredQueue(l), string(l.Reason), l.Shape)[:16]
}

// KeyOf returns the key in stored form that the consumer would find.
func (c *Registered) KeyOf(d *Death) (string, error) {
	for _, name := range append([]string{c.Name}, c.FormerNames...) {
		if given, ok := wire.KeyFor(Header(d.Message, wire.HeaderKey), name); ok {
			return inbox.StoredKey(given), nil
		}
	}
	if c.KeyError != nil {
		return "", c.KeyError
	}
	found, err := letter.ReadKey(c.Key, View{d})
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

// Identify returns what copies of the letter have in common: the claim, or the whole content
// of a letter without a key.
func (d *Death) Identify() string {
	if d.Key != "" {
		return ClaimIdentity(&d.Letter)
	}
	same, envelope := *d.Message, d.Envelope
	if _, ok := same.Headers[headerDeliveryCount]; ok || same.Headers[headerAcquiredCount] != nil {
		same.Headers = maps.Clone(same.Headers)
		delete(same.Headers, headerDeliveryCount)
		delete(same.Headers, headerAcquiredCount)
		envelope, _ = Encode(&same) // it could be encoded before
	}
	return "content:" + Digest(d.Source, RegisteredQueue(&d.Letter), string(envelope), string(same.Body))[:56]
}

// ClaimIdentity returns what letters of one claim have in common, or "" without a key.
func ClaimIdentity(l *Letter) string {
	if l.Key == "" {
		return ""
	}
	return Digest(RegisteredQueue(l), l.Consumer, l.Key, string(l.Fingerprint))
}

// These headers differ between two deliveries of one letter.
const (
	headerDeliveryCount = "x-delivery-count"
	headerAcquiredCount = "x-acquired-count"
)

// Digest returns the hash of texts in 64 hex digits.
func Digest(texts ...string) string {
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

// ErrorText returns an error as it is stored. It is masked before it is cut.
func ErrorText(text string) string { return Clean(wire.MaskReason(text), MaxText) }

// Clean returns text that every database accepts, at most limit bytes.
func Clean(text string, limit int) string { return errorkind.Clean(text, limit) }

// ConsumerName returns the name that a consumer wrote into the message together with its failure, or "".
func ConsumerName(m *Message) string {
	if Header(m, wire.HeaderReason) == "" {
		return ""
	}

	return Header(m, wire.HeaderConsumer)
}

// PrintsOf needs a letter with its body.
func PrintsOf(l *Letter) identity.Prints {
	custom := !bytes.Equal(l.Fingerprint, l.stored.BodyPrint)
	return identity.Prints{Fingerprint: l.Fingerprint, Content: identity.ContentPrint(View{&Death{Letter: *l}}, custom)}
}
