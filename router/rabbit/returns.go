package rabbit

import (
	"bytes"
	"fmt"
	"maps"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// sortReturns gives each returned message to its request. A return has no delivery tag, and
// ordinary messages have no header of ours, so only the content tells them apart. Returns
// come in the order of publishing, so the oldest of several equal messages is the right one.
// If that is not clear, none of the messages counts as confirmed.
func (p *pubChannel) sortReturns() {
	for {
		select {
		case ret, ok := <-p.returns:
			if !ok {
				p.returns = nil
				return
			}
			p.assign(&ret)
		default:
			return
		}
	}
}

func (p *pubChannel) assign(ret *amqp.Return) {
	var like, equal []*request
	for _, r := range p.flying {
		if r.ret != nil || r.out.optional || !alike(r.out, ret) {
			continue
		}
		like = append(like, r)
		if sameHeaders(r.out.Headers, ret.Headers) {
			equal = append(equal, r)
		}
	}
	switch {
	case len(equal) > 0:
		equal[0].ret = ret
	case len(like) == 1: // a plugin of the broker changed its headers
		like[0].ret = ret
	case len(like) == 0:
		p.strange = true
	default:
		for _, r := range like {
			r.unsure = true
		}
	}
}

func alike(o *outgoing, ret *amqp.Return) bool {
	return o.exchange == ret.Exchange && o.key == ret.RoutingKey && o.MessageId == ret.MessageId &&
		o.CorrelationId == ret.CorrelationId && bytes.Equal(o.Body, ret.Body)
}

// sameHeaders compares the printed tables, because fmt prints maps in the order of their
// keys. The broker returns a message without its BCC.
func sameHeaders(sent, returned amqp.Table) bool {
	if sent[wire.HeaderBCC] != nil && returned[wire.HeaderBCC] == nil {
		sent = maps.Clone(sent)
		delete(sent, wire.HeaderBCC)
	}
	return len(sent) == len(returned) && fmt.Sprintf("%#v", onWire(sent)) == fmt.Sprintf("%#v", onWire(returned))
}

// onWire replaces times, which have whole seconds on the wire.
func onWire(v any) any {
	switch v := v.(type) {
	case time.Time:
		return [1]int64{v.Unix()}
	case amqp.Table:
		out := make(map[string]any, len(v))
		for name, e := range v {
			out[name] = onWire(e)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i := range v {
			out[i] = onWire(v[i])
		}
		return out
	}
	return v
}
