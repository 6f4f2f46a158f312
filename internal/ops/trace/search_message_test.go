package trace

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// BenchmarkExamine searches a letter that lacks the text, as almost all letters of a full search do.
func BenchmarkExamine(b *testing.B) {
	const line = `{"sku":"AB-1021","name":"Blue Widget","quantity":2,"price":19.99},`
	m := letter.Searchable{
		Names: []letter.Named{{Name: "key", Text: "order-17"}, {Name: "UUID", Text: "01a2f717-77e5-7494-b704-0cda88d63763"}},
		Error: "reserve stock: item AB-1021 is unknown",
		Headers: map[string]any{
			wire.HeaderReason: "reserve stock: item AB-1021 is unknown", wire.HeaderConsumer: "orders", wire.HeaderQueue: "orders",
			wire.HeaderLetterKey: "order-17", wire.HeaderClaimedAt: "2027-01-08T20:57:22Z", "attempts": int64(12),
		},
		Body: []byte(`{"id":"order-17","lines":[` + strings.Repeat(line, 15) + `{}]}`),
	}

	for _, text := range []string{"7700123456", "Ada@example.com"} {
		b.Run(text, func(b *testing.B) {
			t := newTerm(text)
			b.ReportAllocs()
			for b.Loop() {
				if t.examine(m).found {
					b.Fatal("the text is found")
				}
			}
		})
	}
}
