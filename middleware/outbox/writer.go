package outbox

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware"
)

// dropper is a target that can drop messages, as *rabbit.Publisher.
type dropper interface{ AllowsUnroutable() bool }

// sender is the service of a relay, and what its target tells of its settings.
type sender struct {
	service string
	target  string
	router  routed // nil if the target does not tell
	drops   bool
}

func (o *Outbox) newSender(service string, target middleware.Confirmed) *sender {
	s := &sender{service: cmp.Or(o.config.Service, service), target: string(nameOf(target))}
	s.router, _ = middleware.PublisherAs[routed](target)
	if d, ok := middleware.PublisherAs[dropper](target); ok {
		s.drops = d.AllowsUnroutable()
	}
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
func (p publication) signature() (text string) {
	o := p.outbox
	if o.owner.name != "" {
		return ""
	}

	s := o.sender.Load()
	switch {
	case o.config.AllowUnroutable, s != nil && s.drops:
		text = "&" + outboxrow.Drops + "=drop"
	case s != nil && s.router != nil:
		text = "&" + outboxrow.Drops + "=keep"
	}

	service := o.service(p.tx)
	if service == "" {
		return text
	}
	if s != nil && s.router != nil {
		text += "&" + outboxrow.Route + "=" + s.route(p.topic)
	}
	return text + signedBy(service)
}

// signedBy is in the encoded metadata of a row exactly if that service wrote it.
func signedBy(service string) string {
	return "&" + outboxrow.Service + "=" + url.QueryEscape(service) + "&"
}

// writtenBy returns a condition: the rows of a service, of those that it shares with, and of unknown writers.
func (o *Outbox) writtenBy(service string) (condition string, args []any) {
	args = []any{"&" + outboxrow.Service + "=", signedBy(service)}
	for _, other := range o.config.SharesWith {
		args = append(args, signedBy(other))
	}
	return "(instr(metadata, ?) = 0" + strings.Repeat(" OR instr(metadata, ?) > 0", len(args)-1) + ")", args
}

// respect keeps the settings of this relay from dropping or rerouting the message of another service. If it returns an
// error, the message must not be sent.
func (r *relay) respect(ctx context.Context, w writer, topic string, msg *message.Message) error {
	o, s := r.outbox, r.sender
	if s.drops && r.wrapped && letter.ResendOf(msg.Context()).Direct { // a wrapper may replace the context that says so
		msg.Metadata.Set(wire.HeaderMandatory, "1")
	}
	if o.owner.name != "" || w.service != "" && (w.service == s.service || slices.Contains(o.config.SharesWith, w.service)) {
		return nil
	}

	other := w.service != "" && s.service != ""
	if s.drops && (w.drops == "keep" || w.drops == "" && other) {
		msg.Metadata.Set(wire.HeaderMandatory, "1")
	}
	if !other {
		return nil
	}

	o.warnOnce(ctx, w.service, "outbox: this relay sends messages of another service, with its own hooks, marshaler and "+
		"credentials: give each service an Owner in outbox.Config, or list the other one in SharesWith", "other", w.service)
	if w.route == "" || s.router == nil || w.route == s.route(topic) {
		return nil
	}
	return fmt.Errorf("service %q wrote it for another destination than that of the relay of %q (%s): "+
		"give each service an Owner in outbox.Config and call Adopt, or list %[1]q in SharesWith if this one is right; then retry it",
		w.service, s.service, s.destination(topic))
}

// writer is what signature has recorded. Rows of older releases have none of it.
type writer struct{ service, route, drops string }
