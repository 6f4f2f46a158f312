package letter

import (
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Texts returns our own text headers of a delivery. Change them, and pass them to Outgoing.
func Texts(d *inbound.AMQP) map[string]string {
	texts := make(map[string]string)
	for name, v := range d.Headers {
		if text, ok := Text(v); ok && wire.Ours(name) {
			texts[name] = text
		}
	}
	return texts
}

// WithOwnHeaders returns a copy of d in which Sekali's headers are those of metadata.
func WithOwnHeaders(d *inbound.AMQP, metadata map[string]string) inbound.AMQP {
	changed := *d
	changed.Headers = make(map[string]any, len(d.Headers))
	for name, value := range d.Headers {
		if !wire.Ours(name) {
			changed.Headers[name] = value
		}
	}
	for name, text := range metadata {
		if wire.Ours(name) {
			changed.Headers[name] = text
		}
	}

	return changed
}

// Outgoing returns the properties and headers with which d is published again.
//
// Headers keep their types. Those that belong to one delivery are removed, and
// HeaderHistory gets the contents of x-death. The properties user-id and expiration move
// to headers of ours. set has the present text headers of the message: our headers in it
// replace those of the delivery, and our headers that are not in it are removed. Neither
// d nor set is changed.
func Outgoing(d *inbound.AMQP, set map[string]string) (inbound.Properties, map[string]any) {
	props, headers := d.Properties, make(map[string]any, len(d.Headers)+len(set))
	maps.Copy(headers, d.Headers)
	maps.DeleteFunc(headers, func(name string, v any) bool {
		if wire.Broker(name) {
			return true
		}
		text, hasText := Text(v)
		now, kept := set[name]
		return wire.Ours(name) && hasText && (!kept || now != text)
	})
	for name, v := range set {
		if _, kept := headers[name]; wire.Ours(name) && !kept {
			headers[name] = v
		}
	}
	move(headers, wire.HeaderUserID, &props.UserID)
	move(headers, wire.HeaderExpiration, &props.Expiration)
	if lines := history(d.Headers[wire.HeaderDeath]); lines != "" {
		old, _ := Text(headers[wire.HeaderHistory])
		headers[wire.HeaderHistory] = CutHistory(lines + old)
	}
	return props, headers
}

func move(headers map[string]any, name string, property *string) {
	if *property != "" {
		headers[name] = *property
		*property = ""
	}
}

// history returns x-death as lines, newest first, which is the broker's order.
func history(death any) string {
	entries, _ := death.([]any)
	var b strings.Builder
	for _, e := range entries {
		table, ok := e.(map[string]any)
		if !ok {
			continue
		}
		at, _ := table["time"].(time.Time)
		reason, _ := Text(table["reason"])
		queue, _ := Text(table["queue"])
		count, _ := Int(table["count"])
		b.WriteString(at.UTC().Format(time.RFC3339) + " " + reason + " " + strconv.Quote(queue) + " " + strconv.FormatInt(count, 10) + "\n")
	}
	return b.String()
}

// CutHistory returns the first whole lines, at most MaxHistory bytes.
func CutHistory(s string) string {
	if len(s) <= wire.MaxHistory {
		return s
	}
	return s[:strings.LastIndexByte(s[:wire.MaxHistory], '\n')+1]
}
