package service

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/router/rabbit"
)

const structuredJSON = "application/cloudevents+json"

// CloudEvents is the codec for a value that is the data of a CloudEvent. The zero value works.
//
// It reads structured JSON and binary mode, and publishes structured JSON. The id is the event_id, and the type is the
// topic's Type, or else its Name. There is no time, so a value that is published again with its EventID is a duplicate.
//
// The CloudEvents SDKs for Java and Go read Sekali's events from Kafka by the header content-type, which Sekali's Kafka
// transport adds. On a Watermill Pub/Sub, set it to application/cloudevents+json in Topic.Metadata. On JMS brokers, an
// event is a TextMessage, whose body the Go SDK's AMQP binding does not read.
type CloudEvents[T any] struct {
	// Source of published events, a URI reference. Other consumers take events with equal source and id for duplicates.
	// Defaults to "/" and the topic's Name.
	Source string
	// Data is the codec of the data. Defaults to that of a Topic.
	Data Codec[T]
}

var (
	_ typeReader  = CloudEvents[any]{}
	_ reader[any] = CloudEvents[any]{}
	_ writer[any] = CloudEvents[any]{}
)

// ContentType implements Codec.
func (CloudEvents[T]) ContentType() string { return structuredJSON }

// Encode implements Codec. It fails, because only a Topic knows the id and type of an event.
func (CloudEvents[T]) Encode(T) ([]byte, error) {
	return nil, errors.New("a CloudEvent needs an id and a type: make CloudEvents the Codec of a Topic, and use its Message")
}

// Decode implements Codec, for an event in structured mode.
func (c CloudEvents[T]) Decode(body []byte) (T, error) {
	v, _, err := c.read(body, nil)
	return v, err
}

func (c CloudEvents[T]) write(v T, e event) ([]byte, error) {
	source := cmp.Or(c.Source, "/"+url.PathEscape(e.topic))
	if _, err := url.Parse(source); err != nil || strings.Contains(source, " ") {
		return nil, fmt.Errorf(`CloudEvents.Source %q is no URI reference: write for example "/shop"`, source)
	}

	codec := orDefault(c.Data)
	data, err := codec.Encode(v)
	if err != nil {
		return nil, err
	}

	if e.metadata[eventIDHeader] == "" {
		id, err := uuid.NewV7() // as the outbox would
		if err != nil {
			return nil, err
		}
		e.metadata[eventIDHeader] = id.String()
	}

	members := map[string]any{
		"specversion": "1.0", "id": e.metadata[eventIDHeader], "source": source, "type": cmp.Or(e.kind, e.topic),
	}
	contentType := codec.ContentType()
	if contentType != "" {
		members["datacontenttype"] = contentType
	}
	if isJSON(contentType) {
		members["data"] = json.RawMessage(data)
	} else {
		members["data_base64"] = base64.StdEncoding.EncodeToString(data)
	}

	return json.Marshal(members)
}

func isJSON(contentType string) bool {
	media, _ := identity.SplitContentType(contentType)
	return strings.HasSuffix(media, "/json") || strings.HasSuffix(media, "+json")
}

func (c CloudEvents[T]) read(body []byte, h headers) (v T, warning string, err error) {
	codec, absent := orDefault(c.Data), len(body) == 0
	elsewhere := absent && hasDataRef(h)
	if _, binary := binaryType(h); !binary {
		var e structuredEvent
		if e, err = parseEvent(body, h); err != nil {
			return v, "", err
		}

		_, wantsJSON := codec.(jsonCodec[T])
		if body, err = e.data(wantsJSON && isString[T]()); err != nil {
			return v, "", err
		}
		h, absent = headers{wire.MetadataContentType: e.text("datacontenttype")}, body == nil
		elsewhere = e.text("dataref") != ""
		if absent && reflect.TypeFor[T]().Size() > 0 {
			if err := e.checkSpelling(); err != nil {
				return v, "", err
			}
		}
		if absent && wantsJSON { // as plain text, it would pass for the empty string
			h = nil
		}
	}

	if t := reflect.TypeFor[T](); absent && t.Size() == 0 {
		return v, "", nil
	}
	if v, warning, err = readWith(codec, body, h); absent && (err != nil || elsewhere) {
		err = errors.New("the CloudEvent has no data: correct the producer, or give the topic the type struct{}")
	} else if err != nil {
		err = fmt.Errorf("the data of the CloudEvent, whose Codec is CloudEvents.Data: %w", err)
	}

	return v, warning, err
}

