package service_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

var lamp = Order{ID: "o-1", Item: "lamp"}

func TestCloudEventsAreReadInEachMode(t *testing.T) {
	with := func(members string) string { return "{" + attributes + members + "}" }
	readings := []reading{
		{name: "Knative", body: lampJSON, headers: []string{"specversion", "1.0", "type", "placed"}, handler: asEvent, gets: lampJSON},
		{name: "structured with headers", body: with(`,"data":` + lampJSON), headers: slices.Concat(structured, []string{"ce-id", "e"}), handler: asEvent, gets: lampJSON},
		{name: "text", body: with(`,"datacontenttype":"text/plain","data":"7"`), handler: as(service.CloudEvents[string]{}), gets: `"7"`},
		{name: "XML", body: with(`,"datacontenttype":"text/xml","data":"<a/>"`), handler: as(service.CloudEvents[[]byte]{}), gets: `"PGEvPg=="`},
		{name: "a signal", body: with(""), handler: as(service.CloudEvents[struct{}]{}), gets: `{}`},
		{
			name: "an envelope as data", body: with(`,"data":{"schema":{},"payload":` + lampJSON + `}`),
			handler: as(service.CloudEvents[Order]{Data: service.JSONAt[Order]("/payload")}), gets: lampJSON,
		},
		{name: "an undeclared envelope as data", body: with(`,"data":{"payload":` + lampJSON + `}`), handler: asEvent, refused: "CloudEvents.Data"},
		{name: "no data", body: with(`,"data":null`), handler: asEvent, refused: "has no data"},
		{name: "no event", body: `{"data":` + lampJSON + `}`, handler: asEvent, refused: "no CloudEvent"},
		{name: "both forms", body: with(`,"data":{},"data_base64":"e30="`), handler: asEvent, refused: "both"},
		{name: "data twice", body: with(`,"data":{},"data":{}`), handler: asEvent, refused: "twice"},
		{name: "broken base64", body: with(`,"data_base64":"%"`), handler: asEvent, refused: "not base64"},
		{name: "a batch", body: "[]", headers: []string{contentType, "application/cloudevents-batch+json"}, handler: asEvent, refused: "one event in each"},
	}
	for _, prefix := range []string{"cloudEvents:", "cloudEvents_", "ce-", "ce_", "Ce-"} {
		readings = append(readings, reading{name: prefix, body: lampJSON, headers: []string{prefix + "type", "placed"}, handler: asEvent, gets: lampJSON})
	}

	checkReadings(t, readings)
}

func TestCloudEventsAreDispatchedByTypeAndRepublishedAsDuplicates(t *testing.T) {
	t.Parallel()
	paid := service.Topic[Order]{Name: "orders", Type: "paid", Codec: service.CloudEvents[Order]{}, EventID: func(o Order) string { return o.ID }}
	cancelled := service.Topic[Order]{Name: "orders", Type: "cancelled", Codec: service.CloudEvents[Order]{}}

	e := openEffects(t, service.InProcess, service.Config{})
	o := service.Options{Key: "cloudevents"}
	service.Handle(e.App, paid, e.writes("ship"), o)
	service.Handle(e.App, cancelled, e.writes("refund"), o)
	start(t, e.App)

	for range 3 {
		e.inTx(func(ctx context.Context) error { return paid.Publish(ctx, e.App, lamp) })
	}
	e.raw("orders", `{"specversion":"1.0","id":"2","source":"/a","type":"cancelled","data":{"id":"2"}}`, structured...)
	e.raw("orders", `{"id":"3"}`, "ce-id", "3", "ce-source", "/a", "ce-type", "cancelled")
	e.raw("orders", `{"id":"4"}`, "ce-id", "4", "ce-source", "/a", "ce-type", "returned")

	testkit.Says(t, e.ends(1, "ship o-1", "refund 2", "refund 3"), `the type "returned"`)
}

