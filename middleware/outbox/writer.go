package outbox

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// sender is the service of a relay, and what its target tells of its settings.
type sender struct {
	service string
	target  string
	router  routed // nil if the target does not tell
}

func (o *Outbox) newSender(service string, target broker.Publisher) *sender {
	s := &sender{service: cmp.Or(o.config.Service, service), target: string(nameOf(target))}
	s.router, _ = stack.PublisherAs[routed](target)
	return s
}

// destination says where a topic goes, as a text for operators.
func (s *sender) destination(topic string) string {
	exchange, key := s.router.Route(topic)
	return fmt.Sprintf("%s, exchange %q, routing key %q", s.target, exchange, key)
}

// route is a hash of the destination. It is stored, and each Publish needs it.
func (s *sender) route(topic string) string {
	exchange, key := s.router.Route(topic)
	text := make([]byte, 0, 512)
	for _, part := range [...]string{s.target, exchange, key} {
		text = append(hex.AppendEncode(text, []byte(part)), ' ')
	}

	sum := sha256.Sum256(text[:len(text)-1])
	return hex.EncodeToString(sum[:6])
}

// service names the writer of a transaction's rows. It is empty if that is not known, or if Owner separates the rows.
func (o *Outbox) service(tx *txn.Tx) string {
	if o.owner.name != "" {
		return ""
	}

	name := cmp.Or(o.config.Service, tx.Service)
	if s := o.sender.Load(); s != nil {
		return cmp.Or(name, s.service)
	}
	return name
}

// signature continues the encoded metadata of the rows of a publication. Services without an Owner share one relay, so
// a row says who wrote it, and with which settings.
func (p publication) signature() string {
	o := p.outbox
	s := o.sender.Load()
	signature := outboxrow.Signature{Service: o.service(p.tx)}
	if o.optional.Has(p.topic) {
		signature.Unroutable = outboxrow.OptionalTopic
	}
	if signature.Service != "" && s != nil && s.router != nil {
		signature.Route = s.route(p.topic)
	}

	return signature.Encode()
}

// writtenBy returns a condition: the rows of a service, of those that it shares with, and of unknown writers.
func (o *Outbox) writtenBy(service string) (condition string, args []any) {
	args = []any{outboxrow.Signed, outboxrow.SignedBy(service)}
	for _, other := range o.config.SharesWith {
		args = append(args, outboxrow.SignedBy(other))
	}
	return "(instr(metadata, ?) = 0" + strings.Repeat(" OR instr(metadata, ?) > 0", len(args)-1) + ")", args
}

// respect keeps the settings of this relay from rerouting the message of another service. If it returns an
// error, the message must not be sent.
func (r *relay) respect(ctx context.Context, w outboxrow.Signature, topic string, msg *message.Message) error {
	o, s := r.outbox, r.sender
	bothNamed := w.Service != "" && s.service != ""
	if o.owner.name != "" || !bothNamed || w.Service == s.service || slices.Contains(o.config.SharesWith, w.Service) {
		return nil
	}

	if name := msg.Metadata[wire.HeaderSendPublisher]; r.hasPublisher(name) {
		return fmt.Errorf("service %q wrote it for its publisher %q, and the publisher of that name in the relay of %q may "+
			"send it elsewhere: give each service an Outbox.Owner and call Adopt, or list %[1]q in Outbox.SharesWith if both "+
			"publishers are equal; then retry it", w.Service, name, s.service)
	}

	o.warnOnce(ctx, w.Service, "outbox: this relay sends messages of another service, with its own hooks, marshaler and "+
		"credentials: give each service an Owner in outbox.Config, or list the other one in SharesWith", "other", w.Service)
	if w.Route == "" || s.router == nil || w.Route == s.route(topic) {
		return nil
	}
	return fmt.Errorf("service %q wrote it for another destination than that of the relay of %q (%s): "+
		"give each service an Owner in outbox.Config and call Adopt, or list %[1]q in SharesWith if this one is right; then retry it",
		w.Service, s.service, s.destination(topic))
}

// hasPublisher reports whether the relay belongs to a Watermill application that has a publisher of this name.
func (r *relay) hasPublisher(name string) bool {
	own := r.holder.Publishers
	return own != "" && !own.LacksAny(relaylease.PublishersOf([]string{name}))
}
