package dead

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Encode writes everything but the body. JSON has fewer types than AMQP, and a header that
// comes back with another type can stop a consumer. So each value is written as its tag and
// its bytes; texts, lists and tables have their length before them. Equal messages have equal
// bytes.
func Encode(m *Message) ([]byte, error) {
	p := &m.Properties
	fields := []any{
		m.UUID, m.Exchange, m.RoutingKey, p.ContentType, p.ContentEncoding, p.CorrelationID, p.ReplyTo, p.Expiration, p.MessageID,
		p.Type, p.UserID, p.AppID, p.DeliveryMode, p.Priority, p.Timestamp, m.Headers,
	}
	return appendValue([]byte{encodingVersion}, fields, 0)
}

// Decode reads what encode wrote.
func Decode(b []byte) (*Message, error) {
	b, _, _ = CutSplit(b)
	if len(b) == 0 || b[0] != encodingVersion {
		return nil, errors.New("the stored message is damaged, or of a later version than this program")
	}
	r := &reader{b: b[1:]}
	fields, _ := r.value(0).([]any)
	m := &Message{}
	p := &m.Properties
	into := []any{
		&m.UUID, &m.Exchange, &m.RoutingKey, &p.ContentType, &p.ContentEncoding, &p.CorrelationID, &p.ReplyTo, &p.Expiration, &p.MessageID,
		&p.Type, &p.UserID, &p.AppID, &p.DeliveryMode, &p.Priority, &p.Timestamp, &m.Headers,
	}
	r.failed = r.failed || len(r.b) > 0 || len(fields) != len(into)
	for i := 0; i < len(into) && !r.failed; i++ {
		target, v := reflect.ValueOf(into[i]).Elem(), reflect.ValueOf(fields[i])
		if r.failed = !v.IsValid() || v.Type() != target.Type(); !r.failed {
			target.Set(v)
		}
	}
	if r.failed {
		return nil, errors.New("the stored message is damaged")
	}
	return m, nil
}

const (
	encodingVersion = 1
	// maxDepth of nested lists and tables. AMQP clients read 32.
	maxDepth = 64

	tagNil, TagText, TagBytes, tagTime, tagList, tagTable = 'V', 'S', 'x', 'T', 'A', 'F'
)

// scalars are the types of a fixed size, by their tags in AMQP.
var scalars = map[byte]any{
	't': false, 'b': int8(0), 'B': uint8(0), 's': int16(0), 'u': uint16(0), 'I': int32(0), 'i': uint32(0), 'l': int64(0),
	'f': float32(0), 'd': float64(0), 'D': inbound.Decimal{},
}

// AppendText appends a text with its length before it.
func AppendText[T string | []byte](b []byte, text T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

func appendValue(b []byte, v any, depth int) (_ []byte, err error) {
	if depth > maxDepth {
		return nil, fmt.Errorf("headers are nested deeper than %d", maxDepth)
	}
	switch v := v.(type) {
	case nil:
		return append(b, tagNil), nil
	case string:
		return AppendText(append(b, TagText), v), nil
	case []byte:
		return AppendText(append(b, TagBytes), v), nil
	case time.Time:
		return binary.BigEndian.AppendUint64(append(b, tagTime), uint64(v.Unix())), nil //nolint:gosec // the same bits
	case []any:
		b = binary.AppendUvarint(append(b, tagList), uint64(len(v)))
		for _, element := range v {
			if b, err = appendValue(b, element, depth+1); err != nil {
				return nil, err
			}
		}
		return b, nil
	case map[string]any:
		b = binary.AppendUvarint(append(b, tagTable), uint64(len(v)))
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if b, err = appendValue(AppendText(b, name), v[name], depth+1); err != nil {
				return nil, err
			}
		}
		return b, nil
	}
	for tag, zero := range scalars {
		if reflect.TypeOf(v) == reflect.TypeOf(zero) {
			return binary.Append(append(b, tag), binary.BigEndian, v)
		}
	}
	return nil, fmt.Errorf("a header has the type %T, which AMQP does not have", v)
}

// reader reads values. After an error it returns only zero values.
type reader struct {
	b      []byte
	failed bool

	format1 bool // see DecodeFormat1
}

// take returns the next n bytes.
func (r *reader) take(n uint64) []byte {
	if r.failed = r.failed || n > uint64(len(r.b)); r.failed {
		return nil
	}
	out := r.b[:n:n]
	r.b = r.b[n:]
	return out
}

// length reads the number of bytes or elements that follow. Each takes at least one byte.
func (r *reader) length() uint64 {
	n, used := binary.Uvarint(r.b)
	if r.failed = r.failed || used <= 0; r.failed {
		return 0
	}
	r.b = r.b[used:]
	if r.failed = n > uint64(len(r.b)); r.failed {
		return 0
	}
	return n
}

func (r *reader) value(depth int) any {
	tag := r.take(1)
	if r.failed = r.failed || depth > maxDepth; r.failed {
		return nil
	}
	if v, ok := format1Constants[tag[0]]; ok && r.format1 {
		return v
	}
	switch tag[0] {
	case tagNil:
		return nil
	case TagText:
		return string(r.take(r.length()))
	case TagBytes:
		return slices.Clone(r.take(r.length()))
	case tagTime:
		var seconds int64
		r.scalar(&seconds)
		if r.format1 {
			r.take(4) // nanoseconds, which AMQP does not have
		}
		return time.Unix(seconds, 0).UTC()
	case tagList:
		list := make([]any, r.length())
		for i := range list {
			list[i] = r.value(depth + 1)
		}
		return list
	case tagTable:
		n := r.length()
		table := make(map[string]any, n)
		for range n {
			name := string(r.take(r.length()))
			table[name] = r.value(depth + 1)
		}
		return table
	}
	zero, known := scalars[tag[0]]
	if r.failed = !known; r.failed {
		return nil
	}
	v := reflect.New(reflect.TypeOf(zero))
	r.scalar(v.Interface())
	return v.Elem().Interface()
}

func (r *reader) scalar(into any) {
	n, err := binary.Decode(r.b, binary.BigEndian, into)
	if r.failed = r.failed || err != nil; !r.failed {
		r.b = r.b[n:]
	}
}

// Readable returns a stored message, without headers if they are damaged.
func Readable(envelope, body []byte) *Message {
	m, err := Decode(envelope)
	if err != nil {
		m = &Message{}
	}
	m.Body = body

	return m
}

// The marks of a letter whose body is in parts, see package store.
const (
	SplitVersion = encodingVersion + 1
	SplitPrint   = "in parts:"
	// splitPrefixBytes is the length of SplitVersion and the digest.
	splitPrefixBytes = 1 + len(sqldb.Digest{})
)

// CutSplit returns a stored envelope without its prefix, and the digest from that prefix if the body is in parts.
func CutSplit(stored []byte) (envelope []byte, digest sqldb.Digest, inParts bool) {
	if len(stored) < splitPrefixBytes || stored[0] != SplitVersion {
		return stored, digest, false
	}

	return stored[splitPrefixBytes:], sqldb.Digest(stored[1:splitPrefixBytes]), true
}
