package amqpdial

// The few frames of AMQP 1.0 that a Visitor needs. A library for that protocol would be linked into every program that
// uses RabbitMQ. Encoded values are strings here.

import (
	"encoding/binary"
	"fmt"
	"io"
	"strings"
)

// The protocol headers before and after the login.
const (
	saslHeader = "AMQP\x03\x01\x00\x00"
	amqpHeader = "AMQP\x00\x01\x00\x00"
)

// A descriptor begins a frame's body or a composite value, and names its type.
const (
	openConnection  = "\x00\x53\x10"
	beginSession    = "\x00\x53\x11"
	attachLink      = "\x00\x53\x12"
	detachLink      = "\x00\x53\x16"
	endSession      = "\x00\x53\x17"
	closeConnection = "\x00\x53\x18"
	failure         = "\x00\x53\x1d"
	source          = "\x00\x53\x28"
	target          = "\x00\x53\x29"
	saslInit        = "\x00\x53\x41"
	saslOutcome     = "\x00\x53\x44"
)

// Values that are one byte.
const (
	null = "\x40"
	yes  = "\x41"
	zero = "\x43" // as a uint
)

const (
	frameHeaderSize = 8
	maxFrameSize    = 1 << 20
)

func size(n int) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(n))) //nolint:gosec // names and passwords are far shorter
}

func bytesOf(s string) string { return "\xb0" + size(len(s)) + s }
func text(s string) string    { return "\xb1" + size(len(s)) + s }
func symbol(s string) string  { return "\xb3" + size(len(s)) + s }

// described returns a composite value: its descriptor, and the list of its fields.
func described(descriptor string, fields ...string) string {
	list := size(len(fields)) + strings.Join(fields, "")
	return descriptor + "\xd0" + size(len(list)) + list
}

// frame returns a frame for channel 0.
func frame(descriptor string, fields ...string) string {
	offsetTypeAndChannel := "\x02\x00\x00\x00"
	if descriptor == saslInit {
		offsetTypeAndChannel = "\x02\x01\x00\x00"
	}
	body := described(descriptor, fields...)

	return size(frameHeaderSize+len(body)) + offsetTypeAndChannel + body
}

// isAccepted reports whether the first field of a saslOutcome is the code "ok".
func isAccepted(outcome string) bool {
	const shortList, shortHeader, longHeader, ok = "\xc0", 3, 9, "\x50\x00"

	list := strings.TrimPrefix(outcome, saslOutcome)
	header := longHeader
	if strings.HasPrefix(list, shortList) {
		header = shortHeader
	}

	return len(list) > header && strings.HasPrefix(list[header:], ok)
}

// greet exchanges protocol headers.
func greet(conn io.ReadWriter, header string) error {
	if _, err := io.WriteString(conn, header); err != nil {
		return err
	}

	answer := make([]byte, len(header))
	if _, err := io.ReadFull(conn, answer); err != nil {
		return err
	}
	if string(answer) != header {
		return fmt.Errorf("the server answers with the protocol %q", answer)
	}

	return nil
}

// request sends frames, and returns the body of the first answer with the wanted descriptor.
func request(conn io.ReadWriter, wanted, frames string) (string, error) {
	if _, err := io.WriteString(conn, frames); err != nil {
		return "", err
	}

	for {
		body, err := readFrame(conn)
		if err != nil {
			return "", err
		}

		descriptor := body[:min(len(body), len(wanted))]
		isEnding := descriptor == detachLink || descriptor == endSession || descriptor == closeConnection
		_, reason, failed := strings.Cut(body, failure)
		if isEnding && (failed || descriptor != wanted) {
			return "", fmt.Errorf("the broker refuses: %.300s", printable(reason))
		}
		if descriptor == wanted {
			return body, nil
		}
	}
}

// readFrame returns the body of the next frame, which is empty for a heartbeat.
func readFrame(conn io.Reader) (string, error) {
	header := make([]byte, frameHeaderSize)
	if _, err := io.ReadFull(conn, header); err != nil {
		return "", err
	}
	total := int(binary.BigEndian.Uint32(header))
	offset := 4 * int(header[4])
	if offset < frameHeaderSize || total < offset || total > maxFrameSize {
		return "", fmt.Errorf("invalid frame header %x", header)
	}

	rest := make([]byte, total-frameHeaderSize)
	if _, err := io.ReadFull(conn, rest); err != nil {
		return "", err
	}

	return string(rest[offset-frameHeaderSize:]), nil
}

// printable returns the words in encoded values.
func printable(encoded string) string {
	words := strings.FieldsFunc(encoded, func(r rune) bool { return r <= ' ' || r > '~' })
	return strings.Join(words, " ")
}
