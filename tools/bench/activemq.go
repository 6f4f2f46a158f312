package main

import (
	"context"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
)

var activeMQ = &otherBroker{folder: "router/activemq", url: testkit.ActiveMQURL, fill: fillActiveMQ}

// stompPrefetch is what package activemq asks of the broker for 32 workers.
const stompPrefetch = 2 * workers

func dialStomp(ctx context.Context, address string) (*stomp.Conn, error) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	password, _ := u.User.Password()

	return stomp.Dial(ctx, stomp.Node{
		Address: u.Host, Login: u.User.Username(), Passcode: password, Timeout: 15 * time.Second, MaxBody: 1 << 20,
	})
}

// fillActiveMQ sends the same events as on RabbitMQ, as persistent bytes messages. All are stored when it returns.
func fillActiveMQ(ctx context.Context, w work, messages int) error {
	conn, err := dialStomp(ctx, w.Broker)
	if err != nil {
		return err
	}
	defer conn.Close()

	var frames []stomp.Frame
	for _, e := range orders(messages, 0, 0) {
		frames = append(frames, stomp.Frame{Command: "SEND", Body: e.Body, Header: stomp.Header{
			"destination": "/queue/" + w.Queue, "persistent": "true", "event_id": e.MessageId,
			"content-type": e.ContentType, "content-length": strconv.Itoa(len(e.Body)),
		}})
	}

	last := len(frames) - 1 // the broker stores in order, and each receipt costs an fsync
	conn.Send(frames[:last]...)
	return conn.Ask(ctx, frames[last])[0]
}

// byHandStomp is the hand-written claim on the STOMP client of package activemq, and pgx.
func byHandStomp(ctx context.Context, w work) error {
	pool, err := openPgx(ctx, w.Database, workers)
	if err != nil {
		return err
	}
	defer pool.Close()
	conn, err := dialStomp(ctx, w.Broker)
	if err != nil {
		return err
	}

	frames := make(chan stomp.Frame, stompPrefetch)
	subscribe, _ := conn.Subscription(stomp.Header{
		"destination": "/queue/" + w.Queue, "ack": "client-individual", "activemq.prefetchSize": strconv.Itoa(stompPrefetch),
	}, func(f stomp.Frame) { frames <- f })
	conn.Send(subscribe)

	handle := func(f stomp.Frame) error {
		e, err := decode(f.Body)
		if err == nil {
			err = withClaim(context.WithoutCancel(ctx), pool, e) // a shutdown lets it finish
		}
		if err == nil {
			conn.Send(stomp.Frame{Command: "ACK", Header: stomp.Header{"id": f.Header["ack"]}})
			w.settle()
		}
		return err
	}

	var working sync.WaitGroup
	for range w.concurrency() {
		working.Go(func() {
			for f := range frames {
				if err := handle(f); err != nil {
					conn.Fail(err)
				}
			}
		})
	}

	select {
	case <-ctx.Done():
	case <-conn.Ended().Done():
	}
	err = context.Cause(conn.Ended())
	conn.Close() // nothing is received after that
	close(frames)
	working.Wait()

	return err
}
