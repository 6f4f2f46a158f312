// Package amqpraw lets a receiver of Azure/go-amqp take every AMQP 1.0 message. The library closes a link at a value
// that it cannot decode, such as a Java char, and that message would then block its queue. So Conn hides the encoded
// message from the library, and Decode reads it afterwards.
package amqpraw

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
)

const (
	headerSize = 8         // of a frame, and of the protocol header
	maxFrame   = 128 << 10 // above the size that go-amqp asks for
)

// The beginnings of a transfer frame's body, and of a data section with a size of four bytes.
var (
	transfer    = []byte{0x00, 0x53, 0x14}
	dataSection = []byte{0x00, 0x53, 0x75, 0xB0}
)

// ProtocolError has the first bytes of a server that does not speak AMQP 1.0.
type ProtocolError struct{ Greeting string }

func (e *ProtocolError) Error() string {
	return fmt.Sprintf("the server does not speak AMQP 1.0, and answers %.24q", e.Greeting)
}

// Conn wraps the payload of each incoming transfer frame in a data section. The Data of a received message are then
// the parts of its encoding.
type Conn struct {
	net.Conn

	in      *bufio.Reader
	greeted bool
	frame   bytes.Buffer // what Read has not yet returned
}

// NewConn wraps a connection on which nothing was read yet.
func NewConn(conn net.Conn) *Conn { return &Conn{Conn: conn, in: bufio.NewReaderSize(conn, maxFrame)} }

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	if c.frame.Len() == 0 {
		if err := c.readFrame(); err != nil {
			return 0, err
		}
	}

	return c.frame.Read(p)
}

func (c *Conn) readFrame() error {
	header, err := c.in.Peek(headerSize)
	isGreeting := err == nil && string(header[:4]) == "AMQP" && string(header[5:]) == "\x01\x00\x00"
	switch {
	case isGreeting:
		c.greeted = true
		_, err = io.CopyN(&c.frame, c.in, headerSize)
		return err
	case !c.greeted && len(header) > 0:
		greeting, _ := c.in.Peek(c.in.Buffered())
		return &ProtocolError{string(greeting)}
	case err != nil:
		return err
	}

	size, offset := int(binary.BigEndian.Uint32(header)), 4*int(header[4])
	if offset < headerSize || size < offset || size > maxFrame {
		return fmt.Errorf("invalid frame header %x", header)
	}
	frame, err := c.in.Peek(size)
	if err != nil {
		return err
	}

	if _, payload, ok := cut(frame[offset:]); ok && bytes.HasPrefix(frame[offset:], transfer) {
		out := appendSize(c.frame.AvailableBuffer(), size+len(dataSection)+4)
		out = append(append(out, frame[4:size-len(payload)]...), dataSection...)
		frame = append(appendSize(out, len(payload)), payload...)
	}
	c.frame.Write(frame)
	_, err = c.in.Discard(size)

	return err
}

func appendSize(to []byte, size int) []byte {
	return binary.BigEndian.AppendUint32(to, uint32(size)) //nolint:gosec // no AMQP value is larger
}
