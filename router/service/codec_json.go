package service

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// JSONAt returns the codec for a value inside a JSON envelope, such as "/message" for MassTransit, see docs/guides/codecs.md.
// The pointer (RFC 6901) may lead through strings that hold JSON, as text or base64, and finds a name in any letter case.
// A message without a value there is a dead letter. The pointer "" is the whole body, without the default codec's search
// for an envelope. Misspelt and missing fields are refused as by the default [Codec].
//
// Publishing writes the value at the pointer, and the topic's Type at a TypeFrom such as "json:/pattern". If a consumer
// needs more of its envelope, publish a type that has those fields. JSONAt panics if the pointer is malformed.
//
// A producer's envelope can ask for more than running a handler. This is what happens then:
//
//   - Celery: a task with countdown or eta waits as a retry, which uses one attempt. If expires is in the past, the task
//     becomes a dead letter, which a redrive runs. Arguments outside of the pointer, and a chain, chord or link, make a
//     dead letter. A link_error causes one warning. Your timeout applies in place of a task's time limit, and no result
//     is stored for a caller that waits.
//   - MassTransit: a requestId with a responseAddress causes one warning, and no response is sent. No Fault is sent to a
//     faultAddress: a failure becomes a dead letter.
//   - Spring, NestJS and NServiceBus: if the message has a reply address, the handler must reply, in the requester's format.
//   - Spring, MassTransit and NServiceBus: the broker applies a delay or a time to live. Retries never expire.
//   - MassTransit and NServiceBus: of a claim check (MessageData, DataBus), the handler gets only the reference.
//   - Spring: a batch of BatchingRabbitTemplate becomes a dead letter.
//   - Debezium: with the pointer "/after", a delete or a truncate becomes a dead letter. With any pointer, so does a change
//     that would give the handler the placeholder for an unchanged large column.
//   - CloudEvents: an event with dataref in place of data becomes a dead letter. Other extensions, such as expirytime or
//     sequence, are ignored, as the specification allows.
//
// With the pointer "", the handler gets the whole envelope and decides for itself. Only Celery's headers eta and expires,
// and the check for Debezium's placeholder, still apply.
func JSONAt[T any](pointer string) Codec[T] {
	path, err := identity.ParsePointer(pointer)
	if err != nil {
		panic(fmt.Sprintf(`service.JSONAt: pointer %q %v: write for example "/data"`, pointer, err))
	}

	return jsonCodec[T]{declared: true, pointer: pointer, path: &path}
}

// jsonCodec reads the same encodings and compressions as key rules do. Its zero value is the default codec.
type jsonCodec[T any] struct {
	declared bool // by JSONAt
	pointer  string
	path     *[]string // behind a pointer, so that codecs can be compared
}

func (jsonCodec[T]) ContentType() string          { return "application/json" }
func (c jsonCodec[T]) Encode(v T) ([]byte, error) { return c.write(v, event{}) }

func (c jsonCodec[T]) Decode(body []byte) (T, error) {
	v, _, err := c.read(body, nil)
	return v, err
}

// read tries JSON first, whatever the content type says: many producers label JSON as text/plain.
func (c jsonCodec[T]) read(body []byte, h headers) (v T, warning string, err error) {
	v, warning, err = c.readJSON(body, h)
	if err == nil || c.pointer != "" {
		return v, warning, err
	}

	switch {
	case isSignal[T]() && len(bytes.TrimSpace(body)) == 0:
		return c.readJSON([]byte("{}"), nil)
	case isString[T]() && isPlainText(h):
		quoted, err := quoteText(body, h)
		if err != nil {
			return v, "", err
		}
		return c.readJSON(quoted, nil)
	}

	return v, "", err
}

