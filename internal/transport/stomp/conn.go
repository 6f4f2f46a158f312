package stomp

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/transport/login"
)

// Node says how to connect. All fields but Login, Passcode, TLS and Files are required.
type Node struct {
	Address         string
	Login, Passcode string
	TLS             *tls.Config
	// Files complete TLS at each Dial.
	Files login.TLS
	// Timeout limits connecting, and how long either side may be silent.
	Timeout time.Duration
	// MaxBody limits the body of a received frame.
	MaxBody int
}

// beats is the number of heartbeats in one Timeout.
const beats = 3

// ErrUnsent marks a frame that has certainly not left.
var ErrUnsent = errors.New("not sent")

// ErrTooLarge is why a connection ends after a frame that exceeds a limit of the broker.
var ErrTooLarge = errors.New("a frame exceeds the broker's maxFrameSize or maxDataLength")

var tooLarge = regexp.MustCompile(`(?i)max(imum)? ?(frame ?size|data ?length)|frame size of`)

// Conn is one connection. It is safe for concurrent use, and does not reconnect.
type Conn struct {
	socket  net.Conn
	timeout time.Duration
	ended   context.Context // with the cause
	end     context.CancelCauseFunc
	wake    chan struct{}
	loops   sync.WaitGroup

	mu        sync.Mutex
	unwritten []byte
	last      int // of the IDs of receipts and subscriptions
	receipts  map[string]chan<- error
	receivers map[string]func(Frame)
}

// Dial connects and logs in. If the broker refuses that, the error is an *Error or a WrongPortError.
func Dial(ctx context.Context, n Node) (*Conn, error) {
	if n.TLS == nil {
		return connect(ctx, n)
	}

	var err error
	if n.TLS, err = n.Files.Config(n.TLS); err != nil {
		return nil, err
	}
	conn, err := connect(ctx, n)
	if _, refused := errors.AsType[*Error](err); refused && n.Files.CertFile != "" { // the broker may give no reason
		return nil, login.Refusedf("login refused: check the user and the password in the URL, "+
			"or the name in the certificate of certfile (%w)", err)
	}

	return conn, login.ExplainTLS(err)
}

func connect(ctx context.Context, n Node) (*Conn, error) {
	late := fmt.Errorf("no answer within %s: %w", n.Timeout, os.ErrDeadlineExceeded)
	ctx, cancel := context.WithTimeoutCause(ctx, n.Timeout, late)
	defer cancel()

	dial := new(net.Dialer).DialContext
	if n.TLS != nil {
		dial = (&tls.Dialer{Config: n.TLS}).DialContext
	}
	socket, err := dial(ctx, "tcp", n.Address)
	if err != nil {
		return nil, err
	}

	in := &watched{Conn: socket}
	frames := newReader(in, n.MaxBody)
	frames.inBody = &in.inBody
	unlink := context.AfterFunc(ctx, func() { socket.Close() })
	err = logIn(in, frames, n)
	if !unlink() {
		err = context.Cause(ctx)
	}
	if err != nil {
		socket.Close()
		return nil, err
	}

	c := &Conn{
		socket: socket, timeout: n.Timeout, wake: make(chan struct{}, 1),
		receipts: make(map[string]chan<- error), receivers: make(map[string]func(Frame)),
	}
	c.ended, c.end = context.WithCancelCause(context.Background())
	c.loops.Go(func() { c.Fail(c.read(frames)) })
	c.loops.Go(func() { c.Fail(c.write()) })

	return c, nil
}

