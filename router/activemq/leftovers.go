package activemq

import (
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
)

// leftoverEvery is how often a session looks whether the messages that it passes over are still there.
const leftoverEvery = 10 * time.Second

// watchLeftovers tells operators about the messages with these IDs, until they or the session are gone.
func (n *session) watchLeftovers(ids []string) {
	tell := func(count int64) {
		history.SetLeftover(&n.broker.leftovers, n.name, fmt.Errorf("ActiveMQ queue %q has messages that STOMP "+
			"cannot carry (%d): take them out with a JMS client, the log has their IDs", n.queue, count))
	}
	tell(int64(len(ids)))

	for backoff.Sleep(n.stopping, leftoverEvery) == nil {
		conn, err := n.broker.dial(n.stopping)
		if err != nil {
			continue
		}

		var left atomic.Int64
		h := stomp.Header{"selector": "JMSMessageID IN (" + strings.Join(ids, ",") + ")"}
		err = n.broker.browse(n.stopping, conn, n.queue, h, func(stomp.Frame) { left.Add(1) })
		conn.Close()

		switch {
		case err != nil:
		case left.Load() > 0:
			tell(left.Load())
		default:
			history.SetLeftover(&n.broker.leftovers, n.name, nil)
			return
		}
	}
}
