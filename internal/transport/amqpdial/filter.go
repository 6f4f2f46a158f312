package amqpdial

// RabbitMQ delivers some headers that amqp091-go cannot read, and the client then closes the whole connection. That returns
// every unacknowledged message, and the same message ends the next connection, too. So nothing runs any more, and a quorum
// queue drops the healthy messages at its delivery limit.
//
// The client has no hook for this. So a filter between the socket and the client rewrites such headers, see filter_headers.go.

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"io"
	"math"
	"net"
	"sync/atomic"
)

// A frame of AMQP 0-9-1 has its type, its channel, the size of its payload, the payload, and an end marker.
const (
	frameSizeAt    = 3
	framePayloadAt = 7
	frameOverhead  = 8

	// contentHeader is the type of the frame that has a message's properties and headers.
	contentHeader = 2
)

const filterBufferSize = 32 << 10

// filter is a connection whose content headers amqp091-go can read. It must be above TLS.
type filter struct {
	net.Conn

	in       *bufio.Reader
	frameMax atomic.Int64 // 0 until start

	// Between two frames, both are empty.
	header    []byte // the rest of a content header, which in has consumed
	untouched int64  // how many bytes of any other frame are still to come from in
}

func newFilter(conn net.Conn) *filter {
	return &filter{Conn: conn, in: bufio.NewReaderSize(conn, filterBufferSize)}
}

// start sets the negotiated size of a frame, where 0 means no limit. Until then, the peer may be no RabbitMQ, and every byte
// passes unchanged.
func (f *filter) start(frameMax int) {
	frameMax = cmp.Or(frameMax, math.MaxInt32)
	f.frameMax.Store(int64(frameMax))
}

// Read implements net.Conn.
func (f *filter) Read(p []byte) (int, error) {
	if len(f.header) == 0 && f.untouched == 0 {
		if err := f.beginFrame(); err != nil {
			return 0, err
		}
	}

	if len(f.header) > 0 {
		n := copy(p, f.header)
		f.header = f.header[n:]
		return n, nil
	}

	n, err := f.in.Read(p[:min(int64(len(p)), f.untouched)])
	f.untouched -= int64(n)
	return n, err
}

// beginFrame waits for the next frame, and sets either header or untouched.
func (f *filter) beginFrame() error {
	f.header = nil // it may be large

	head, err := f.in.Peek(framePayloadAt)
	if err != nil {
		return err
	}
	size := frameOverhead + int64(binary.BigEndian.Uint32(head[frameSizeAt:]))
	frameMax := int(f.frameMax.Load())
	if head[0] != contentHeader || frameMax == 0 {
		f.untouched = size
		return nil
	}

	whole, err := f.take(size)
	if err != nil {
		return err
	}
	f.header = makeReadable(whole, frameMax)
	return nil
}

// take consumes size bytes. The result is valid until the next read from f.in.
func (f *filter) take(size int64) ([]byte, error) {
	if size > filterBufferSize {
		whole, err := io.ReadAll(io.LimitReader(f.in, size)) // it allocates only for bytes that have come
		if err == nil && int64(len(whole)) < size {
			err = io.ErrUnexpectedEOF
		}
		return whole, err
	}

	whole, err := f.in.Peek(int(size))
	if err != nil {
		return nil, err
	}
	_, err = f.in.Discard(len(whole))
	return whole, err
}