// logIn promises fewer heartbeats than it sends, because ActiveMQ allows no delay.
func logIn(in *watched, frames *reader, n Node) error {
	host, _, _ := net.SplitHostPort(n.Address)
	connect := Frame{Command: "CONNECT", Header: Header{
		"accept-version": "1.2", "host": host,
		"heart-beat": fmt.Sprintf("%d,%d", n.Timeout.Milliseconds(), (n.Timeout / beats).Milliseconds()),
	}}
	if n.Login != "" {
		connect.Header["login"], connect.Header["passcode"] = n.Login, n.Passcode
	}
	if _, err := in.Write(connect.appendTo(nil)); err != nil {
		return err
	}

	if greeting, _ := frames.in.Peek(len(openWire) + 4); strings.HasSuffix(string(greeting), openWire) {
		return n.errOpenWire()
	}

	answer, err := frames.next()
	switch server := answer.Header["server"]; {
	case err != nil:
		return fmt.Errorf("log in: %w; if this lasts, %s", err, n.usePort()) // OpenWire may hang up before it greets
	case strings.Contains(server, "Artemis"):
		return n.errArtemis()
	case answer.Command == "ERROR":
		return errorOf(answer)
	case answer.Header["version"] != "1.2" || !strings.HasPrefix(server, "ActiveMQ/"):
		return &Error{Message: fmt.Sprintf("I am %.40q, with STOMP %.10q (only ActiveMQ Classic with STOMP 1.2 works)",
			server, answer.Header["version"])}
	}

	if sends, _, _ := strings.Cut(answer.Header["heart-beat"], ","); sends != "0" && sends != "" {
		in.silence = n.Timeout
	}

	return nil
}

// watched is a socket whose reads fail if nothing arrives for a while.
type watched struct {
	net.Conn

	silence time.Duration // 0 is no limit
	inBody  bool
}

// errBetweenFrames means that a heartbeat came while a body was read: its frame has ended before its content-length.
var errBetweenFrames = errors.New("a heartbeat came inside a frame")

func (w *watched) Read(p []byte) (int, error) {
	began := time.Now()
	if w.silence > 0 {
		_ = w.SetReadDeadline(began.Add(w.silence))
	}

	n, err := w.Conn.Read(p)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = fmt.Errorf("no heartbeat for %s: %w", w.silence, os.ErrDeadlineExceeded)
	}
	if w.inBody && n == 1 && p[0] == '\n' && w.silence > 0 && time.Since(began) > w.silence/beats/2 {
		return 0, errBetweenFrames
	}

	return n, err
}

func (c *Conn) read(frames *reader) error {
	for {
		f, err := frames.next()
		if err != nil {
			return err
		}

		c.mu.Lock()
		receive, receipt := c.receivers[f.Header["subscription"]], c.receipts[f.Header["receipt-id"]]
		if f.Command != "MESSAGE" {
			delete(c.receipts, f.Header["receipt-id"])
		}
		c.mu.Unlock()

		switch {
		case f.Command == "MESSAGE" && f.Header["subscription"] == "":
			return errors.New("a message names no subscription: the name of one of its properties has line ends")
		case f.Command == "MESSAGE" && receive != nil:
			receive(f)
		case f.Command == "RECEIPT" && receipt != nil:
			receipt <- nil
		case f.Command == "ERROR" && receipt != nil:
			receipt <- errorOf(f)
		case f.Command == "ERROR" && tooLarge.MatchString(f.Header["message"]):
			return ErrTooLarge
		case f.Command == "ERROR" && f.Header["receipt-id"] == "":
			return fmt.Errorf("%v", errorOf(f)) //nolint:errorlint // it must not pass for the answer to a frame
		}
	}
}

// write sends what has gathered with one call, so that acks share a packet.
func (c *Conn) write() error {
	const part = 256 << 10 // the deadline is for progress

	beat := time.NewTicker(c.timeout / beats)
	defer beat.Stop()

	for out := []byte(nil); ; out = out[:0] {
		select {
		case <-c.ended.Done():
			return nil
		case <-beat.C:
			out = append(out, '\n')
		case <-c.wake:
			c.mu.Lock()
			out, c.unwritten = c.unwritten, out
			c.mu.Unlock()
		}

		for p := range slices.Chunk(out, part) {
			_ = c.socket.SetWriteDeadline(time.Now().Add(c.timeout))
			if _, err := c.socket.Write(p); err != nil {
				c.awaitReason(err)
				return err
			}
		}
		if cap(out) > part {
			out = nil
		}
	}
}

