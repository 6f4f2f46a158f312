package dead

// EasyNetQ does not move a failed message. It publishes a JSON document with the queue, the exception, and the message's
// body and properties. The letter is the message inside, because that is what operators search and edit, and what its
// consumer must get again.

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// These headers keep the fields of the wrapper in the letter.
const (
	easyNetQPrefix     = "EasyNetQ.Error."
	easyNetQQueue      = easyNetQPrefix + "Queue"
	easyNetQExchange   = easyNetQPrefix + "Exchange"
	easyNetQRoutingKey = easyNetQPrefix + "RoutingKey"
	easyNetQException  = easyNetQPrefix + "Exception"
	easyNetQDateTime   = easyNetQPrefix + "DateTime"
)

// easyNetQError is the wrapper.
type easyNetQError struct {
	Queue      string  `json:"Queue"`
	Exchange   string  `json:"Exchange"`
	RoutingKey string  `json:"RoutingKey"`
	Exception  string  `json:"Exception"`
	DateTime   string  `json:"DateTime"`
	Message    *string `json:"Message"`
	Properties *struct {
		inbound.Properties

		Timestamp  int64                      `json:"Timestamp"`
		Expiration any                        `json:"Expiration"` // not used, because no redrive expires
		Headers    map[string]json.RawMessage `json:"Headers"`
	} `json:"BasicProperties"`
}

// unwrapEasyNetQ returns the message inside an error message of EasyNetQ, and any other message as it is. That includes
// a wrapper on which a reader of the error queue has failed. An error says why the result is not fit to be sent.
func (m *Message) unwrapEasyNetQ(source string) (*Message, error) {
	isWrapper := strings.HasPrefix(m.Properties.Type, "EasyNetQ.SystemMessages.Error")
	if !isWrapper || m.hasFailedWithSekali() || m.decisiveDeath(source).isFailure() {
		return m, nil
	}

	var wrapper easyNetQError
	//nolint:musttag // the properties have the same names in EasyNetQ
	if err := json.Unmarshal(bytes.TrimPrefix(m.Body, []byte("\ufeff")), &wrapper); err != nil {
		return m, fmt.Errorf("EasyNetQ's error message cannot be read: %w", err)
	}
	if wrapper.Message == nil || wrapper.Properties == nil {
		return m, errors.New("EasyNetQ's error message lacks Message or BasicProperties")
	}
	headers, err := easyNetQTable(wrapper.Properties.Headers)
	if err != nil {
		return m, fmt.Errorf("EasyNetQ's error message cannot be read: %w", err)
	}

	delete(headers, wire.HeaderDeath) // it is older than this failure
	headers[easyNetQQueue] = wrapper.Queue
	headers[easyNetQExchange] = wrapper.Exchange
	headers[easyNetQRoutingKey] = wrapper.RoutingKey
	headers[easyNetQException] = wrapper.Exception
	headers[easyNetQDateTime] = wrapper.DateTime

	inner := &Message{Exchange: m.Exchange, RoutingKey: m.RoutingKey, Properties: wrapper.Properties.Properties, Headers: headers}
	inner.UUID = inner.Properties.MessageID
	if seconds := wrapper.Properties.Timestamp; seconds != 0 {
		inner.Properties.Timestamp = time.Unix(seconds, 0).UTC()
	}
	inner.Body, err = easyNetQBody(*wrapper.Message)

	return inner, err
}

// easyNetQBody returns the failed body. EasyNetQ writes it as text, which damages other bytes than UTF-8, or as Base64 if
// the application has chosen that. The wrapper does not say which.
func easyNetQBody(text string) ([]byte, error) {
	body := []byte(text)
	decoded, err := base64.StdEncoding.Strict().DecodeString(text)
	mayBeBase64 := err == nil && len(decoded) > 0

	switch {
	case strings.ContainsRune(text, utf8.RuneError):
		return body, errors.New("EasyNetQ may have damaged a binary body")
	case !mayBeBase64, json.Valid(body):
		return body, nil
	case json.Valid(decoded):
		return decoded, nil
	}

	return body, errors.New("EasyNetQ may have encoded the body as Base64")
}

func easyNetQTable(fields map[string]json.RawMessage) (_ map[string]any, err error) {
	table := make(map[string]any)
	for name, field := range fields {
		if name == "$type" {
			continue
		}
		if table[name], err = easyNetQValue(field); err != nil {
			return nil, fmt.Errorf("header %q: %w", name, err)
		}
	}

	return table, nil
}

// The numbers of those header types of EasyNetQ that need a conversion.
const (
	easyNetQDecimal   = 11
	easyNetQTimestamp = 12
	easyNetQBytes     = 14 // the .NET client reads each text as bytes
)

// easyNetQScalars are the header types that package json reads directly, by their numbers.
var easyNetQScalars = map[int]any{
	2: false, 3: uint8(0), 4: int8(0), 5: int16(0), 6: int32(0), 7: uint32(0), 8: int64(0), 9: float32(0), 10: float64(0),
	13: "", 17: []byte{},
}

// easyNetQValue reads a header. EasyNetQ's own converter writes {"Type": 6, "Value": 1}. Newtonsoft.Json writes plain
// JSON, except that it wraps bytes and lists, as in {"$type": "System.Byte[], mscorlib", "$value": "YQ=="}.
func easyNetQValue(raw json.RawMessage) (_ any, err error) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(raw, &fields) == nil && fields != nil {
		kind, _ := strconv.Atoi(string(fields["Type"]))
		isTyped := kind > 0 && len(fields) == 2 && fields["Value"] != nil
		switch {
		case isTyped:
			return easyNetQTyped(kind, fields["Value"])
		case fields["$value"] != nil:
			return easyNetQTyped(easyNetQBytes, fields["$value"])
		case fields["$values"] != nil:
			return easyNetQValue(fields["$values"])
		}
		return easyNetQTable(fields)
	}

	var elements []json.RawMessage
	if json.Unmarshal(raw, &elements) == nil && elements != nil {
		list := make([]any, len(elements))
		for i, element := range elements {
			if list[i], err = easyNetQValue(element); err != nil {
				return nil, err
			}
		}
		return list, nil
	}

	if n, err := strconv.ParseInt(string(raw), 10, 64); err == nil {
		return n, nil
	}
	var plain any
	err = json.Unmarshal(raw, &plain)

	return plain, err
}

func easyNetQTyped(kind int, raw json.RawMessage) (any, error) {
	if zero, ok := easyNetQScalars[kind]; ok {
		value := reflect.New(reflect.TypeOf(zero))
		err := json.Unmarshal(raw, value.Interface())
		return value.Elem().Interface(), err
	}

	switch kind {
	case easyNetQBytes:
		var text []byte
		err := json.Unmarshal(raw, &text)
		return string(text), err
	case easyNetQTimestamp:
		seconds, err := strconv.ParseInt(string(raw), 10, 64)
		return time.Unix(seconds, 0).UTC(), err
	case easyNetQDecimal:
		whole, fraction, _ := strings.Cut(string(raw), ".")
		digits, err := strconv.ParseInt(whole+fraction, 10, 32)
		return inbound.Decimal{Scale: uint8(len(fraction)), Value: int32(digits)}, err //nolint:gosec // .NET has at most 28 places
	}

	return easyNetQValue(raw) // null, a list or a table
}
