package amqpdial

// These are all the headers that RabbitMQ delivers and amqp091-go 1.17 cannot read, and what becomes of them:
//
//   - A 64-bit integer of the type 'L', as kombu writes it, gets the type 'l'. RabbitMQ reads both alike, so nothing is lost.
//   - A header with a list or table of more than maxElements values, or nested deeper than maxDepth, becomes a byte array
//     that has its encoded content.
//   - Of more than maxElements headers, the last ones are removed.
//   - From a frame above the negotiated size, the largest headers are removed. The broker sends such a frame if it has added
//     x-delivery-count or x-death to a full one, or if the producer has used another protocol or a larger frame_max.
//
// In all cases but the first, the message gets wire.HeaderAltered, which makes it a dead letter before its handler runs.

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// The limits of amqp091-go.
const (
	maxDepth    = 32
	maxElements = 8192
)

const (
	// lengthSize is the size of the length that precedes a text, a byte array, a list or a table.
	lengthSize = 4
	// noteRoom is enough for the header wire.HeaderAltered.
	noteRoom = 600
	// keptHeaders leaves room for the headers of a dead letter.
	keptHeaders = maxElements - 64
)

// fixedSizes has the size of each type of value that has no length, with the byte that names the type.
var fixedSizes = [256]int{'V': 1, 't': 2, 'b': 2, 'B': 2, 's': 3, 'u': 3, 'I': 5, 'i': 5, 'f': 5, 'D': 6, 'l': 9, 'L': 9, 'd': 9, 'T': 9}

// makeReadable returns a whole content header frame in a form that the client can read. It may change its argument, and
// allocates nothing for a frame that is readable already. A malformed frame, which RabbitMQ does not send, stays unreadable.
func makeReadable(frame []byte, frameMax int) []byte {
	start, end, found := findHeaders(frame)
	if !found {
		return frame
	}
	table := frame[start:end]
	if len(frame) <= frameMax && convertElements(table, true, 0) {
		return frame
	}

	headers, wellFormed := splitHeaders(table)
	if !wellFormed {
		return frame
	}
	otherBytes := len(frame) - len(table)
	table = alter(headers, frameMax-otherBytes-noteRoom)

	altered := slices.Concat(frame[:start], table, frame[end:])
	putLength(altered[frameSizeAt:], len(altered)-frameOverhead)
	putLength(altered[start-lengthSize:], len(table))
	return altered
}

// findHeaders returns where the content of the header table is in a frame.
func findHeaders(frame []byte) (start, end int, found bool) {
	const (
		flagsAt = framePayloadAt + 12 // after the class, the weight and the size of the body

		hasContentType, hasContentEncoding, hasHeaders = 0x80, 0x40, 0x20
	)

	payloadEnd := len(frame) - 1
	at := flagsAt + 2
	if at > payloadEnd || frame[flagsAt]&hasHeaders == 0 {
		return 0, 0, false
	}
	for _, flag := range [...]byte{hasContentType, hasContentEncoding} {
		if frame[flagsAt]&flag != 0 && at < payloadEnd {
			at += 1 + int(frame[at])
		}
	}

	size := sizeWithLength(frame[min(at, payloadEnd):payloadEnd])
	return at + lengthSize, at + size, size > 0
}

// sizeWithLength returns the size of the length that b begins with, plus that length. It returns 0 if b is shorter.
func sizeWithLength(b []byte) int {
	if len(b) < lengthSize {
		return 0
	}
	size := lengthSize + int64(binary.BigEndian.Uint32(b))
	if size > int64(len(b)) {
		return 0
	}
	return int(size)
}

func putLength(b []byte, length int) {
	binary.BigEndian.PutUint32(b, uint32(length)) //nolint:gosec // it fits into a frame
}

