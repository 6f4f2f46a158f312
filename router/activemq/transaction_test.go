package activemq_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

// hangUpAfter is a STOMP server that sends so many receipts, and then ends the connection.
func hangUpAfter(receipts int) func(net.Conn) {
	return func(conn net.Conn) {
		defer conn.Close()
		fmt.Fprint(conn, "CONNECTED\nversion:1.2\nserver:ActiveMQ/5.17.2\n\n\x00\n")

		left := receipts
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			id, asked := strings.CutPrefix(lines.Text(), "receipt:")
			switch {
			case asked && left > 0:
				left--
				fmt.Fprintf(conn, "RECEIPT\nreceipt-id:%s\n\n\x00\n", id)
			case asked:
				_ = conn.(*net.TCPConn).CloseWrite() // a reset could discard receipts that the client has not read
			}
		}
	}
}

func TestABatchIsConfirmedOnlyByTheReceiptOfItsCommit(t *testing.T) {
	t.Parallel()
	const frames = 4 // BEGIN, SEND, SEND, COMMIT
	for receipts := range frames + 1 {
		want := broker.Unknown
		if receipts == frames {
			want = broker.Confirmed
		}

		b := connect(t, "stomp://"+listen(t, hangUpAfter(receipts)), activemq.Config{Timeout: patience})
		for i, err := range b.ToTopics().PublishEach(t.Context(), "orders", sized(1), sized(1)) {
			if got := broker.ResultOf(err); got != want {
				t.Errorf("after %d receipts, message %d is %s (%v), want %s", receipts, i, got, err, want)
			}
		}
	}
}

func TestFlowControlMakesOnlyItsOwnTopicWait(t *testing.T) {
	t.Parallel()
	ctx, expire := context.WithCancelCause(t.Context())
	defer expire(nil)
	withoutReceipts := func(conn net.Conn) {
		defer conn.Close()
		fmt.Fprint(conn, "CONNECTED\nversion:1.2\nserver:ActiveMQ/5.17.2\n\n\x00\n")
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			if strings.HasSuffix(lines.Text(), "DISCONNECT") {
				return
			}
			if lines.Text() == "destination:/queue/free" {
				expire(context.DeadlineExceeded)
			}
		}
	}
	b := connect(t, "stomp://"+listen(t, withoutReceipts), activemq.Config{Timeout: patience})

	topics := slices.Repeat([]string{"/queue/full", "/queue/free"}, 100) // replies need no statistics
	var msgs []*message.Message
	for _, topic := range topics {
		reply := sized(1)
		reply.Metadata["sekali-reply"] = topic
		msgs = append(msgs, reply)
	}

	for i, err := range port.PublishPage(ctx, b.ToTopics(), topics, msgs) {
		if err == nil || errors.Is(err, letter.ErrNotBegun) != (topics[i] == "/queue/free") {
			t.Fatalf("message %d to %s: %v", i, topics[i], err)
		}
	}
}
