package faultproxy

import (
	"encoding/binary"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
)

// FullQueue gets the messages that are Refused. Declare it with FullQueueArguments, so that RabbitMQ nacks them.
const FullQueue = "faultproxy.full"

// FullQueueArguments make a queue that takes no message.
var FullQueueArguments = amqp.Table{"x-max-length": 0, "x-overflow": "reject-publish"}

// AMQP is the protocol of RabbitMQ, AMQP 0-9-1. A request is one of the methods in amqpMethods. A publish includes its
// content.
var AMQP = Protocol{func() parser { return &amqpParser{queues: map[uint16]string{}} }}

type amqpParser struct {
	connected bool
	queues    map[uint16]string // the queue that each channel reads
}

// amqpMethods has the names of methods, by class and number.
var amqpMethods = map[[2]uint16]string{
	{10, 40}: "connection.open",
	{20, 10}: "channel.open", {20, 40}: "channel.close",
	{40, 10}: "exchange.declare",
	{50, 10}: "queue.declare", {50, 20}: "queue.bind",
	{60, 10}: "basic.qos", {60, 20}: "basic.consume", {60, 30}: "basic.cancel", {60, 40}: "basic.publish",
	{60, 70}: "basic.get", {60, 80}: "basic.ack", {60, 90}: "basic.reject", {60, 120}: "basic.nack",
	{85, 10}: "confirm.select",
}

const (
	protocolHeaderSize = 8
	frameHeaderSize    = 7 // kind, channel and size
	frameEnd           = 0xce

	methodFrame = 1
	headerFrame = 2
	bodyFrame   = 3

	// firstName is where a method's payload has its queue or exchange: behind the class, the number and a reserved field.
	firstName = 6
)

type frame struct {
	kind    byte
	channel uint16
	payload []byte
}

// firstFrame returns the frame at the beginning of data and its size, or the size 0 if the frame is incomplete.
func firstFrame(data []byte) (frame, int) {
	if len(data) < frameHeaderSize {
		return frame{}, 0
	}

	end := frameHeaderSize + int(binary.BigEndian.Uint32(data[3:]))
	if len(data) <= end {
		return frame{}, 0
	}

	return frame{kind: data[0], channel: binary.BigEndian.Uint16(data[1:]), payload: data[frameHeaderSize:end]}, end + 1
}

// method returns the name of the frame's method, or "" if the frame is no request.
func (f frame) method() string {
	if f.kind != methodFrame {
		return ""
	}

	return amqpMethods[[2]uint16{binary.BigEndian.Uint16(f.payload), binary.BigEndian.Uint16(f.payload[2:])}]
}

// shortString returns the string at an offset of the payload, and the offset behind it.
func (f frame) shortString(at int) (string, int) {
	end := at + 1 + int(f.payload[at])
	return string(f.payload[at+1 : end]), end
}

func (p *amqpParser) next(data []byte) (int, Request) {
	if !p.connected {
		if len(data) < protocolHeaderSize {
			return 0, Request{}
		}
		p.connected = true

		return protocolHeaderSize, Request{}
	}

	first, size := firstFrame(data)
	if first.method() == "basic.publish" {
		size = endOfContent(data, size, first.channel)
	}
	if size == 0 {
		return 0, Request{}
	}

	return size, p.request(first)
}

// endOfContent returns the offset behind the last frame of a channel's message, or 0 if the message is incomplete. Frames
// of other channels may come in between, and share the fate of the message.
func endOfContent(data []byte, at int, channel uint16) int {
	var missing uint64
	for {
		f, size := firstFrame(data[at:])
		if size == 0 {
			return 0
		}
		at += size

		if f.channel != channel {
			continue
		}
		if f.kind == headerFrame {
			missing = binary.BigEndian.Uint64(f.payload[4:])
		}
		if f.kind == bodyFrame {
			missing -= uint64(len(f.payload))
		}
		if missing == 0 {
			return at
		}
	}
}

func (p *amqpParser) request(f frame) (r Request) {
	var subject string
	switch f.method() {
	case "basic.publish":
		exchange, next := f.shortString(firstName)
		routingKey, _ := f.shortString(next)
		subject = exchange + " " + routingKey
		r.Durable = true
		r.Refusable = true
	case "basic.ack", "basic.nack", "basic.reject":
		subject = p.queues[f.channel]
		r.Durable = true
		r.unanswered = true
	case "basic.consume", "basic.get":
		subject, _ = f.shortString(firstName)
		p.queues[f.channel] = subject
	case "exchange.declare", "queue.declare", "queue.bind":
		subject, _ = f.shortString(firstName)
	}

	r.Name = strings.Join(strings.Fields(f.method()+" "+subject), " ")
	r.Text = r.Name

	return r
}

// refusal sends a publish to FullQueue, through the default exchange. An answer of the proxy's own would shift the numbers
// of all later confirms.
func (*amqpParser) refusal(publish []byte) []byte {
	f, size := firstFrame(publish)
	flags := f.payload[len(f.payload)-1]
	payload := slices.Concat(f.payload[:firstName], []byte{0, byte(len(FullQueue))}, []byte(FullQueue), []byte{flags})
	header := binary.BigEndian.AppendUint32(slices.Clone(publish[:3]), uint32(len(payload)))

	return slices.Concat(header, payload, []byte{frameEnd}, publish[size:])
}
