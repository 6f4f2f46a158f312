package artemis

import (
	"bytes"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/router/internal/amqpraw"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

// encodedType is the content type of a payload that is a whole AMQP message, because no other form would keep it all.
const encodedType = "message/x-amqp-1.0"

// payloadOf returns a MapMessage as a JSON object, and a StreamMessage as a JSON array. An ObjectMessage stays in
// Java's serialized form.
func payloadOf(m *amqpraw.Message) (payload []byte, isText, ok bool) {
	if m.Partial {
		return nil, false, false
	}

	body := m.Value
	if m.Sequence != nil {
		body = append([]any{}, slices.Concat(m.Sequence...)...)
	}

	switch body := body.(type) {
	case nil:
		payload = bytes.Join(m.Data, nil)
		if size, ok := inflatedSize(m); ok {
			payload = payload[:min(size, len(payload))]
		}
		return payload, false, true
	case []byte:
		return body, false, true
	case string:
		return []byte(body), true, true
	}

	payload, err := jmsmeta.JSON(forJSON(body)) // it fails at NaN, and at a key that is no string

	return payload, true, err == nil
}

// inflatedSize returns the true size of a BytesMessage that a Core client has compressed. The broker inflates its body
// for AMQP, but then cuts or pads it to the compressed size.
func inflatedSize(m *amqpraw.Message) (size int, ok bool) {
	const bytesMessage = int8(3)

	compressed, _ := m.ApplicationProperties["_AMQ_LARGE_COMPRESSED"].(bool)
	if !compressed || m.Annotations["x-opt-jms-msg-type"] != bytesMessage {
		return 0, false
	}
	size, err := strconv.Atoi(propertyText(m.ApplicationProperties["_AMQ_LARGE_SIZE"]))

	return size, err == nil && size >= 0
}

// truncated reports whether the broker has sent only a part of the body.
func truncated(m *amqpraw.Message) bool {
	size, ok := inflatedSize(m)
	return ok && len(m.GetData()) < size
}

// forJSON changes a decoded value, so that its JSON is the same as on ActiveMQ.
func forJSON(value any) any {
	switch value := value.(type) {
	case float32, float64:
		return json.Number(propertyText(value))
	case amqp.UUID:
		return value.String()
	case []any:
		list := make([]any, len(value))
		for i, item := range value {
			list[i] = forJSON(item)
		}
		return list
	case map[string]any:
		for name, item := range value {
			value[name] = forJSON(item)
		}
	case map[any]any:
		if len(value) == 0 {
			return struct{}{}
		}
	}

	return value
}

// javaFloat writes a finite number as Java's Double.toString does.
func javaFloat(f float64, bits int) string {
	format := byte('f')
	if size := math.Abs(f); size >= 1e7 || size < 1e-3 && size != 0 {
		format = 'E'
	}

	digits, exponent, _ := strings.Cut(strconv.FormatFloat(f, format, -1, bits), "E")
	if !strings.Contains(digits, ".") && !math.IsNaN(f) && !math.IsInf(f, 0) {
		digits += ".0"
	}
	if power, err := strconv.Atoi(exponent); err == nil {
		digits += "E" + strconv.Itoa(power)
	}

	return digits
}
