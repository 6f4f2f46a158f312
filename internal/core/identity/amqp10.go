package identity

import (
	"encoding/binary"
	"errors"
)

// AMQP10Type is no type of a producer. RabbitMQ gives it to a body of AMQP 1.0 that is no data section, and hands that
// to clients of AMQP 0-9-1 in its encoded form.
const AMQP10Type = "amqp-1.0"

// The encoding is in parts 1.6 and 3.2 of the AMQP 1.0 specification.
const (
	dataSection   = 0x75
	valueSection  = 0x77
	footerSection = 0x78
)

var sectionNames = map[string]byte{
	"amqp:data:binary": dataSection, "amqp:amqp-value:*": valueSection, "amqp:footer:map": footerSection,
}

var errAMQPValue = errors.New("the body is an AMQP 1.0 section that holds neither text nor bytes: " +
	"send a string or binary, in JMS a TextMessage or BytesMessage")

// AMQPValue returns the text or bytes in a body that is encoded as AMQP 1.0 sections. kind is the type property.
// ok is false for any other body, and with an error for sections that hold something else, such as a map.
func AMQPValue(kind string, body []byte) (value []byte, ok bool, err error) {
	if !has(body, "\x00") || kind != AMQP10Type {
		return nil, false, nil
	}

	for len(body) > 0 {
		var part []byte
		code, rest := section(body)
		switch {
		case code == footerSection && ok:
			return value, true, nil
		case code == valueSection && !ok && has(rest, "\x40"): // null
			body, ok = rest[1:], true
		case code == valueSection && !ok, code == dataSection:
			part, body, ok = variable(rest)
		default:
			ok = false
		}
		if !ok {
			return nil, false, errAMQPValue
		}
		value = append(value, part...)
	}
	return value, true, nil
}

// section reads a descriptor. The code is 0 if there is none.
func section(b []byte) (code byte, rest []byte) {
	const long = "\x00\x80\x00\x00\x00\x00\x00\x00\x00"
	switch {
	case has(b, "\x00\x53") && len(b) > 2:
		return b[2], b[3:]
	case has(b, long) && len(b) > len(long):
		return b[len(long)], b[len(long)+1:]
	case has(b, "\x00"):
		name, rest, _ := variable(b[1:])
		return sectionNames[string(name)], rest
	}
	return 0, nil
}

// variable reads a binary, string or symbol.
func variable(b []byte) (value, rest []byte, ok bool) {
	var size uint64
	switch {
	case len(b) >= 2 && (b[0] == 0xa0 || b[0] == 0xa1 || b[0] == 0xa3):
		size, b = uint64(b[1]), b[2:]
	case len(b) >= 5 && (b[0] == 0xb0 || b[0] == 0xb1 || b[0] == 0xb3):
		size, b = uint64(binary.BigEndian.Uint32(b[1:])), b[5:]
	default:
		return nil, nil, false
	}

	if size > uint64(len(b)) {
		return nil, nil, false
	}
	return b[:size], b[size:], true
}
