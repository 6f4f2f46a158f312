package service_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	massTransit = `{
  "messageId": "181c0000-6393-3630-36a4-08daf4e7c6da", "requestId": null, "correlationId": null,
  "conversationId": "181c0000-6393-3630-4e1f-08daf4e7c6dc", "initiatorId": null,
  "sourceAddress": "rabbitmq://localhost/shop_bus?temporary=true", "destinationAddress": "rabbitmq://localhost/Shop:OrderPlaced",
  "responseAddress": null, "faultAddress": null, "messageType": ["urn:message:Shop:OrderPlaced"],
  "message": {"id": "o-1", "item": "lamp"},
  "expirationTime": null, "sentTime": "2026-12-17T10:00:00.1234567Z", "headers": {},
  "host": {"machineName": "web-1", "processName": "Shop", "processId": 7, "massTransitVersion": "8.3.0.0"}
}`
	changeEvent = `{"before":%s,"after":%s,"source":{"version":"3.0.0.Final","connector":"postgresql","name":"shop",` +
		`"ts_ms":1,"snapshot":"false","db":"shop","table":"orders","txId":7,"lsn":24023128},"transaction":null,"op":%q,"ts_ms":2}`
	withSchema = `{"schema":{"type":"struct","fields":[{"type":"struct","fields":[{"type":"string","optional":false,` +
		`"field":"id"}],"optional":true,"name":"shop.orders.Value","field":"before"}],"name":"shop.orders.Envelope"},"payload":%s}`
	celeryEmbed = `{"callbacks": null, "errbacks": null, "chain": null, "chord": null}`
	attributes  = `"specversion":"1.0","id":"e-1","source":"/shop","type":"order.placed","time":"2026-12-17T10:00:00.000Z"`
)

var (
	structured = []string{contentType, "application/cloudevents+json; charset=utf-8"}
	lampBase64 = base64.StdEncoding.EncodeToString([]byte(lampJSON))
	asEvent    = as(service.CloudEvents[Order]{})
)

func at(pointer string) handlerOf { return as(service.JSONAt[Order](pointer)) }

// wrapped returns two readings: the default codec names the codec for a pointer, which reads the value.
func wrapped(name, body, pointer string, headers ...string) []reading {
	return []reading{
		{name: name, body: body, headers: headers, refused: "service.JSONAt[service_test.Order](" + strconv.Quote(pointer) + ")"},
		{name: name + ", with the codec", body: body, headers: headers, handler: at(pointer), gets: lampJSON},
	}
}

func event(name, members string, headers ...string) []reading {
	body := "{" + attributes + "," + members + "}"
	return []reading{
		{name: name, body: body, headers: headers, refused: "service.CloudEvents[service_test.Order]{}"},
		{name: name + ", with the codec", body: body, headers: headers, handler: asEvent, gets: lampJSON},
	}
}

