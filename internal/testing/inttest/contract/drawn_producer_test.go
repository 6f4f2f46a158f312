package contract

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os/exec"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// pythonBridge passes JSON on with other spacing, order and escapes, a byte order mark, and compression.
const pythonBridge = `
import gzip, json, sys
text = json.dumps(json.load(sys.stdin.buffer), sort_keys=True, indent=2)
sys.stdout.buffer.write(gzip.compress(text.encode("utf-8-sig")))`

func (s *drawnService) original(order string) amqp.Publishing {
	p := amqp.Publishing{
		ContentType: "application/json",
		Headers:     amqp.Table{"order": order},
		Body:        fmt.Appendf(nil, `{"total":9007199254740992,"order":%q,"name":"André"}`, order),
	}

	s.number(p.Headers, order)

	switch {
	case s.has("key=event_id"):
		p.Headers["event_id"] = order
	case s.has("key=cloudevent"):
		p.ContentType = "application/cloudevents+json"
		p.Body = fmt.Appendf(nil, `{"specversion":"1.0","type":"paid","source":"/web","id":%q,"data":%s}`, order, p.Body)
	}
	return p
}

func (s *drawnService) copyOf(order string) amqp.Publishing { return s.reshape(s.original(order)) }

// changed is a copy with another total, which is the same float64.
func (s *drawnService) changed(order string) amqp.Publishing {
	p := s.original(order)
	p.Body = bytes.Replace(p.Body, []byte("992"), []byte("993"), 1)
	return s.reshape(p)
}

// reshape gives a message the drawn form, and keeps its meaning.
func (s *drawnService) reshape(p amqp.Publishing) amqp.Publishing {
	var err error
	switch {
	case s.has("copy=bom"):
		p.Body = append([]byte("\uFEFF"), p.Body...)
	case s.has("copy=gzip"):
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		w.Write(p.Body)
		err = w.Close()
		p.Body, p.ContentEncoding = packed.Bytes(), "gzip"
	case s.has("copy=member-order"):
		var members map[string]json.RawMessage
		check(s.t, json.Unmarshal(p.Body, &members))
		p.Body, err = json.Marshal(members)
	case s.has("copy=header-case") && s.has("key=event_id"):
		p.Headers["EVENT_ID"] = p.Headers["event_id"]
		delete(p.Headers, "event_id")
	case s.has("copy=header-case"):
		p.ContentType = "Application" + p.ContentType[len("application"):] + "; charset=UTF-8"
	case s.has("copy=python"):
		testkit.Program(s.t, "python3")
		python := exec.Command("python3", "-S", "-c", pythonBridge)
		python.Stdin = bytes.NewReader(p.Body)
		p.Body, err = python.Output()
	}
	check(s.t, err)
	return p
}

func digest(body []byte) string { return fmt.Sprintf("%x", sha256.Sum256(body)) }

// send publishes orders without any code of ours, each with a new message ID.
func (s *drawnService) send(all ...amqp.Publishing) {
	ch, topic := s.channel(), s.topic("orders")
	for _, p := range all {
		p.MessageId, p.Headers["digest"] = watermill.NewUUID(), digest(p.Body)
		if s.has("producer=watermill-amqp") {
			p = s.throughWatermill(p)
		}

		s.sent.Add(1)
		check(s.t, ch.Publish(s.topics.Exchange(topic), s.topics.RoutingKey(topic), false, false, p))
	}
}

// throughWatermill returns what watermill-amqp sends: its ID is a header, and it names no content encoding.
func (s *drawnService) throughWatermill(p amqp.Publishing) amqp.Publishing {
	msg := message.NewMessage(p.MessageId, p.Body)
	for name, value := range p.Headers {
		msg.Metadata.Set(name, value.(string))
	}

	sent, err := wamqp.DefaultMarshaler{}.Marshal(msg)
	check(s.t, err)
	sent.ContentType = p.ContentType
	return sent
}
