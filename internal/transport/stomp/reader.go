package stomp

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// MaxHeaders limits the headers of a frame, in bytes.
const MaxHeaders = 1 << 20

// maxCount limits their number.
const maxCount = 2000

const wrongLength = "its property content-length is not the length of its body"

// commands are those that a broker sends.
var commands = []string{"MESSAGE", "RECEIPT", "ERROR", "CONNECTED"}

// settling headers are kept beyond the limits, so that an oversize message can be returned.
var settling = []string{"ack", "subscription", "message-id", "content-length", "persistent", "original-destination"}

// reader parses frames. It skips what exceeds a limit, so one oversize message does not block its queue.
type reader struct {
	in      *bufio.Reader
	maxBody int
	inBody  *bool // tells the socket when no heartbeat can come
}

func newReader(in io.Reader, maxBody int) *reader {
	return &reader{bufio.NewReaderSize(in, 32<<10), maxBody, new(bool)}
}

// next returns the next frame. After an error, the stream is of no further use.
func (r *reader) next() (f Frame, err error) {
	for f.Command == "" { // heartbeats
		line, err := r.in.ReadSlice('\n')
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return f, err
		}
		if f.Command = strings.TrimRight(string(line), "\r\n"); f.Command != "" && !slices.Contains(commands, f.Command) {
			return f, fmt.Errorf("%.20q is not STOMP: check the port, and whether it needs stomp+ssl", f.Command)
		}
	}

	if err := r.headers(&f); err != nil {
		return f, err
	}

	_, *r.inBody = f.Header["content-length"]
	err = r.body(&f)
	if *r.inBody = false; errors.Is(err, errBetweenFrames) {
		f.Body, f.Damage, err = nil, wrongLength, nil
	}

	return f, err
}

func (r *reader) headers(f *Frame) error {
	const settlingLine = 1000

	f.Header = make(Header, 16)
	for room, count := MaxHeaders, 0; ; count++ {
		line, whole, err := r.until('\n', nil, max(room, settlingLine))
		if err != nil {
			return err
		}
		if line = bytes.TrimSuffix(line, []byte{'\r'}); whole && len(line) == 0 {
			return nil
		}

		text := string(line)
		colon := strings.LastIndexByte(text, ':') // those of a value are escaped, and those of a name are not
		if f.Command == "CONNECTED" {
			colon = strings.IndexByte(text, ':')
		}
		name, value := text[:max(0, colon)], text[colon+1:]
		room -= len(text)

		if !whole || room < 0 || count >= maxCount {
			room, f.Damage = 0, fmt.Sprintf("it has more than %d headers, or more than %d bytes of them", maxCount, MaxHeaders)
			if !whole || !slices.Contains(settling, name) {
				continue
			}
		}
		if colon < 0 {
			f.Damage = "the name of a property has a line end"
		} else if _, repeated := f.Header[name]; !repeated {
			f.Header[name] = unescape(value)
		}
	}
}

// until appends what comes before the delimiter to b. If b would exceed limit, it skips all that, and whole is false.
func (r *reader) until(delimiter byte, b []byte, limit int) (_ []byte, whole bool, err error) {
	for whole = true; ; {
		part, err := r.in.ReadSlice(delimiter)
		switch {
		case err == nil:
			part = part[:len(part)-1]
		case !errors.Is(err, bufio.ErrBufferFull):
			return nil, false, err
		}

		if whole = whole && len(b)+len(part) <= limit; whole {
			b = append(b, part...)
		} else {
			b = nil
		}
		if err == nil {
			return b, whole, nil
		}
	}
}

// body reads up to the end of the frame. A TextMessage has no content-length, unless a property has that name, and it
// can have a NUL.
func (r *reader) body(f *Frame) error {
	text, sized := f.Header["content-length"]
	length, err := strconv.ParseUint(text, 10, 31)
	wrong := sized && err != nil
	whole := true
	switch {
	case !sized || wrong:
	case int(length) > r.maxBody:
		whole = false
		_, err = r.in.Discard(int(length))
	default:
		f.Body = make([]byte, length)
		_, err = io.ReadFull(r.in, f.Body)
	}
	if sized && !wrong && err != nil {
		return err
	}

	for {
		limit := r.maxBody
		if !whole {
			limit = 0
		}
		var fits bool
		if f.Body, fits, err = r.until(0, f.Body, limit); err != nil {
			return err
		}
		whole = whole && fits

		ended, err := r.ended(sized && !wrong)
		if err != nil {
			return err
		}
		if ended {
			break
		}
		f.Body = append(f.Body, 0)
	}

	switch {
	case !whole:
		f.Body, f.Damage = nil, fmt.Sprintf("its body has more than %d bytes", r.maxBody)
	case wrong || sized && len(f.Body) != int(length):
		f.Damage = cmp.Or(f.Damage, wrongLength)
	}

	return nil
}

// ended reports whether the NUL before was the end of the frame. In a text, a line feed may follow a NUL, too. Then
// only the bytes after it tell, as far as they have arrived.
func (r *reader) ended(sized bool) (bool, error) {
	next, err := r.in.Peek(1)
	if err != nil || next[0] != '\n' || sized {
		return err == nil && next[0] == '\n', err
	}

	next, _ = r.in.Peek(r.in.Buffered())
	next = bytes.TrimLeft(next, "\n")

	return slices.ContainsFunc(commands, func(command string) bool {
		line := command + "\n"
		return strings.HasPrefix(line, string(next[:min(len(next), len(line))]))
	}), nil
}
