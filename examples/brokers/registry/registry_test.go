//go:build long

package registry_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"
	"google.golang.org/protobuf/types/known/typepb"

	"github.com/sekali-mq/sekali/examples/brokers/registry"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// format has two versions of a schema. Its bodies are written without the recipe's libraries, for IDs and amounts that
// are short enough for varints of one byte.
type format[T any] struct {
	subject string
	codec   func(*sr.Client) *registry.Codec[T]
	order   func(T) Order
	v1, v2  func(Order) string
}

func framed(id byte, data string, args ...any) string {
	return string([]byte{0, 0, 0, 0, id}) + fmt.Sprintf(data, args...)
}

var (
	avroFormat = format[Order]{
		subject: "avro",
		codec:   func(c *sr.Client) *registry.Codec[Order] { return registry.Avro[Order](c, avro.MustParse(orderSchema)) },
		order:   func(o Order) Order { return o },
		v1:      func(o Order) string { return framed(1, "%c%s%c", 2*len(o.ID), o.ID, 2*o.Cents) },
		v2:      func(o Order) string { return framed(2, "\x02%c%c%s", 2*o.Cents, 2*len(o.ID), o.ID) },
	}
	protobufFormat = format[*typepb.EnumValue]{
		subject: "protobuf",
		codec:   registry.Protobuf[*typepb.EnumValue],
		order:   func(v *typepb.EnumValue) Order { return Order{v.GetName(), int64(v.GetNumber())} },
		v1:      func(o Order) string { return framed(3, "\x00\x0a%c%s\x10%c", len(o.ID), o.ID, o.Cents) },
		v2:      func(o Order) string { return framed(4, "\x02\x02\x48\x01\x10%c\x0a%c%s", o.Cents, len(o.ID), o.ID) },
	}
	jsonFormat = format[Order]{
		subject: "json",
		codec:   registry.JSON[Order],
		order:   func(o Order) Order { return o },
		v1:      func(o Order) string { return framed(5, `{"id":%q,"cents":%d}`, o.ID, o.Cents) },
		v2:      func(o Order) string { return framed(6, `{"gift":true,"cents":%d,"id":%q}`, o.Cents, o.ID) },
	}
)

// startRegistry has the schemas of all formats. Each second version adds a field; Avro's refers to another subject, and
// Protobuf's moves the message.
func startRegistry(t *testing.T) (*srfake.Registry, *sr.Client) {
	fake := srfake.New()
	t.Cleanup(fake.Close)

	fake.SeedSchema("channel", 1, 9, sr.Schema{Schema: `{"type": "enum", "name": "shop.Channel", "symbols": ["WEB", "APP"]}`})
	fake.SeedSchema("avro", 1, 1, sr.Schema{Schema: orderSchema})
	fake.SeedSchema("avro", 2, 2, sr.Schema{
		Schema: `{"type": "record", "name": "shop.Order", "fields": [{"name": "channel", "type": "shop.Channel", "default": "WEB"},
			{"name": "cents", "type": "long"}, {"name": "id", "type": "string"}]}`,
		References: []sr.SchemaReference{{Name: "shop.Channel", Subject: "channel", Version: 1}},
	})

	const (
		file   = `syntax = "proto3"; package google.protobuf; `
		fields = `string name = 1; int32 number = 2;`
	)
	fake.SeedSchema("protobuf", 1, 3, sr.Schema{Type: sr.TypeProtobuf, Schema: file + "message EnumValue {" + fields + "}"})
	fake.SeedSchema("protobuf", 2, 4, sr.Schema{
		Type: sr.TypeProtobuf, Schema: file + "message Refund {" + fields + "} message EnumValue {" + fields + " bool gift = 9;}",
	})

	fake.SeedSchema("json", 1, 5, sr.Schema{Type: sr.TypeJSON, Schema: `{"required": ["id", "cents"]}`})
	fake.SeedSchema("json", 2, 6, sr.Schema{
		Type: sr.TypeJSON, Schema: `{"required": ["id", "cents"], "properties": {"gift": {"type": "boolean"}}}`,
	})

	client, err := sr.NewClient(sr.URLs(fake.URL()))
	testkit.Must(t, err)

	return fake, client
}

func TestPublishingNeedsTheRegistryOnlyAtStart(t *testing.T) {
	t.Parallel()
	o := Order{"a", 7}
	avroFormat.publishes(t, 1, o, avroFormat.v1(o))
	jsonFormat.publishes(t, 1, o, jsonFormat.v1(o))
	protobufFormat.publishes(t, 1, &typepb.EnumValue{Name: "a", Number: 7}, protobufFormat.v1(o))
	protobufFormat.publishes(t, 2, &typepb.EnumValue{}, framed(4, "\x02\x02"))
}

func (f format[T]) publishes(t *testing.T, version int, v T, want string) {
	fake, client := startRegistry(t)
	codec := f.codec(client)
	_, err := codec.Encode(v)
	testkit.Says(t, fmt.Sprint(err), "PublishAs")

	testkit.Must(t, codec.PublishAs(t.Context(), f.subject, version))
	fake.Close()
	if got, err := codec.Encode(v); string(got) != want {
		t.Errorf("%s: got %q (%v), want %q", f.subject, got, err, want)
	}
}

func TestAWrongRecordIsNoOutage(t *testing.T) {
	t.Parallel()
	o := Order{"a", 7}
	avroFormat.refuses(t, map[string]string{
		"":                     "zero byte",
		`{"id":"a"}`:           "zero byte",
		"\x00\xff\xff\xff\xff": "zero byte",
		framed(77, ""):         "same registry",
		framed(9, "\x00"):      "compatible",
		framed(1, "\x08a"):     "schema ID 1",
		avroFormat.v1(o) + "x": "follow the value",
		jsonFormat.v1(o):       "format is JSON",
	})
	protobufFormat.refuses(t, map[string]string{framed(4, "\x00\x0a\x01a"): "another message", framed(4, ""): "index"})
	jsonFormat.refuses(t, map[string]string{framed(5, "null"): "null", framed(5, `{"id":"a"`): "syntax"})
}

func (f format[T]) refuses(t *testing.T, causes map[string]string) {
	_, client := startRegistry(t)
	codec := f.codec(client)
	for body, want := range causes {
		_, err := codec.Decode([]byte(body))
		testkit.Says(t, fmt.Sprint(err), want)
		if _, outage := inbox.RetryDelay(err); outage {
			t.Errorf("%q would pause the consumer: %v", body, err)
		}
	}
}

func TestEachOtherFailureOfTheRegistryIsAnOutage(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/schemas/ids/2", "/subjects/channel/versions/1"} {
		for _, status := range []int{0, 200, 401, 403, 404, 429, 503} {
			fake, client := startRegistry(t)
			fake.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
				if r.URL.Path != path {
					return false
				}
				if status == 0 {
					panic(http.ErrAbortHandler) // cuts the connection
				}
				http.Error(w, "<html>a proxy's page</html>", status)
				return true
			})

			_, err := avroFormat.codec(client).Decode([]byte(avroFormat.v2(Order{"a", 7})))
			if _, outage := inbox.RetryDelay(err); !outage {
				t.Errorf("status %d for %s is no outage: %v", status, path, err)
			}
		}
	}
}
