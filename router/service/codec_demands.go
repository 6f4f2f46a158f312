package service

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// unavailableValue is Debezium's placeholder for a large column that an update did not change.
const unavailableValue = "__debezium_unavailable_value"

// demandingPayloads are the first steps of pointers into the envelopes that checkDemands knows by their bodies.
var demandingPayloads = []string{"args", "kwargs", "message", "after", "payload"}

// checkDemands looks at what a well-known envelope asks for besides the handling of its value. After an error, the
// handler must not run, or not yet. After a warning, it may still be right.
func (c jsonCodec[T]) checkDemands(msg *message.Message, v T) (warning string, err error) {
	var path []string
	if c.declared {
		path = *c.path
	}

	h := headers(msg.Metadata)
	mayDemand := hasCeleryHeaders(h) || len(path) > 0 && slices.Contains(demandingPayloads, strings.ToLower(path[0]))
	if !mayDemand && !bytes.Contains(msg.Payload, []byte(unavailableValue)) {
		return "", nil
	}

	text, err := jsonText(rabbit.Body(msg), h)
	if err != nil {
		return "", err
	}

	if task, ok := parseCeleryTask(text, h); ok {
		return task.check(path)
	}

	switch {
	case isSet(text, "responseAddress") && isSet(text, "requestId") && isSet(text, "messageType"):
		return `a MassTransit request waits for a response: read its responseAddress with the pointer "", ` +
			"or let the producer use Send or Publish", nil
	case isChangeEvent(text) && hasPlaceholder(v):
		return "", unfit(errors.New("Debezium sent " + unavailableValue + " for an unchanged column: set REPLICA IDENTITY " +
			"FULL on the table; or choose another unavailable.value.placeholder, and keep the old value in the handler"))
	}

	return "", nil
}

// isChangeEvent reports whether a body is Debezium's envelope, with or without its schema.
func isChangeEvent(text []byte) bool {
	if isSet(text, "schema") {
		text = valueAt(text, "payload")
	}

	return isSet(text, "op") && isSet(text, "after")
}

// hasPlaceholder reports whether Debezium's placeholder has reached a value. A type need not have the large column.
func hasPlaceholder(v any) bool {
	text, err := json.Marshal(v)
	return err == nil && bytes.Contains(text, []byte(unavailableValue))
}

// valueAt returns the value at a path in valid JSON, or nil. text may be nil.
func valueAt(text []byte, path ...string) []byte {
	if text == nil {
		return nil
	}

	value, _ := identity.Find(text, path)
	return value
}

// isSet reports whether a path leads to a value that is neither null nor an empty array or object.
func isSet(text []byte, path ...string) bool {
	value := valueAt(text, path...)
	if value == nil || string(value) == "null" {
		return false
	}

	return value[0] != '[' && value[0] != '{' || len(bytes.TrimSpace(value[1:len(value)-1])) > 0
}