// awaitReason lets the reader end the connection after a failed write, because it may have an ERROR frame that says why.
func (c *Conn) awaitReason(writeErr error) {
	patience := c.timeout // on a broken socket, the reader ends as soon as it has read what is left
	if errors.Is(writeErr, os.ErrDeadlineExceeded) {
		patience = 100 * time.Millisecond
	}
	_ = backoff.Sleep(c.ended, patience)
}

// Fail ends the connection at once.
func (c *Conn) Fail(err error) {
	c.end(fmt.Errorf("the connection has ended: %w", err))
	c.socket.Close()
}

// Ended ends with the connection, and has the cause.
func (c *Conn) Ended() context.Context { return c.ended }

// Send does not wait. If the broker refuses the frame, the connection ends.
func (c *Conn) Send(frames ...Frame) {
	c.mu.Lock()
	for _, f := range frames {
		c.unwritten = f.appendTo(c.unwritten)
	}
	c.mu.Unlock()

	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// SendSoon is Send for a frame that may wait two milliseconds for others.
func (c *Conn) SendSoon(f Frame) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.unwritten) == 0 {
		time.AfterFunc(2*time.Millisecond, func() { c.Send() })
	}
	c.unwritten = f.appendTo(c.unwritten)
}

// NewID returns a name that is unique in this connection.
func (c *Conn) NewID() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last++

	return strconv.Itoa(c.last)
}

// Ask sends frames, to whose headers it adds a receipt, and returns the answer to each: nil, an *Error, ErrUnsent, or
// why there is none.
func (c *Conn) Ask(ctx context.Context, frames ...Frame) []error {
	for _, ctx := range [...]context.Context{ctx, c.ended} {
		if ctx.Err() != nil {
			return slices.Repeat([]error{fmt.Errorf("%w: %w", ErrUnsent, context.Cause(ctx))}, len(frames))
		}
	}

	answers := make([]chan error, len(frames))
	for i, f := range frames {
		answers[i], f.Header["receipt"] = make(chan error, 1), c.NewID()
		c.mu.Lock()
		c.receipts[f.Header["receipt"]] = answers[i]
		c.mu.Unlock()
	}
	c.Send(frames...)

	errs := make([]error, len(frames))
	for i, f := range frames {
		answer := answers[i]
		select {
		case errs[i] = <-answer:
			continue
		case <-ctx.Done():
			errs[i] = fmt.Errorf("no receipt: %w", context.Cause(ctx))
		case <-c.ended.Done():
			errs[i] = context.Cause(c.ended)
		}

		c.mu.Lock()
		delete(c.receipts, f.Header["receipt"])
		c.mu.Unlock()
		if len(answer) > 0 {
			errs[i] = <-answer
		}
	}

	return errs
}

// Subscription returns the SUBSCRIBE frame for these headers. receive gets its messages, one at a time; meanwhile,
// nothing else is read. forget ends that.
func (c *Conn) Subscription(h Header, receive func(Frame)) (subscribe Frame, forget func()) {
	id := c.NewID()
	h["id"] = id
	c.mu.Lock()
	defer c.mu.Unlock()
	c.receivers[id] = receive

	return Frame{Command: "SUBSCRIBE", Header: h}, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.receivers, id)
	}
}

// Close waits up to a second until the broker has read all that was sent. Unacknowledged messages return to their
// queues. A receiver must not call it.
func (c *Conn) Close() { _ = c.CloseWithin(time.Second) }

// CloseWithin is Close with another limit. After an error, the broker may not have read the last frames.
func (c *Conn) CloseWithin(limit time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()

	err := c.Ask(ctx, Frame{Command: "DISCONNECT", Header: Header{}})[0]
	c.Fail(net.ErrClosed)
	c.loops.Wait()

	return err
}
