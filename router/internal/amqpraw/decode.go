package amqpraw

import (
	"bytes"
	"encoding/binary"
	"unicode/utf8"

	"github.com/Azure/go-amqp"
)

// Format codes of AMQP 1.0.
const (
	codeDescribed = 0x00
	codeChar      = 0x73
	codeString8   = 0xA1
	codeList8     = 0xC0
	codeMap8      = 0xC1
	codeList32    = 0xD0
	codeMap32     = 0xD1
)

// maxDepth limits the nesting in which a char is looked for.
const maxDepth = 32

// Message is a message from a Conn.
type Message struct {
	amqp.Message

	// Encoded is the message as it came from the broker.
	Encoded []byte
	// Partial reports that a section could not be decoded, and is missing.
	Partial bool
}

// Decode reads a message that was received through a Conn. A char becomes a string. Header and Properties are not nil.
func Decode(received *amqp.Message) *Message {
	m := &Message{Encoded: received.GetData()}
	if len(received.Data) > 1 {
		m.Encoded = bytes.Join(received.Data, nil)
	}

	if !m.add(m.Encoded) {
		for rest := m.Encoded; len(rest) > 0; {
			section, after, ok := cut(rest)
			if rest = after; !ok || !m.add(appendWithoutChars(nil, section, maxDepth)) {
				m.Partial = true
			}
		}
	}

	if m.Header == nil {
		m.Header = &amqp.MessageHeader{Priority: 4}
	}
	if m.Properties == nil {
		m.Properties = &amqp.MessageProperties{}
	}

	return m
}

// add decodes sections, all or none.
func (m *Message) add(sections []byte) (ok bool) {
	before := m.Message
	defer func() {
		if recover() != nil || !ok { // the library panics at some map keys
			m.Message = before
		}
	}()

	return m.UnmarshalBinary(sections) == nil
}

// cut splits off the first encoded value. The upper half of a format code says how long the value is.
func cut(b []byte) (value, rest []byte, ok bool) {
	rest = b
	for missing := 1; missing > 0; missing-- {
		if len(rest) == 0 {
			return nil, nil, false
		}

		size := int64(1)
		switch kind := rest[0] >> 4; {
		case rest[0] == codeDescribed:
			missing += 2
		case 0x4 <= kind && kind <= 0x9:
			size += [...]int64{0, 1, 2, 4, 8, 16}[kind-0x4]
		case kind >= 0xA && kind%2 == 0 && len(rest) > 1:
			size += 1 + int64(rest[1])
		case kind >= 0xA && len(rest) > 4:
			size += 4 + int64(binary.BigEndian.Uint32(rest[1:]))
		default:
			return nil, nil, false
		}
		if size > int64(len(rest)) {
			return nil, nil, false
		}
		rest = rest[size:]
	}

	return b[:len(b)-len(rest)], rest, true
}

// appendWithoutChars appends encoded values, with a string in the place of each char.
func appendWithoutChars(out, values []byte, depth int) []byte {
	for {
		value, rest, ok := cut(values)
		if !ok || depth == 0 {
			return append(out, values...)
		}
		values = rest

		switch code := value[0]; {
		case code == codeDescribed:
			out = appendWithoutChars(append(out, code), value[1:], depth-1)
		case code == codeChar:
			out = appendChar(out, value)
		case (code == codeList8 || code == codeMap8) && len(value) > 2:
			content := appendWithoutChars([]byte{0, 0, 0, value[2]}, value[3:], depth-1)
			out = append(appendSize(append(out, code-codeList8+codeList32), len(content)), content...)
		case (code == codeList32 || code == codeMap32) && len(value) > 8:
			content := appendWithoutChars(bytes.Clone(value[5:9]), value[9:], depth-1)
			out = append(appendSize(append(out, code), len(content)), content...)
		default:
			out = append(out, value...)
		}
	}
}

//nolint:gosec // ValidRune checks the range
func appendChar(out, char []byte) []byte {
	r := rune(binary.BigEndian.Uint32(char[1:]))
	if !utf8.ValidRune(r) { // no string can hold half of a surrogate pair
		return append(out, char...)
	}

	return utf8.AppendRune(append(out, codeString8, byte(utf8.RuneLen(r))), r)
}
