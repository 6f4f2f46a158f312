package amqpdial

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const usualFrameMax = 128 << 10

func withLength(s string) string { return size(len(s)) + s }
func short(s string) string      { return string([]byte{byte(len(s))}) + s }

func wholeFrame(typeAndChannel, payload string) string {
	return typeAndChannel + withLength(payload) + "\xce"
}

// headerFrame announces a body of one byte. It has properties before and after its headers.
func headerFrame(table string) string {
	const classWeightAndBodySize, flags = "\x00\x3c\x00\x00\x00\x00\x00\x00\x00\x00\x00\x01", "\xe0\x80"
	return wholeFrame("\x02\x00\x01", classWeightAndBodySize+flags+short("text/plain")+short("gzip")+withLength(table)+short("id-1"))
}

// playBroker answers a login, the opening of a channel, and one basic.get.
func playBroker(conn net.Conn, header string) {
	defer conn.Close()
	const onConnection, onChannel = "\x01\x00\x00", "\x01\x00\x01"
	firstDelivery := size(0) + size(1) + "\x00" + short("") + short("") + size(0) // its tag, flags, route, and the queue's length

	if _, err := io.CopyN(io.Discard, conn, 8); err != nil { // the protocol header
		return
	}
	for _, answer := range []string{
		wholeFrame(onConnection, "\x00\x0a\x00\x0a\x00\x09"+withLength("")+withLength("PLAIN")+withLength("en_US")), // start
		wholeFrame(onConnection, "\x00\x0a\x00\x1e\x00\x00"+size(usualFrameMax)+"\x00\x00"),                         // tune
		"", // the client sends tune-ok and open
		wholeFrame(onConnection, "\x00\x0a\x00\x29\x00"),                                                   // open-ok
		wholeFrame(onChannel, "\x00\x14\x00\x0b"+withLength("")),                                           // channel.open-ok
		wholeFrame(onChannel, "\x00\x3c\x00\x47"+firstDelivery) + header + wholeFrame("\x03\x00\x01", "b"), // get-ok
	} {
		if answer != "" {
			_, _ = io.WriteString(conn, answer)
		}
		head := make([]byte, framePayloadAt)
		if _, err := io.ReadFull(conn, head); err != nil {
			return
		}
		_, _ = io.CopyN(io.Discard, conn, int64(binary.BigEndian.Uint32(head[frameSizeAt:]))+1)
	}
}

// clientReads returns the headers that amqp091-go itself finds in a frame, and reports whether it can read it.
func clientReads(t *testing.T, header string) (amqp.Table, bool) {
	t.Helper()
	client, broker := net.Pipe()
	defer client.Close()
	go playBroker(broker, header)

	conn, err := amqp.DialConfig("amqp://localhost?heartbeat=0", amqp.Config{Dial: func(string, string) (net.Conn, error) { return client, nil }})
	testkit.Must(t, err)
	ch, err := conn.Channel()
	testkit.Must(t, err)
	d, found, err := ch.Get("", true)
	if err != nil || !found {
		return nil, false
	}
	if d.ContentType != "text/plain" || d.ContentEncoding != "gzip" || d.MessageId != "id-1" || string(d.Body) != "b" {
		t.Errorf("the message has the properties %q, %q and %q, and the body %q", d.ContentType, d.ContentEncoding, d.MessageId, d.Body)
	}
	return d.Headers, true
}

// stream is a connection that can only be read.
type stream struct {
	net.Conn

	from io.Reader
}

func (s stream) Read(p []byte) (int, error) { return s.from.Read(p) }

// filtered returns what a filter makes of frames that arrive in pieces.
func filtered(t *testing.T, frames string) string {
	t.Helper()
	f := newFilter(stream{from: iotest.HalfReader(strings.NewReader(frames))})
	f.start(usualFrameMax)
	out, err := io.ReadAll(f)
	testkit.Must(t, err)
	return string(out)
}

func list(n int) string { return "A" + withLength(strings.Repeat("V", n)) }

func voids(n int) string {
	var table strings.Builder
	for i := range n {
		table.WriteString(short(fmt.Sprint(i)) + "V")
	}
	return table.String()
}

func nested(value string, levels int) string {
	for level := range levels {
		if level%2 == 0 {
			value = "A" + withLength(value)
		} else {
			value = "F" + withLength(short("in")+value)
		}
	}
	return value
}

// Each case stands on one side of a limit. So this test fails if a release of the client moves a limit.
func TestOnlyHeadersBeyondTheLimitsOfTheClientAreAltered(t *testing.T) {
	t.Parallel()
	id := short("id") + "S" + withLength("e1")
	fill := func(excess int) string {
		spare := usualFrameMax - len(headerFrame(id+short("h")+"S"+withLength("")))
		return short("h") + "S" + withLength(strings.Repeat("x", spare+excess))
	}

	for name, c := range map[string]struct{ headers, note string }{
		"the longest list":  {short("h") + list(maxElements), ""},
		"a longer list":     {short("h") + list(maxElements+1), `header "h" is too long`},
		"the longest table": {short("h") + "F" + withLength(voids(maxElements)), ""},
		"a longer table":    {short("h") + "F" + withLength(voids(maxElements+1)), `header "h" is too long`},
		"the deepest value": {short("h") + nested("V", maxDepth), ""},
		"a deeper value":    {short("h") + nested("V", maxDepth+1), "too deeply nested"},
		"the most headers":  {voids(maxElements - 1), ""},
		"more headers":      {voids(maxElements), "is one of too many, and was removed (65 headers"},
		"a full frame":      {fill(0), ""},
		"a larger frame":    {fill(1), `header "h" does not fit into a frame`},
		"a huge frame":      {fill(2 << 20), `header "h" does not fit into a frame`},
	} {
		frame := headerFrame(id + c.headers)
		if _, readable := clientReads(t, frame); readable != (c.note == "") {
			t.Errorf("%s: the client reads it without the filter: %t", name, readable)
		}

		out := filtered(t, frame)
		headers, _ := clientReads(t, out)
		note, _ := headers[wire.HeaderAltered].(string)
		if headers["id"] != "e1" || !strings.Contains(note, c.note) || (out == frame) != (c.note == "") {
			t.Errorf("%s: the header id is %v, and the note is %q", name, headers["id"], note)
		}
	}
}

