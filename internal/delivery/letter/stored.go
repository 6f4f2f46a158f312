package letter

import (
	"bytes"
	"encoding/gob"
	"maps"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// stored is the format of a held message: gob, without registered types. Never rename its fields.
type stored struct {
	UUID      string
	Metadata  map[string]string
	Payload   []byte
	Empty     bool // the payload is empty, not nil
	Duplicate bool

	AMQP                        bool
	Queue, Exchange, RoutingKey string
	Properties                  inbound.Properties
	Headers                     value
	Body                        []byte // only if Converted
	Converted                   bool   // a marshaler or middleware changed the payload
}

// value is a header with its AMQP type.
type value struct {
	Kind    string // empty for Basic
	Basic   any
	Time    time.Time
	Decimal inbound.Decimal
	List    []value
	Table   map[string]value
}

// Encode returns the stored form.
func (h Held) Encode() ([]byte, error) {
	s := stored{UUID: h.UUID, Metadata: h.Metadata, Payload: h.Payload, Empty: h.Payload != nil && len(h.Payload) == 0}
	s.Duplicate = h.Duplicate
	if d := h.Delivery; d != nil {
		s.AMQP, s.Queue, s.Exchange, s.RoutingKey = true, d.Queue, d.Exchange, d.RoutingKey
		s.Properties, s.Headers = d.Properties, pack(d.Headers)
		if !bytes.Equal(d.Body, h.Payload) {
			s.Body, s.Converted = d.Body, true
		}
	}

	var b bytes.Buffer
	err := gob.NewEncoder(&b).Encode(s)
	return b.Bytes(), err
}

// DecodeHeld reverses Held.Encode.
func DecodeHeld(raw []byte) (Held, error) {
	var s stored
	if err := gob.NewDecoder(bytes.NewReader(raw)).Decode(&s); err != nil {
		return Held{}, err
	}
	if s.Empty {
		s.Payload = []byte{}
	}
	if !s.Converted {
		s.Body = s.Payload
	}

	h := Held{UUID: s.UUID, Metadata: make(map[string]string), Payload: s.Payload, Duplicate: s.Duplicate}
	maps.Copy(h.Metadata, s.Metadata)
	if s.AMQP {
		headers, _ := s.Headers.unpack().(map[string]any)
		h.Delivery = &inbound.AMQP{
			Queue: s.Queue, Exchange: s.Exchange, RoutingKey: s.RoutingKey, Properties: s.Properties, Headers: headers, Body: s.Body,
		}
	}
	return h, nil
}

func pack(header any) value {
	switch header := header.(type) {
	case time.Time:
		return value{Kind: "time", Time: header}
	case inbound.Decimal:
		return value{Kind: "decimal", Decimal: header}
	case []any:
		list := make([]value, len(header))
		for i, element := range header {
			list[i] = pack(element)
		}
		return value{Kind: "list", List: list}
	case map[string]any:
		table := make(map[string]value, len(header))
		for name, element := range header {
			table[name] = pack(element)
		}
		return value{Kind: "table", Table: table}
	}
	return value{Basic: header}
}

func (v value) unpack() any {
	switch v.Kind {
	case "time":
		return v.Time
	case "decimal":
		return v.Decimal
	case "list":
		list := make([]any, len(v.List))
		for i, element := range v.List {
			list[i] = element.unpack()
		}
		return list
	case "table":
		table := make(map[string]any, len(v.Table))
		for name, element := range v.Table {
			table[name] = element.unpack()
		}
		return table
	}
	return v.Basic
}
