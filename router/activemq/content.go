package activemq

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

const (
	// transformation makes the broker write a MapMessage as XML. It then changes the header to isMap, or to isObject.
	transformation = "jms-xml"
	isMap          = "jms-map-xml"
	isObject       = "jms-object-xml"

	// maxPassedOver keeps the selector within one header, and the messages within the queue's first page.
	maxPassedOver = 100
	maxID         = 90
)

var (
	errEmpty  = errors.New("it is a StreamMessage or BlobMessage, or has no body")
	errObject = errors.New("it is an ObjectMessage")
)

// content returns the payload of a frame, or why it did not arrive whole.
//
// A MapMessage arrives empty, unless the subscription asks for a transformation. But then an ObjectMessage whose class
// the broker does not have ends the connection, at each delivery. So a session begins without it, and browses for each
// empty message on a second connection. Once more maps have come than were prefetched, the next session transforms,
// until its connection breaks.
func (n *session) content(f stomp.Frame) (payload []byte, isText bool, err error) {
	_, sized := f.Header["content-length"]
	browse := !n.transformed && !sized && len(f.Body) == 0 && f.Damage == ""
	if browse {
		if f, err = n.browseFor(f.Header["message-id"]); err != nil {
			return nil, false, err
		}
	}

	form := "" // otherwise the header is a producer's property
	if browse || n.transformed {
		form = f.Header["transformation"]
	}

	switch {
	case f.Damage != "":
		return nil, false, errors.New(f.Damage)
	case sized:
		return f.Body, false, nil
	case len(f.Body) == 0:
		return nil, false, errEmpty
	case form == isObject:
		return nil, false, errObject
	case form != isMap:
		return fromModifiedUTF8(f.Body), true, nil
	}

	if n.browsed++; browse && n.browsed > n.prefetch {
		n.transforms = true
		n.renew(0)
	}
	payload, err = mapToJSON(f.Body)

	return payload, true, err
}

// browseFor returns a message with the transformation. It tries twice, because a connection can also break by chance.
func (n *session) browseFor(id string) (found stomp.Frame, err error) {
	for range 2 {
		if n.side == nil {
			if n.side, err = n.broker.dial(n.stopping); err != nil {
				if n.stopping.Err() == nil { // that says nothing about the message
					n.conn.Fail(err)
					n.stop()
				}
				return found, err
			}
		}

		frames := make(chan stomp.Frame, 1)
		h := stomp.Header{"selector": "JMSMessageID = " + jmsmeta.Quote(id), "transformation": transformation}
		err = n.broker.browse(n.stopping, n.side, n.queue, h, func(f stomp.Frame) {
			if len(frames) == 0 {
				frames <- f
			}
		})
		switch {
		case len(frames) > 0:
			return <-frames, nil
		case err == nil:
			return found, errors.New("it arrived without a body, and a browser does not find it")
		}

		n.side.Close()
		n.side = nil
	}

	return found, fmt.Errorf("%w, or a MapMessage and the broker lacks XStream (%w)", errObject, err)
}

// giveBack leaves a message that did not arrive whole with the broker.
//
// NACK moves it to the broker's dead letter queue. But that drops a message that is not persistent, and one whose ID
// it has seen: from another queue of a virtual topic, or before an operator sent it back. These stay where they are,
// and the next session's selector passes over them.
func (n *session) giveBack(f stomp.Frame, why error) {
	id, ack := f.Header["message-id"], f.Header["ack"]
	log := func(where string) {
		n.broker.config.Logger.Error("a message cannot be read over STOMP, and stays in the broker: take it out with a JMS client, "+
			"and let its producer send text, bytes or a map", "jms_message_id", id, "queue", n.queue, "stays_in", where, "why", why)
	}

	moved := f.Header["original-destination"] != ""
	if n.topic != "" && n.broker.dlq != noDLQ && f.Header["persistent"] == "true" && !moved && n.broker.virtual(n.topic) == "" && ack != "" {
		n.conn.Send(stomp.Frame{Command: "NACK", Header: stomp.Header{"id": ack}})
		log(strings.Replace(n.broker.dlq, "*", n.queue, 1))
		if f.Damage != "" { // a wrong length may have swallowed the next frames
			n.renew(0)
		}
		return
	}

	log(n.queue)
	wait := time.Second // for more of them
	if literal := jmsmeta.Quote(id); n.canPassOver(literal) {
		n.passedOver = append(n.passedOver, literal)
	} else {
		wait = time.Minute
		n.overflow.Tell(fmt.Sprintf("ActiveMQ queue %q has too many messages that STOMP cannot carry, "+
			"and they block it: take them out with a JMS client", n.queue))
	}
	n.renew(wait)
}

// renew replaces the session after a while.
func (n *session) renew(wait time.Duration) {
	if n.renewal == nil {
		n.renewal = time.AfterFunc(wait, n.stop)
	}
}