func (CloudEvents[T]) messageType(msg *message.Message) string {
	h := headers(msg.Metadata)
	if kind, binary := binaryType(h); binary {
		return kind
	}

	e, _ := parseEvent(rabbit.Body(msg), h)
	return e.text("type")
}

// binaryType returns the type of an event whose attributes are headers. As for key rules, the content type comes first.
func binaryType(h headers) (kind string, binary bool) {
	if strings.HasPrefix(identity.MediaType(h), "application/cloudevents") {
		return "", false
	}

	for _, prefix := range identity.EventPrefixes {
		if kind = h.text(prefix + "type"); kind != "" || h.text(prefix+"id") != "" {
			return kind, true
		}
	}

	return h.text("type"), h.text("specversion") != ""
}

// hasDataRef reports whether an event in binary mode has the attribute dataref.
func hasDataRef(h headers) bool {
	has := func(prefix string) bool { return h.text(prefix+"dataref") != "" }
	return has("") || slices.ContainsFunc(identity.EventPrefixes, has)
}

// text returns a header's value as identity.Header finds it, or "".
func (h headers) text(name string) string {
	v, _, _ := identity.Header(h, name)
	s, _ := v.(string)

	return s
}

// structuredEvent has the members of an event in JSON.
type structuredEvent []member

func parseEvent(body []byte, h headers) (structuredEvent, error) {
	media := identity.MediaType(h)
	if strings.HasPrefix(media, "application/cloudevents") && media != structuredJSON {
		return nil, fmt.Errorf("service.CloudEvents cannot read %.100q: send one event in each message, as %s or in "+
			"binary mode", media, structuredJSON)
	}

	text, err := jsonText(body, h)
	if err != nil {
		return nil, fmt.Errorf("the message has no CloudEvents headers, and %w", err)
	}

	text, _ = identity.Find(text, nil)
	e := structuredEvent(membersOf(text))
	if e.value("specversion") == nil {
		return nil, errors.New("the message is no CloudEvent, since neither its body nor its headers have a specversion: " +
			"correct the producer, or replace the Codec service.CloudEvents")
	}
	for _, name := range [...]string{"type", "data", "data_base64"} {
		named := func(m member) bool { return m.name == name }
		if slices.ContainsFunc(e[slices.IndexFunc(e, named)+1:], named) {
			return nil, fmt.Errorf("the CloudEvent has %q twice: correct the producer", name)
		}
	}

	return e, nil
}

// checkSpelling fails if an event has its data under a name that the specification does not allow.
func (e structuredEvent) checkSpelling() error {
	for _, name := range [...]string{"data", "data_base64"} {
		for _, m := range e {
			if m.name != name && identity.Fold(m.name) == identity.Fold(name) && string(m.value) != "null" {
				return fmt.Errorf("the CloudEvent has %.100q for %q: correct the producer", m.name, name)
			}
		}
	}

	return nil
}

// value returns nil for a member that is absent or null.
func (e structuredEvent) value(name string) []byte {
	i := slices.IndexFunc(e, func(m member) bool { return m.name == name })
	if i < 0 || string(e[i].value) == "null" {
		return nil
	}

	return e[i].value
}

func (e structuredEvent) text(name string) string {
	text, _ := identity.Unquote(e.value(name))
	return text
}

// data returns the bytes of the data, or nil. quoted keeps a string in its JSON form, whatever its content type.
func (e structuredEvent) data(quoted bool) ([]byte, error) {
	data, encoded := e.value("data"), e.value("data_base64")
	switch contentType := e.text("datacontenttype"); {
	case data != nil && encoded != nil:
		return nil, errors.New("the CloudEvent has both data and data_base64: correct the producer")
	case encoded != nil:
		text, ok := identity.Unquote(encoded)
		decoded, err := base64.StdEncoding.DecodeString(text)
		if !ok || err != nil {
			return nil, errors.New("data_base64 of the CloudEvent is not base64: correct the producer")
		}

		return decoded, nil
	case data == nil, data[0] != '"', quoted, contentType == "", isJSON(contentType):
		return data, nil
	}

	text, ok := identity.Unquote(data)
	if !ok {
		return nil, errors.New("the data of the CloudEvent is invalid text: send UTF-8, or data_base64")
	}

	return []byte(text), nil
}
