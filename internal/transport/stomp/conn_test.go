package stomp

import (
	"context"
	"errors"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestAMissingHeartbeatIsATimeout(t *testing.T) {
	ours, theirs := net.Pipe()
	defer ours.Close()
	defer theirs.Close()

	in := &watched{Conn: ours, silence: time.Millisecond}
	if _, err := in.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("got %v, want a timeout", err)
	}
}

func TestAFailedWriteLetsASlowReaderSayWhy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, theirs := net.Pipe()
		theirs.Close()
		c := &Conn{socket: ours, timeout: 15 * time.Second, wake: make(chan struct{}, 1)}
		c.ended, c.end = context.WithCancelCause(t.Context())
		time.AfterFunc(time.Second, func() { c.Fail(ErrTooLarge) }) // the reader, on a busy machine

		c.Send(Frame{Command: "SEND"})
		c.Fail(c.write())
		if cause := context.Cause(c.Ended()); !errors.Is(cause, ErrTooLarge) {
			t.Errorf("the cause is %v, want the broker's reason", cause)
		}
	})
}
