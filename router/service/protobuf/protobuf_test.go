package protobuf_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/apipb"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/typepb"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/protobuf"
)

var _ service.ContentDecoder[*apipb.Api] = protobuf.Codec[*apipb.Api]{}

// withMaps returns a new, equal value each time. It has a map, which is inside an Any.
func withMaps(t *testing.T) *typepb.Option {
	fields := make(map[string]any)
	for i := range 20 {
		fields[strconv.Itoa(i)] = i
	}
	value, err := structpb.NewStruct(fields)
	testkit.Must(t, err)
	packed, err := anypb.New(value)
	testkit.Must(t, err)

	return &typepb.Option{Name: "o-1", Value: packed}
}

func TestAValueWithAMapIsADuplicateOfItself(t *testing.T) {
	outcomes := make(chan inbox.Outcome, 100)
	db := sqliteinbox.Database(testinbox.Open(t, "sqlite", testinbox.NewServiceSource(t, "sqlite")), sqliteinbox.Config{})
	app, err := service.Open(t.Context(), db, service.InProcess, service.Config{
		Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger(),
		Hooks: inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { outcomes <- e.Outcome }},
	})
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	var codec protobuf.Codec[*typepb.Option]
	topics := []service.Topic[*typepb.Option]{
		{Name: "plain", Codec: codec, EventID: (*typepb.Option).GetName},
		{Name: "events", Codec: service.CloudEvents[*typepb.Option]{Data: codec}, EventID: (*typepb.Option).GetName},
	}
	for _, topic := range topics {
		service.Handle(app, topic, func(_ context.Context, got *typepb.Option) error {
			var value structpb.Struct
			if err := got.GetValue().UnmarshalTo(&value); err != nil || len(value.GetFields()) != 20 {
				return inbox.Permanent(errors.New("another value"))
			}
			return nil
		}, service.Options{})
	}
	testkit.Serve(t, app)

	for _, topic := range topics {
		for range 10 {
			testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return topic.Publish(ctx, app, withMaps(t)) }))
		}
		testkit.Until(t, "all are handled", func() bool { return len(outcomes) >= 10 })

		got := make(map[inbox.Outcome]int)
		for range 10 {
			got[<-outcomes]++
		}
		if got[inbox.Processed] != 1 || got[inbox.Duplicate] != 9 {
			t.Errorf("%s: outcomes %v, want one processed and nine duplicates", topic.Name, got)
		}
	}
}

func TestEncodeLeavesItsValueAndRefusesNil(t *testing.T) {
	var codec protobuf.Codec[*typepb.Option]
	v := withMaps(t)
	before := proto.Clone(v)

	_, err := codec.Encode(v)
	if err != nil || !proto.Equal(v, before) {
		t.Errorf("the value has changed (%v)", err)
	}
	if _, err := codec.Encode(nil); err == nil {
		t.Error("nil was encoded")
	}
}

func TestBodiesOfAnotherTypeOrFormatAreRefused(t *testing.T) {
	const shop, kind = "\n\x04shop", "application/x-protobuf"
	codec := protobuf.Codec[*apipb.Api]{Aliases: []string{"old.Api"}}

	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	w.Write([]byte(shop))
	w.Close()

	for _, c := range []struct{ name, body, contentType, gets, refused string }{
		{name: "its own", body: shop, contentType: codec.ContentType(), gets: "shop"},
		{name: "no label", body: shop, gets: "shop"},
		{name: "a client's default label", body: shop, contentType: "text/plain", gets: "shop"},
		{name: "a type URL", body: shop, contentType: kind + `; type="type.googleapis.com/google.protobuf.Api"`, gets: "shop"},
		{name: "an alias", body: shop, contentType: "application/protobuf; proto=old.Api", gets: "shop"},
		{name: "gzip", body: zipped.String(), gets: "shop"},
		{name: "a new field", body: shop + "\xf8\x01\x07", gets: "shop"},
		{name: "only a new field, named", body: "\xf8\x01\x07", contentType: codec.ContentType()},
		{name: "empty, declared", contentType: kind},

		{name: "another name", body: shop, contentType: kind + "; messageType=shop.Refund", refused: "Aliases"},
		{name: "another wire type", body: "\x08\x07\x22\x01v", contentType: kind, refused: "wire type"},
		{name: "another wire type inside", body: shop + "\x12\x02\x08\x07", refused: "google.protobuf.Method.name"},
		{name: "no known field", body: "\xf8\x01\x07", contentType: kind, refused: "no field"},
		{name: "empty", refused: "empty"},
		{name: "JSON", body: `{"name":"shop"}`, refused: "cannot read"},
		{name: "JSON, declared", body: shop, contentType: "application/json", refused: "application/json"},
		{name: "protobuf's JSON", body: `{}`, contentType: "application/protobuf+json", refused: "does not read"},
		{name: "text that parses", body: "hi", contentType: "text/plain", refused: "no field"},
		{name: "Java", body: "\xac\xed\x00\x05sr", refused: "cannot read"},
	} {
		got, err := codec.DecodeContent([]byte(c.body), c.contentType)
		if got.GetName() != c.gets || (err == nil) != (c.refused == "") || err != nil && !strings.Contains(err.Error(), c.refused) {
			t.Errorf("%s: got %v and the error %v, want %q and %q", c.name, got, err, c.gets, c.refused)
		}
	}
}

func TestABodyWithARegistrysPrefixNamesTheRecipe(t *testing.T) {
	_, err := protobuf.Codec[*structpb.Struct]{}.Decode([]byte("\x00\x00\x00\x00\x07\x00"))
	if err == nil || !strings.Contains(err.Error(), "codecs.md#schema-registries") {
		t.Errorf("got %v", err)
	}
}