// randomValue returns a value as a producer sends it, and with the type 'l' for each 'L'. Some values are near a limit.
func randomValue(random *rand.Rand, depth int) (sent, plain string) {
	const scalars = "VtbBsuIifDlLdT"

	var value string
	switch kind := random.IntN(40); {
	case kind == 0:
		value = list(maxElements - 1 + random.IntN(3))
	case kind == 1:
		value = nested("V", maxDepth-3+random.IntN(5))
	case kind == 2:
		value = "S" + withLength(strings.Repeat("L", random.IntN(usualFrameMax)))
	case kind < 8:
		value = "x" + withLength(strings.Repeat("L", random.IntN(9)))
	case kind < 16 && depth < 3:
		isTable := kind%2 == 0
		for i := range random.IntN(4) {
			name := ""
			if isTable {
				name = short(fmt.Sprint("L", i))
			}
			innerSent, innerPlain := randomValue(random, depth+1)
			sent += name + innerSent
			plain += name + innerPlain
		}
		if isTable {
			return "F" + withLength(sent), "F" + withLength(plain)
		}
		return "A" + withLength(sent), "A" + withLength(plain)
	default:
		typ := scalars[random.IntN(len(scalars))]
		value = string(typ) + strings.Repeat("L", fixedSizes[typ]-1)
	}

	if value[0] == 'L' {
		return value, "l" + value[1:]
	}
	return value, value
}

func TestTheClientReadsEveryFilteredMessageAndNoChangeIsSilent(t *testing.T) {
	t.Parallel()
	altered := 0
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 1))
		var sent, plain string
		each := map[string]string{}
		for i := range 1 + random.IntN(8) {
			name := fmt.Sprint("h", i)
			sentValue, plainValue := randomValue(random, 0)
			sent += short(name) + sentValue
			plain += short(name) + plainValue
			each[name] = short(name) + plainValue
		}

		heartbeat := wholeFrame("\x08\x00\x00", "")
		body := wholeFrame("\x03\x00\x01", headerFrame(sent)) // it only looks like a header
		out, hasStart := strings.CutPrefix(filtered(t, body+headerFrame(sent)+heartbeat), body)
		out, hasEnd := strings.CutSuffix(out, heartbeat)
		got, readable := clientReads(t, out)
		if !hasStart || !hasEnd || !readable {
			t.Fatalf("seed %d: the other frames are intact: %t and %t; the client reads the header: %t", seed, hasStart, hasEnd, readable)
		}

		if _, fits := clientReads(t, headerFrame(plain)); fits {
			if out != headerFrame(plain) {
				t.Errorf("seed %d: a message within the limits was changed", seed)
			}
			continue
		}

		altered++
		if got[wire.HeaderAltered] == nil {
			t.Errorf("seed %d: the change is silent", seed)
		}
		for _, name := range slices.Sorted(maps.Keys(each)) {
			alone, fits := clientReads(t, headerFrame(each[name]))
			value, kept := got[name]
			if isSmall := len(each[name]) < 1000; fits && (kept || isSmall) && (!kept || !reflect.DeepEqual(value, alone[name])) {
				t.Errorf("seed %d: the readable header %s was changed", seed, name)
			}
		}
	}
	if altered < 30 {
		t.Errorf("only %d messages were altered", altered)
	}
}

func FuzzMakeReadable(f *testing.F) {
	for _, table := range []string{"", short("n") + "L12345678", short("h") + nested("V", maxDepth+1), short("h") + "A\xff\xff\xff\xff", "\x09n"} {
		f.Add([]byte(headerFrame(table)))
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		const smallestFrameMax = 4096
		once := makeReadable(frame, smallestFrameMax)
		if twice := makeReadable(bytes.Clone(once), max(len(once), smallestFrameMax)); !bytes.Equal(once, twice) {
			t.Errorf("%q becomes %q", once, twice)
		}
	})
}

func TestAHealthyMessageCostsNoAllocation(t *testing.T) {
	frames := headerFrame(short("event_id")+"S"+withLength("e1")+short("x-death")+nested("V", 3)) + wholeFrame("\x03\x00\x01", "b")
	f := newFilter(stream{from: strings.NewReader(strings.Repeat(frames, 1001))})
	f.start(usualFrameMax)

	buffer := make([]byte, len(frames))
	if n := testing.AllocsPerRun(1000, func() { _, _ = io.ReadFull(f, buffer) }); n != 0 || string(buffer) != frames {
		t.Errorf("%v allocations for %q", n, buffer)
	}
}
