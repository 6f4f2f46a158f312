package stomp

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
)

const following = "RECEIPT\nreceipt-id:7\n\n\x00\n"

func TestFramesAsActiveMQWritesThem(t *testing.T) {
	for name, c := range map[string]struct {
		wire, body, damage string
		header             Header
	}{
		"heartbeats before":       {wire: "\n\r\n\nMESSAGE\na:b\n\nx\x00\n", body: "x", header: Header{"a": "b"}},
		"escapes":                 {wire: "MESSAGE\na: \\c\\n\\r\\\\n\x00 \n\n\x00\n", header: Header{"a": " :\n\r\\n\x00 "}},
		"a colon in a name":       {wire: "MESSAGE\na:b:c\\cd\n\n\x00\n", header: Header{"a:b": "c:d"}},
		"a repeated header":       {wire: "MESSAGE\na:1\na:2\n\n\x00\n", header: Header{"a": "1"}},
		"bytes":                   {wire: "MESSAGE\ncontent-length:3\n\n\x00\n\x00\x00\n", body: "\x00\n\x00"},
		"a text with NUL":         {wire: "MESSAGE\n\na\x00b\x00\x00\n", body: "a\x00b\x00"},
		"a text with a false end": {wire: "MESSAGE\n\na\x00\nb\x00\n", body: "a\x00\nb"},
		"a body at the limit":     {wire: "MESSAGE\n\n12345678\x00\n", body: "12345678"},
		"a long text":             {wire: "MESSAGE\nack:1\n\n1234\x005678\x00\n", damage: "more than 8 bytes", header: Header{"ack": "1"}},
		"many bytes":              {wire: "MESSAGE\ncontent-length:9\n\n1\x00\n456789\x00\n", damage: "more than 8 bytes"},
		"a length that is short":  {wire: "MESSAGE\ncontent-length:1\n\nabc\x00\n", body: "abc", damage: "content-length"},
		"no length":               {wire: "MESSAGE\ncontent-length:-1\n\nabc\x00\n", body: "abc", damage: "content-length"},
		"a line end in a name":    {wire: "MESSAGE\na\nb:c\n\n\x00\n", damage: "line end"},
		"many headers": {
			wire: "MESSAGE\n" + strings.Repeat("a:b\n", 3000) + "ack:1\n\n\x00\n", damage: "headers", header: Header{"ack": "1"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReader(strings.NewReader(c.wire+following), 8)
			f, err := r.next()
			if err != nil || string(f.Body) != c.body || !strings.Contains(f.Damage, c.damage) || c.damage == "" && f.Damage != "" {
				t.Fatalf("body %q, damage %q, error %v", f.Body, f.Damage, err)
			}
			for name, want := range c.header {
				if f.Header[name] != want {
					t.Errorf("header %q is %q, want %q", name, f.Header[name], want)
				}
			}
			if f, err := r.next(); err != nil || f.Header["receipt-id"] != "7" {
				t.Errorf("the next frame is %+v (%v)", f, err)
			}
		})
	}
}

func TestAFrameThatIsCutOffIsAnError(t *testing.T) {
	for _, wire := range []string{"MESSAGE\nack:1\n\ntext\x00\n", "MESSAGE\ncontent-length:4\n\nbyte\x00\n"} {
		for n := range len(wire) {
			if f, err := newReader(strings.NewReader(wire[:n]), 8).next(); err == nil {
				t.Errorf("%q is read as %+v", wire[:n], f)
			}
		}
	}
}

var alphabet = bytes.Repeat([]byte{'a'}, 32<<10)

// letters is an endless stream.
type letters struct{}

func (letters) Read(p []byte) (int, error) {
	return copy(p, alphabet), nil
}

func TestAnOversizeFrameCostsNoMemory(t *testing.T) {
	const size, limit, allowed = 512 << 20, 1 << 20, 8 << 20

	for name, around := range map[string][2]string{
		"bytes":  {fmt.Sprintf("MESSAGE\nack:1\ncontent-length:%d\n\n", size), "\x00\n"},
		"text":   {"MESSAGE\nack:1\n\n", "\x00\n"},
		"header": {"MESSAGE\na:", "\nack:1\n\n\x00\n"},
	} {
		r := newReader(io.MultiReader(strings.NewReader(around[0]), io.LimitReader(letters{}, size), strings.NewReader(around[1])), limit)

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		f, err := r.next()
		runtime.ReadMemStats(&after)

		if used := after.TotalAlloc - before.TotalAlloc; err != nil || f.Damage == "" || f.Header["ack"] != "1" || used > allowed {
			t.Errorf("%s: %d bytes were allocated, damage %q, ack %q, error %v", name, used, f.Damage, f.Header["ack"], err)
		}
	}

	if _, err := newReader(letters{}, limit).next(); err == nil || !strings.Contains(err.Error(), "not STOMP") {
		t.Errorf("an endless command: %v", err)
	}
}

// roundTrip checks that what can be sent is read as it was, also byte by byte.
func roundTrip(t *testing.T, name, value string, body []byte) {
	t.Helper()
	if !Carries(name, value) || name == "content-length" {
		return
	}

	sent := Frame{Command: "MESSAGE", Header: Header{name: value}, Body: body}
	if bytes.IndexByte(body, 0) >= 0 || len(body)%2 == 0 {
		sent.Header["content-length"] = strconv.Itoa(len(body))
	}
	wire := append(sent.appendTo(nil), following...)

	for _, in := range []io.Reader{bytes.NewReader(wire), iotest.OneByteReader(bytes.NewReader(wire))} {
		r := newReader(in, len(body))
		got, err := r.next()
		if err != nil || got.Damage != "" || !maps.Equal(got.Header, sent.Header) || !bytes.Equal(got.Body, body) {
			t.Fatalf("sent %+q, got %+q (%v)", sent, got, err)
		}
		if next, err := r.next(); err != nil || next.Command != "RECEIPT" {
			t.Fatalf("after %+q came %+q (%v)", sent, next, err)
		}
	}
}

func TestHeadersAndBodiesStayText(t *testing.T) {
	pieces := []string{":", "\n", "\r", "\x00", `\`, `\n`, `\c`, " ", "a", "ü", "MESSAGE\n", "\x00\n"}
	random := rand.New(rand.NewPCG(1, 2))
	draw := func() string {
		var text strings.Builder
		for range random.IntN(5) {
			text.WriteString(pieces[random.IntN(len(pieces))])
		}
		return text.String()
	}

	for range 1000 {
		roundTrip(t, "name", draw(), []byte(draw()))
		roundTrip(t, draw(), draw(), nil)
	}
}

func FuzzReader(f *testing.F) {
	f.Add([]byte("MESSAGE\na:b\\c\ncontent-length:2\n\n\x00a\x00\n\nERROR\nmessage:x\n\na\x00\nb\x00\n"), "name", "a:\n")
	f.Add([]byte("CONNECTED\nsession:ID:a\n\n\x00\n"+following), "a:b", "")

	f.Fuzz(func(t *testing.T, wire []byte, name, value string) {
		const limit = 64

		r := newReader(bytes.NewReader(wire), limit)
		for range len(wire) + 1 {
			frame, err := r.next()
			if err != nil {
				if !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) && !strings.Contains(err.Error(), "not STOMP") {
					t.Fatal(err)
				}
				roundTrip(t, name, value, wire)
				return
			}
			if len(frame.Body) > limit || !bytes.Contains(wire, frame.Body) {
				t.Fatalf("the body %q is too long, or was not sent", frame.Body)
			}
		}
		t.Fatal("more frames than bytes")
	})
}
