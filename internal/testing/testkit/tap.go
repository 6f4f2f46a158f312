package testkit

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
)

// Tap is a proxy for RabbitMQ that reads the frames of its clients.
type Tap struct {
	// URL leads to the broker through the Tap.
	URL string
	// Acks counts basic.ack frames, and Prefetch is that of the last basic.qos.
	Acks, Prefetch atomic.Int64
	// Redeliveries counts the basic.deliver frames of messages that were returned before.
	Redeliveries atomic.Int64
	// Cut ends all connections for good, as a crash does.
	Cut func()
	// Failed counts the connections that Fail has ended.
	Failed atomic.Int64
	// NodeDown is how many of the next declarations of queues get the answer that the queue's node is down. Each
	// declaration lowers it by one, also below zero.
	NodeDown atomic.Int64
	// LateLeader makes all declarations of queues report neither messages nor consumers, as a quorum queue does whose
	// leader answers late.
	LateLeader atomic.Bool

	failing  atomic.Uint32
	failures atomic.Int64
}

// Methods of AMQP, as class and method.
const (
	QueueDeclare = 50<<16 | 10
	BasicConsume = 60<<16 | 20
)

// internalError is the frame connection.close with 541 INTERNAL_ERROR.
const internalError = "\x01\x00\x00\x00\x00\x00\x19\x00\x0a\x00\x32\x02\x1d\x0eINTERNAL_ERROR\x00\x00\x00\x00\xce"

// For NodeDown, the Tap asks for a queue that does not exist, so that the broker closes the channel, and then replaces the reason.
const (
	missingQueue   = "missing-for-the-tap"
	declareMissing = "\x00\x32\x00\x0a\x00\x00\x13" + missingQueue + "\x01\x00\x00\x00\x00" // passive, without arguments
	nodeDownReason = "NOT_FOUND - home node 'rabbit@a' of durable queue 'q' in vhost '/' is down or inaccessible"
	closeNodeDown  = "\x00\x14\x00\x28\x01\x94" + string(rune(len(nodeDownReason))) + nodeDownReason + "\x00\x32\x00\x0a"
)

// replaceFrame writes a frame with the type and channel of original, and another payload.
func replaceFrame(to io.Writer, original []byte, payload string) {
	const typeAndChannel, frameEnd = 3, 0xce

	frame := bytes.Clone(original[:typeAndChannel])
	frame = binary.BigEndian.AppendUint32(frame, uint32(len(payload)))
	frame = append(frame, payload...)
	_, _ = to.Write(append(frame, frameEnd))
}

// Fail answers the next requests of a method as RabbitMQ does when their channel crashes: it closes the connection.
func (tap *Tap) Fail(method uint32, times int64) {
	tap.failures.Store(times)
	tap.failing.Store(method)
}

// NewTap listens until the end of the test.
func NewTap(t testing.TB, broker string) *Tap {
	t.Helper()
	tap := &Tap{}
	tap.URL, tap.Cut = relay(t, broker, tap.forward, tap.answer)

	return tap
}

func (tap *Tap) forward(client, broker net.Conn) {
	const protocolHeader, frameHeader, methodFrame, qos, ack = 8, 7, 1, 60<<16 | 10, 60<<16 | 80

	var header strings.Builder
	if _, err := io.CopyN(io.MultiWriter(broker, &header), client, protocolHeader); err != nil {
		return
	}
	if header.String() != "AMQP\x00\x00\x09\x01" {
		_, _ = io.Copy(broker, client)
		return
	}
	copyFrames(broker, client, func(frame []byte) bool {
		if frame[0] != methodFrame {
			return true
		}

		body := frame[frameHeader:]
		switch method := binary.BigEndian.Uint32(body); {
		case method == qos:
			tap.Prefetch.Store(int64(binary.BigEndian.Uint16(body[8:])))
		case method == ack:
			tap.Acks.Add(1)
		case method == tap.failing.Load() && tap.failures.Add(-1) >= 0:
			tap.Failed.Add(1)
			_, _ = io.WriteString(client, internalError)
			return false
		case method == QueueDeclare && tap.NodeDown.Add(-1) >= 0:
			replaceFrame(broker, frame, declareMissing)
			return false
		}
		return true
	})
}

func (tap *Tap) answer(client, broker net.Conn) {
	const frameHeader, methodFrame, deliver, declareOK = 7, 1, 60<<16 | 60, 50<<16 | 11

	from := bufio.NewReader(broker)
	if first, _ := from.Peek(1); string(first) == "A" { // only AMQP 1.0 answers with a protocol header
		_, _ = io.Copy(client, from)
		return
	}
	copyFrames(client, from, func(frame []byte) bool {
		if frame[0] == methodFrame && bytes.Contains(frame, []byte(missingQueue)) {
			replaceFrame(client, frame, closeNodeDown)
			return false
		}
		if body := frame[frameHeader:]; frame[0] == methodFrame && binary.BigEndian.Uint32(body) == deliver {
			flags := body[4+1+int(body[4])+8] // behind the method, the consumer tag and the delivery tag
			tap.Redeliveries.Add(int64(flags & 1))
		}
		if body := frame[frameHeader:]; frame[0] == methodFrame && binary.BigEndian.Uint32(body) == declareOK && tap.LateLeader.Load() {
			counts := body[4+1+int(body[4]):] // behind the method and the queue's name
			clear(counts[:8])
		}
		return true
	})
}
