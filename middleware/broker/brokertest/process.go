package brokertest

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// The environment of a consumer process.
const (
	addressVariable = "SEKALI_BROKERTEST_ADDRESS"
	topicVariable   = "SEKALI_BROKERTEST_TOPIC"
)

// What a consumer process prints before the UUID of a message.
const (
	saysHolds = "brokertest holds "
	saysAcks  = "brokertest acks "
)

// ParentAddress returns Config.Address in a process that the suite has started to kill it. Otherwise it returns "".
func ParentAddress() string { return os.Getenv(addressVariable) }

// needsProcesses comes first in a test that kills a consumer. In the consumer process, it does not return.
func (h *harness) needsProcesses() {
	h.needsTwoConnections()

	switch parent := ParentAddress(); {
	case parent == "" && h.config.Address == "":
		h.Skip("set Config.Address to have a consumer process killed")
	case parent == "":
	case parent != h.config.Address:
		h.Fatalf("the consumer process has another Config.Address than its parent: use brokertest.ParentAddress, unless it is empty")
	default:
		h.topic = os.Getenv(topicVariable)
		orphaned := make(chan struct{})
		go func() {
			_, _ = io.Copy(io.Discard, os.Stdin)
			close(orphaned)
		}()
		consume(h.subscribe(broker.SubscriberConfig{Concurrency: concurrency}), os.Stdout, orphaned)
		h.SkipNow()
	}
}

// consume is the consumer process. It holds its first message and acks the next two, which must not ack the first one
// with them. It holds all others.
func consume(sub *subscription, out io.Writer, end <-chan struct{}) {
	var first string
	for acks := 2; ; {
		select {
		case msg, open := <-sub.messages:
			switch {
			case !open:
				return
			case first == "":
				first = msg.UUID
				_, _ = fmt.Fprintln(out, saysHolds+msg.UUID)
			case acks > 0 && msg.UUID != first:
				acks--
				_, _ = fmt.Fprintln(out, saysAcks+msg.UUID)
				msg.Ack()
			}
		case <-end:
			return
		}
	}
}

// startProcess runs this test again, as the consumer of the topic. out ends with the process.
func startProcess(h *harness) (out io.Reader, kill func()) {
	program, err := os.Executable()
	h.must("find the test binary", err)

	only := "^" + strings.ReplaceAll(regexp.QuoteMeta(h.Name()), "/", "$/^") + "$"
	child := exec.CommandContext(h.Context(), program, "-test.run="+only)
	child.Env = append(os.Environ(), addressVariable+"="+h.config.Address, topicVariable+"="+h.topic, "TMPDIR="+h.TempDir())
	reader, writer := io.Pipe()
	child.Stdout, child.Stderr, child.WaitDelay = writer, writer, time.Second
	_, err = child.StdinPipe() // it ends with this process
	h.must("connect to the consumer process", err)
	h.must("start the consumer process", child.Start())

	go func() { _ = writer.CloseWithError(child.Wait()) }()

	return reader, func() { _ = child.Process.Kill() }
}

// killConsumer starts a consumer process, lets it hold messages for a while, and kills it. It returns the first
// message that the process held, and the messages that it acked.
func (h *harness) killConsumer(after time.Duration) (first string, acked []string) {
	h.Helper()
	out, kill := h.start(h)

	var log strings.Builder
	var reading sync.WaitGroup
	holds := make(chan bool, 1)
	reading.Go(func() {
		defer close(holds)
		for lines := bufio.NewReader(out); ; {
			line, err := lines.ReadString('\n')
			if _, id, ok := strings.Cut(line, saysAcks); ok {
				acked = append(acked, strings.TrimSpace(id))
			} else if _, id, ok := strings.Cut(line, saysHolds); ok {
				first = strings.TrimSpace(id)
				holds <- true
			}
			if log.WriteString(line); err != nil {
				return
			}
		}
	})

	held := false
	select {
	case held = <-holds:
	case <-time.After(time.Minute + h.config.timeout()): // your test begins again first
	}
	if held {
		select {
		case <-holds: // it has ended by itself
			held = false
		case <-time.After(after):
		}
	}

	kill()
	reading.Wait()
	if !held {
		h.Fatalf("the consumer process did not hold a message until it was killed:\n%s", log.String())
	}

	return first, acked
}
