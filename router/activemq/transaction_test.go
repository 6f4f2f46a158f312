package activemq_test

import (
	"bufio"
	"fmt"
	"net"
	"strings"
	"testing"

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
