package service

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

type parsedOrder struct {
	ID       string `json:"id"`
	Type     string `json:"type"`
	Customer string `json:"customer"`
	Note     string `json:"note"` // absent, so the codec looks for an envelope
	Lines    []struct {
		Item  string  `json:"item"`
		Count int     `json:"count"`
		Price float64 `json:"price"`
	} `json:"lines"`
}

// orderOfSize returns an order with as many lines as fit, and spaces for the rest.
func orderOfSize(size int) []byte {
	body := []byte(`{"id":"o-1","type":"placed","customer":"Käthe","address":{"street":"Jalan Braga 7","city":"Bandung"},"lines":[`)
	for n := 0; len(body) < size-64; n++ {
		body = fmt.Appendf(body, `{"item":"desk lamp, model %d","count":%d,"price":19.90},`, 1000+n, 1+n%9)
	}

	return fmt.Appendf(body[:len(body)-1], "]%*s", size-len(body), "}")
}

// BenchmarkParsing does all that a service does with the body of a message: type, key, both hashes, the handler's copy,
// and decoding. "by hand" is json.Unmarshal and SHA-256.
func BenchmarkParsing(b *testing.B) {
	plain := Topic[parsedOrder]{Name: "orders"}
	typed := Topic[parsedOrder]{Name: "orders", Type: "placed", TypeFrom: "json:/type"}
	cases := []struct {
		name  string
		parse func(msg *message.Message) error
	}{
		{"by hand", func(msg *message.Message) error {
			sha256.Sum256(msg.Payload)
			return json.Unmarshal(msg.Payload, new(parsedOrder))
		}},
		{"json key", parser(plain, Options{Key: "json:/id"})},
		{"type in the body", parser(typed, Options{Key: "json:/id"})},
		{"KeyBy and FingerprintBy", parser(plain, Options{
			KeyFunc:     plain.KeyBy("id", func(o parsedOrder) string { return o.ID }),
			Fingerprint: plain.FingerprintBy(func(o parsedOrder) any { return o.Customer }),
		})},
	}

	for _, c := range cases {
		for _, kB := range []int{1, 10} {
			b.Run(fmt.Sprintf("%s/%d kB", c.name, kB), func(b *testing.B) {
				msg := message.NewMessage("1", orderOfSize(kB*1000))
				b.SetBytes(int64(len(msg.Payload)))
				b.ReportAllocs()
				for b.Loop() {
					if err := c.parse(msg); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}

// parser takes the steps of the stack for a handler, without the database.
func parser[T any](topic Topic[T], o Options) func(msg *message.Message) error {
	app := new(App)
	Handle(app, topic, func(context.Context, T) error { return nil }, o)
	r := app.routes[0]

	return func(msg *message.Message) error {
		if _, err := inbox.ReadKey(r.Config.Key, viewOf(msg)); err != nil {
			return err
		}

		if r.Config.Fingerprint != nil {
			r.Config.Fingerprint.Fingerprint(msg)
		} else {
			inbox.Fingerprint(msg.Payload)
		}
		identity.ContentPrint(viewOf(msg), r.Config.Fingerprint != nil)

		_, err := r.Single(&message.Message{UUID: msg.UUID, Metadata: msg.Metadata, Payload: bytes.Clone(msg.Payload)})
		return err
	}
}