func TestTheIDOfACloudEventIsItsEventID(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	service.Handle(e.App, service.Topic[struct{ ID, Source, Type string }]{Name: "new orders"},
		func(ctx context.Context, got struct{ ID, Source, Type string }) error {
			return e.write(ctx, got.Source, got.Type, fmt.Sprint(got.ID == service.Metadata(ctx).Get("event_id")))
		}, service.Options{})
	start(t, e.App)

	plain := service.Topic[Order]{Name: "new orders", Codec: service.CloudEvents[Order]{}}
	chosen := service.Topic[Order]{
		Name: "new orders", Type: "placed", Codec: service.CloudEvents[Order]{Source: "urn:shop"}, EventID: func(o Order) string { return o.ID },
	}
	e.inTx(func(ctx context.Context) error {
		return errors.Join(plain.Publish(ctx, e.App, lamp), plain.Publish(ctx, e.App, lamp), chosen.Publish(ctx, e.App, lamp))
	})

	e.ends(0, "/new%20orders new orders true", "/new%20orders new orders true", "urn:shop placed true")

	plain.Codec = service.CloudEvents[Order]{Source: "my shop"}
	_, err := plain.Message(t.Context(), lamp)
	mentions(t, err, "no URI reference")
}

func TestJSONAtWritesWhatItReads(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ pointer, typeFrom, want string }{
		{"", "", lampJSON},
		{"/payload/a~1b", "", `{"payload":{"a/b":` + lampJSON + `}}`},
		{"/1", "", `[null,` + lampJSON + `]`},
		{"/data", "json:/pattern", `{"data":` + lampJSON + `,"pattern":"placed"}`},
		{"/message", "json:/messageType/0", `{"message":` + lampJSON + `,"messageType":["placed"]}`},
	} {
		topic := service.Topic[Order]{Name: "orders", Type: "placed", TypeFrom: c.typeFrom, Codec: service.JSONAt[Order](c.pointer)}
		msg, err := topic.Message(t.Context(), lamp)
		testkit.Must(t, err)

		if got, err := topic.Codec.Decode(msg.Payload); string(msg.Payload) != c.want || got != lamp {
			t.Errorf("%q: wrote %s and read %v (%v), want %s", c.pointer, msg.Payload, got, err, c.want)
		}
	}

	defer func() { testkit.Says(t, fmt.Sprint(recover()), "must begin with a slash") }()
	service.JSONAt[Order]("data")
}

func TestTheTypeAMQP10IsNoTypeToIgnore(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	service.Handle(e.App, orderPaid, e.writes("ship"), service.Options{IgnoreOtherTypes: true})
	start(t, e.App)

	e.raw("orders", "\x00Sw\xa1\x1a"+lampJSON, rabbit.MetadataType, "amqp-1.0")

	testkit.Says(t, e.ends(1), "has no type")
}

// Whatever the body, a codec does not panic, and JSON at a pointer is read as encoding/json reads it.
func FuzzCodecs(f *testing.F) {
	for _, body := range []string{
		massTransit, lampJSON, "{" + attributes + `,"data_base64":"` + lampBase64 + `"}`, `[[{}],{"a":NaN},"[1.0]"]`,
		`{"data":"{\"id\":\"\ud83d\"}"}`, `{"data":""}`, ` [ ] `, "{\"data\":{\"id\":\"\xe4\"}}", `{"data":[{"body":"e30="}]}`,
	} {
		f.Add([]byte(body))
	}

	f.Fuzz(func(t *testing.T, body []byte) {
		service.CloudEvents[line]{}.Decode(body)
		service.CloudEvents[[]*noted]{}.Decode(body)
		service.CloudEvents[line]{}.Decode([]byte("{" + attributes + `,"data":` + string(body) + "}"))
		service.JSONAt[[]line]("/0").Decode(body)

		got, err := service.JSONAt[Order]("/data").Decode(body)
		var members map[string]json.RawMessage
		var want Order
		if err == nil && json.Unmarshal(body, &members) == nil && json.Unmarshal(members["data"], &want) == nil && got != want {
			t.Errorf("read %v, want %v", got, want)
		}
	})
}