func TestBodiesOfOtherProducersAreDecodedOrRefusedWithTheCodec(t *testing.T) {
	testkit.FullOnly(t)
	type change struct {
		Op     string `json:"op"`
		Before *Order `json:"before"`
		After  *Order `json:"after"`
	}
	var (
		inserted = fmt.Sprintf(changeEvent, "null", lampJSON, "c")
		updated  = fmt.Sprintf(changeEvent, `{"id":"o-1","item":"desk"}`, lampJSON, "u")
		deleted  = fmt.Sprintf(changeEvent, `{"id":"o-1","item":""}`, "null", "d")
		celery   = []string{contentType, "application/json", wire.MetadataContentEncoding, "utf-8", "lang", "py", "task", "shop.ship"}
		spring   = []string{contentType, "application/json", wire.MetadataContentEncoding, "UTF-8", "__TypeId__", "com.shop.Order"}
		nsb      = []string{contentType, "application/json", "NServiceBus.EnclosedMessageTypes", "Shop.OrderPlaced"}
	)

	checkReadings(t, slices.Concat(
		wrapped("MassTransit", massTransit, "/message", contentType, "application/vnd.masstransit+json"),
		wrapped("NestJS emit", `{"pattern":"order_placed","data":`+lampJSON+`}`, "/data"),
		wrapped("NestJS send", `{"pattern":{"cmd":"ship"},"data":`+lampJSON+`,"id":"3f1c"}`, "/data"),
		wrapped("NestJS with a string", `{"pattern":"order_placed","data":`+strconv.Quote(lampJSON)+`}`, "/data"),
		wrapped("Debezium insert", inserted, "/after"),
		wrapped("Debezium update", updated, "/after"),
		wrapped("Debezium with schema", fmt.Sprintf(withSchema, updated), "/payload/after"),
		wrapped("Debezium's outbox router", `{"schema":{"type":"string"},"payload":`+strconv.Quote(lampJSON)+`}`, "/payload"),
		wrapped("Debezium's outbox router without schema", strconv.Quote(lampJSON), ""),
		wrapped("Celery kwargs", `[[], `+lampJSON+`, `+celeryEmbed+`]`, "/1", celery...),
		wrapped("Celery args", `[[`+lampJSON+`], {}, `+celeryEmbed+`]`, "/0/0", celery...),
		wrapped("Celery protocol 1", `{"task":"shop.ship","id":"4cc7","args":[`+lampJSON+`],"kwargs":{},"retries":0}`, "/args/0"),
		wrapped("Spring with a root name", `{"Order":`+lampJSON+`}`, "/Order", spring...),
		wrapped("Spring with default typing", `["com.shop.Order",`+lampJSON+`]`, "/1", spring...),
		wrapped("SNS", `{"Type":"Notification","TopicArn":"arn:aws:sns:x","Message":`+strconv.Quote(lampJSON)+`}`, "/Message"),
		wrapped("Pub/Sub", `{"message":{"data":"`+lampBase64+`","messageId":"7"},"subscription":"s"}`, "/message/data"),
		event("CloudEvents", `"datacontenttype":"application/json","data":`+lampJSON, structured...),
		event("CloudEvents without a content type", `"data":`+lampJSON),
		event("CloudEvents with bytes", `"datacontenttype":"application/json","data_base64":"`+lampBase64+`"`, structured...),
		event("CloudEvents with text", `"datacontenttype":"text/plain","data":`+strconv.Quote(lampJSON), structured...),
		[]reading{
			{name: "MassTransit raw", body: lampJSON, headers: []string{contentType, "application/json"}, gets: lampJSON},
			{name: "MassTransit without a pointer match", body: massTransit, handler: at("/data"), refused: `no value at "/data"`},
			{name: "MassTransit for a field named message", body: massTransit, handler: as[struct{ Message, Item string }](nil), refused: `("/message")`},
			{name: "NServiceBus", body: "\xef\xbb\xbf" + `{"$type":"Shop.OrderPlaced, Shop","Id":"o-1","Item":"lamp"}`, headers: nsb, gets: lampJSON},
			{name: "NServiceBus with an array", body: "\xef\xbb\xbf[" + lampJSON + "]", headers: nsb, refused: `JSONAt[[]service_test.Order]("")`},
			{name: "NServiceBus XML", body: `<?xml version="1.0"?><OrderPlaced/>`, headers: []string{contentType, "text/xml"}, refused: "a Codec for that format"},
			{name: "NestJS with a scalar", body: `{"pattern":"p","data":7,"id":"3f1c"}`, refused: `("/data")`},

			{name: "Debezium delete", body: deleted, refused: `("/after")`},
			{name: "Debezium delete with schema", body: fmt.Sprintf(withSchema, deleted), refused: `("/payload/after")`},
			{name: "Debezium delete at the row", body: deleted, handler: at("/after"), refused: "the pointer to the envelope"},
			{
				name: "Debezium delete as an envelope", body: fmt.Sprintf(withSchema, deleted), handler: as(service.JSONAt[change]("/payload")),
				gets: `{"op":"d","before":{"id":"o-1","item":""},"after":null}`,
			},
			{name: "Debezium with a short pointer", body: fmt.Sprintf(withSchema, inserted), handler: at("/payload"), refused: `("/payload/after")`},
			{name: "Debezium truncate", body: `{"source":{"table":"orders"},"op":"t","ts_ms":2}`, refused: `("/after")`},
			{name: "Debezium Server's tombstone", body: "default", handler: at("/after"), refused: "tombstones.on.delete"},
			{name: "an empty tombstone", refused: "tombstones.on.delete"},
			{name: "a null tombstone", body: "null", refused: "tombstones.on.delete"},
			{name: "a tombstone with schema", body: `{"schema":null,"payload":null}`, refused: `("/payload")`},
			{name: "a tombstone with schema, at the row", body: `{"schema":null,"payload":null}`, handler: at("/payload/after"), refused: "no value"},

			{name: "Celery with scalars", body: `[["o-1", "lamp"], {}, ` + celeryEmbed + `]`, headers: celery, refused: "service.JSONAt"},
			{name: "Celery with scalars, as a slice", body: `[["o-1", "lamp"], {}, {}]`, handler: as(service.JSONAt[[]string]("/0")), gets: `["o-1","lamp"]`},
			{name: "Celery with empty kwargs", body: `[[` + lampJSON + `], {}, ` + celeryEmbed + `]`, handler: at("/1"), refused: "no field"},
			{name: "Celery pickle", body: "\x80\x04\x95\x10\x00", headers: []string{contentType, "application/x-python-serialize"}, refused: "pickle"},

			{name: "Spring", body: lampJSON, headers: spring, gets: lampJSON},
			{name: "Spring with a string", body: lampJSON, headers: []string{contentType, "text/plain"}, gets: lampJSON},
			{
				name: "Spring's default converter", body: "\xac\xed\x00\x05sr\x00\x0ecom.shop.Order",
				headers: []string{contentType, "application/x-java-serialized-object"}, refused: "JSON message converter",
			},
			{name: "protobuf", body: "\n\x03o-1", headers: []string{contentType, "application/x-protobuf"}, refused: "protobuf.Codec"},

			{name: "CloudEvents binary", body: lampJSON, headers: []string{"cloudEvents_specversion", "1.0", "cloudEvents_id", "e-1"}, gets: lampJSON},
			{name: "CloudEvents with foreign data", body: "{" + attributes + `,"data_base64":"CgNvLTE="}`, refused: "service.CloudEvents"},
			{name: "CloudEvents without data", body: "{" + attributes + "}", refused: "service.CloudEvents"},
			{name: "CloudEvents for a numeric ID", body: "{" + attributes + `,"data":{"id":7}}`, handler: as[struct{ ID int }](nil), refused: "service.CloudEvents"},
			{name: "CloudEvents for a slice", body: "{" + attributes + `,"data":[]}`, handler: as[[]Order](nil), refused: "service.CloudEvents[[]"},
			{name: "a batch of CloudEvents", body: "[{" + attributes + `,"data":` + lampJSON + "}]", handler: as[[]Order](nil), refused: "element 0"},
		},
	))
}
