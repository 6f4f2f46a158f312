package mill

import (
	"context"
	"fmt"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/pump"
)

// withLane returns the message with the headers of its lane. A producer cannot choose them. laneOf may be nil.
func (b *Broker) withLane(received *message.Message, laneOf func(*message.Message) string) *message.Message {
	if laneOf == nil && received.Metadata[wire.HeaderLane]+received.Metadata[wire.HeaderLaneValues] == "" {
		return received
	}

	msg := received.Copy()
	recorder := &laneRecorder{Context: received.Context(), read: url.Values{}}
	var lane string
	if laneOf != nil {
		msg.SetContext(recorder)
		lane = wire.Bounded(pump.LaneOf(msg, laneOf, b.host.logger))
	}
	msg.SetContext(received.Context())

	setOrDelete(msg.Metadata, wire.HeaderLane, lane)
	setOrDelete(msg.Metadata, wire.HeaderLaneValues, recorder.read.Encode())

	return msg
}

func setOrDelete(metadata message.Metadata, name, value string) {
	if value == "" {
		delete(metadata, name)
	} else {
		metadata.Set(name, value)
	}
}

// laneValues are the context values that Config.Lane has read, such as Kafka's record key. A message keeps them in
// wire.HeaderLaneValues, so its handler finds them in retries and redrives, too.
//
// The form is stored: a URL query whose names are "TYPE(VALUE)" of a key, and whose values are "TYPE:TEXT".
type laneValues url.Values

// parseLaneValues skips what it cannot read.
func parseLaneValues(header string) laneValues {
	if header == "" {
		return nil
	}
	values, _ := url.ParseQuery(header)

	return laneValues(values)
}

// Value implements valuer.
func (l laneValues) Value(key any) any {
	if len(l) == 0 {
		return nil
	}
	name := nameOfKey(key)
	if name == "" {
		return nil
	}

	return decodeValue(url.Values(l).Get(name))
}

// laneRecorder is the context that Config.Lane gets.
type laneRecorder struct {
	context.Context

	read url.Values
}

// Value implements context.Context.
func (r *laneRecorder) Value(key any) any {
	v := r.Context.Value(key)
	name := nameOfKey(key)
	text := encodeValue(v)
	if name != "" && text != "" {
		r.read.Set(name, text)
	}

	return v
}

// nameOfKey returns "" for a key that another process could not recognise, such as a pointer.
func nameOfKey(key any) string {
	switch k := reflect.ValueOf(key); {
	case k.CanInt(), k.CanUint():
		return fmt.Sprintf("%T(%[1]d)", key)
	case k.Kind() == reflect.String:
		return fmt.Sprintf("%T(%s)", key, k.String())
	case k.Kind() == reflect.Struct && k.NumField() == 0:
		return fmt.Sprintf("%T()", key)
	default:
		return ""
	}
}

// encodeValue returns "" for a type that decodeValue cannot make.
func encodeValue(value any) string {
	switch v := value.(type) {
	case string, bool, int, int32, int64, uint64:
		return fmt.Sprintf("%T:%[1]v", v)
	case time.Time:
		return "time:" + v.Format(time.RFC3339Nano)
	case []byte:
		if v == nil { // a record without a key
			return "nobytes:"
		}
		return "bytes:" + string(v)
	default:
		return ""
	}
}

// decodeValue returns nil for a text that encodeValue has not written.
func decodeValue(encoded string) any {
	switch kind, text, _ := strings.Cut(encoded, ":"); kind {
	case "string":
		return text
	case "bytes":
		return []byte(text)
	case "nobytes":
		return []byte(nil)
	case "bool":
		return nilOnError(strconv.ParseBool(text))
	case "int":
		return nilOnError(strconv.Atoi(text))
	case "int32":
		n, err := strconv.ParseInt(text, 10, 32)
		return nilOnError(int32(n), err)
	case "int64":
		return nilOnError(strconv.ParseInt(text, 10, 64))
	case "uint64":
		return nilOnError(strconv.ParseUint(text, 10, 64))
	case "time":
		return nilOnError(time.Parse(time.RFC3339Nano, text))
	default:
		return nil
	}
}

func nilOnError(value any, err error) any {
	if err != nil {
		return nil
	}

	return value
}