// firstElement returns the size of the element that the content of a table or list begins with, and that element's value. A
// value begins with its type. If the element is malformed, its size is 0.
func firstElement(content []byte, named bool) (size int, value []byte) {
	at := 0
	if named {
		at = 1 + int(content[0])
	}
	if at >= len(content) {
		return 0, nil
	}

	valueSize := fixedSizes[content[at]]
	switch content[at] {
	case 'S', 'x', 'A', 'F':
		if rest := sizeWithLength(content[at+1:]); rest > 0 {
			valueSize = 1 + rest
		}
	}
	if valueSize == 0 || at+valueSize > len(content) {
		return 0, nil
	}
	return at + valueSize, content[at : at+valueSize]
}

// convertElements calls convertValue for the content of a table, whose elements are named, or of a list.
func convertElements(content []byte, named bool, depth int) (readable bool) {
	for count := 1; len(content) > 0; count++ {
		size, value := firstElement(content, named)
		if size == 0 || count > maxElements || !convertValue(value, depth) {
			return false
		}
		content = content[size:]
	}
	return true
}

// convertValue changes each 'L' in a value to 'l', and reports whether the client can then read the value. A header's own
// value has the depth 0.
func convertValue(value []byte, depth int) (readable bool) {
	switch value[0] {
	case 'L':
		value[0] = 'l'
	case 'A', 'F':
		return depth < maxDepth && convertElements(value[1+lengthSize:], value[0] == 'F', depth+1)
	}
	return true
}

// header is one element of the header table.
type header struct {
	name    string
	encoded []byte // the name and the value
	value   []byte // the end of encoded
}

func splitHeaders(table []byte) (headers []header, wellFormed bool) {
	for len(table) > 0 {
		size, value := firstElement(table, true)
		if size == 0 {
			return nil, false
		}
		headers = append(headers, header{name: string(table[1 : size-len(value)]), encoded: table[:size], value: value})
		table = table[size:]
	}
	return headers, true
}

// alter returns the content of a readable header table. It has at most room bytes, and then the note that says what was changed.
func alter(headers []header, room int) []byte {
	var changes changeLog
	headers = limitCount(headers, &changes)
	headers = limitSize(headers, room, &changes)

	var table []byte
	for _, h := range headers {
		if !convertValue(h.value, 0) {
			h.value[0] = 'x' // a byte array is encoded as a list or table is
			changes.add(h, "is too long or too deeply nested, and was turned into bytes")
		}
		table = append(table, h.encoded...)
	}
	return append(table, changes.note()...)
}

// limitCount removes the last headers if there are too many. Sekali's and the broker's headers are the last to go.
func limitCount(headers []header, changes *changeLog) []header {
	if len(headers) < maxElements { // the note is one more
		return headers
	}

	var ours, others []header
	for _, h := range headers {
		if wire.Ours(h.name) || wire.Broker(h.name) {
			ours = append(ours, h)
		} else {
			others = append(others, h)
		}
	}
	headers = slices.Concat(ours, others)
	for _, h := range headers[keptHeaders:] {
		changes.add(h, "is one of too many, and was removed")
	}
	return headers[:keptHeaders]
}

// limitSize removes the largest headers, until the others have at most room bytes.
func limitSize(headers []header, room int, changes *changeLog) []header {
	slices.SortStableFunc(headers, func(a, b header) int { return cmp.Compare(len(a.encoded), len(b.encoded)) })

	kept := 0
	for kept < len(headers) && len(headers[kept].encoded) <= room {
		room -= len(headers[kept].encoded)
		kept++
	}
	for _, h := range slices.Backward(headers[kept:]) {
		changes.add(h, "does not fit into a frame, and was removed")
	}
	return headers[:kept]
}

// changeLog describes the first change to the headers of a message, and counts all of them.
type changeLog struct {
	first string
	count int
}

func (c *changeLog) add(h header, what string) {
	if c.count == 0 {
		c.first = fmt.Sprintf("header %.40q %s", h.name, what)
	}
	c.count++
}

// note returns the encoded header wire.HeaderAltered.
func (c *changeLog) note() []byte {
	description := c.first
	if c.count > 1 {
		description += fmt.Sprintf(" (%d headers were changed in all)", c.count)
	}

	note := append([]byte{byte(len(wire.HeaderAltered))}, wire.HeaderAltered...)
	return append(note, "S"+size(len(description))+description...)
}