func (c jsonCodec[T]) readJSON(body []byte, h headers) (v T, warning string, err error) {
	text := body
	if c.declared || !identity.ValidText(body) || !decodesAsItIs(body, &v) {
		if text, err = c.find(body, h); err != nil {
			return v, "", err
		}

		if v, text, err = unmarshal[T](text); err != nil && c.declared {
			if inner := embedded(text); inner != nil {
				v, text, err = unmarshal[T](inner)
			}
		}
	}

	text = bytes.TrimSpace(text)
	switch {
	case string(text) == "null" && isSignal[T]():
		return jsonCodec[T]{}.readJSON([]byte("{}"), nil)
	case string(text) == "null" && c.pointer != "": // Unmarshal reports success, and leaves the zero value
		return v, "", fmt.Errorf("the value at %q is null: if the producer sends such messages, as Debezium does for a "+
			"delete, give service.JSONAt the pointer to the envelope, and the type its fields", c.pointer)
	case string(text) == "null":
		return v, "", errors.New("the body is null: " + noTombstones)
	}

	if c.pointer != "" && err == nil && string(text) == "{}" {
		if err := c.elsewhere(body, h); err != nil {
			return v, "", err
		}
	}

	value := reflect.ValueOf(&v).Elem()
	var d doubt
	if isWholeBody := c.declared && c.pointer == ""; !isWholeBody {
		d = inspect(text, value, c.pointer, err != nil)
	}
	switch {
	case d.refuse && err == nil:
		return v, "", errors.New(d.text)
	case d.refuse && !errors.Is(err, errLost):
		return v, "", fmt.Errorf("%s (%w)", d.text, err)
	case err != nil:
		return v, "", err
	}

	warning, err = checkSpelling(text, &v, c.pointer)
	if err != nil {
		return v, "", err
	}
	if err := checkAnyField(text, value); err != nil {
		if d.text != "" {
			return v, "", fmt.Errorf("%s (%w)", d.text, errNoField)
		}
		return v, "", err
	}

	return v, cmp.Or(d.text, warning), nil
}

// elsewhere fails if the body has the value in another place than the empty object at the pointer. Callers of a Celery
// task, for instance, choose between args and kwargs.
func (c jsonCodec[T]) elsewhere(body []byte, h headers) error {
	text, err := jsonText(body, h)
	if err != nil {
		return err
	}

	text, v := bytes.TrimSpace(text), reflect.New(reflect.TypeFor[T]()).Elem()
	if p := newSurvey(shapeOf(v.Type()), v, text, "", true).search(text); p.named && p.gained > 0 {
		return fmt.Errorf("the object at %q has no field, but the one at %.200q has: correct the producer, or the pointer "+
			"of service.JSONAt", c.pointer, p.pointer)
	}

	return nil
}

// find returns the JSON text at the pointer.
func (c jsonCodec[T]) find(body []byte, h headers) ([]byte, error) {
	text, err := jsonText(body, h)
	if err != nil || !c.declared {
		return text, err
	}

	text = bytes.TrimSpace(text)
	for i := range *c.path {
		if inner := embedded(text); inner != nil {
			text = inner
		}

		var why string
		if text, _, why = identity.FindSpelled(text, (*c.path)[i:i+1], identity.AnyCase); why != "" {
			return nil, fmt.Errorf("there is no value at %q (%s): correct the producer, or the pointer of service.JSONAt",
				c.pointer, why)
		}
	}

	return text, nil
}

// embedded returns the object or array that a JSON string holds, as text or base64, or nil.
func embedded(value []byte) []byte {
	if value[0] != '"' {
		return nil
	}
	if start := bytes.TrimLeft(value[1:], " "); !bytes.ContainsAny(start[:1], `{[\eW`) { // e and W: base64 of { and [
		return nil
	}

	s, valid := identity.Unquote(value)
	if !valid && json.Unmarshal(value, &s) == nil {
		s = strings.ReplaceAll(s, "\ufffd", "\xff") // it stays invalid
	}
	text, err := base64.StdEncoding.DecodeString(s)
	if err != nil {
		text = []byte(s)
	}
	if text = bytes.TrimSpace(text); len(text) == 0 || text[0] != '{' && text[0] != '[' {
		return nil
	}

	if text, err = identity.JSON(text); err != nil {
		return nil
	}

	return text
}

func (c jsonCodec[T]) write(v T, e event) ([]byte, error) {
	body, err := json.Marshal(v)
	if err != nil || c.pointer == "" {
		return body, err
	}

	var envelope any
	if pointer, ok := strings.CutPrefix(e.typeFrom, "json:"); ok && e.kind != "" && !strings.ContainsAny(pointer, `,"`) {
		path, _ := identity.ParsePointer(pointer)
		envelope = put(envelope, path, e.kind)
	}

	return json.Marshal(put(envelope, *c.path, json.RawMessage(body)))
}

// put returns parent with a value at path. It makes an array for a step of one digit, and otherwise an object.
func put(parent any, path []string, value any) any {
	if len(path) == 0 {
		return value
	}

	if n, err := strconv.Atoi(path[0]); err == nil && len(path[0]) == 1 {
		array, _ := parent.([]any)
		array = append(array, make([]any, max(0, n+1-len(array)))...)
		array[n] = put(array[n], path[1:], value)

		return array
	}

	object, ok := parent.(map[string]any)
	if !ok {
		object = make(map[string]any)
	}
	object[path[0]] = put(object[path[0]], path[1:], value)

	return object
}
