package rabbit

import (
	"fmt"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// maxDepth is how deep arrays and tables may be nested, so that the client can read them.
const maxDepth = 32

// toWire returns headers as the client writes them, and their size on the wire. If a value
// cannot be sent without loss, the error names its header.
func toWire(headers map[string]any) (amqp.Table, int, error) {
	if len(headers) == 0 {
		return nil, 0, nil
	}
	return wireTable(headers, 0)
}

func wireTable(m map[string]any, depth int) (amqp.Table, int, error) {
	if depth > maxDepth {
		return nil, 0, fmt.Errorf("nested deeper than %d: %w", maxDepth, ErrBadHeader)
	}
	t, size := make(amqp.Table, len(m)), 4
	for name, v := range m {
		if len(name) > maxShort {
			return nil, 0, fmt.Errorf("header name %.40q... has %d bytes, at most %d are allowed: %w", name, len(name), maxShort, ErrTooLarge)
		}
		converted, n, err := wireValue(v, depth)
		if err != nil {
			return nil, 0, fmt.Errorf("header %q: %w", name, err)
		}
		t[name] = converted
		size += 1 + len(name) + 1 + n
	}
	return t, size, nil
}

func wireValue(value any, depth int) (any, int, error) {
	switch v := value.(type) {
	case nil:
		return v, 0, nil
	case bool, int8, uint8:
		return v, 1, nil
	case int16, uint16:
		return v, 2, nil
	case int32, uint32, float32:
		return v, 4, nil
	case int64, float64, time.Time:
		return v, 8, nil
	case int:
		return int64(v), 8, nil // the client would cut it to 32 bits
	case string:
		return value, 4 + len(v), nil
	case []byte:
		return value, 4 + len(v), nil
	case amqp.Decimal:
		return v, 5, nil
	case inbound.Decimal:
		return amqp.Decimal{Scale: v.Scale, Value: v.Value}, 5, nil
	case amqp.Table:
		return wireNested(v, depth)
	case map[string]any:
		return wireNested(v, depth)
	case []any:
		if depth >= maxDepth {
			return nil, 0, fmt.Errorf("nested deeper than %d: %w", maxDepth, ErrBadHeader)
		}
		out, size := make([]any, len(v)), 4
		for i := range v {
			converted, n, err := wireValue(v[i], depth+1)
			if err != nil {
				return nil, 0, fmt.Errorf("element %d: %w", i, err)
			}
			out[i], size = converted, size+1+n
		}
		return out, size, nil
	}
	return nil, 0, fmt.Errorf("type %T: use string, bool, a sized integer up to int64, float32, float64, time.Time, []byte, []any or a table: %w", value, ErrBadHeader)
}

func wireNested(m map[string]any, depth int) (any, int, error) {
	t, n, err := wireTable(m, depth+1)
	return t, n, err
}
