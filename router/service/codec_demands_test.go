package service_test

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// The tasks in this file are as Celery 5.7 sends them, without the headers that nothing reads.
const (
	celeryKwargs    = `[[], ` + lampJSON + `, ` + celeryEmbed + `]`
	celerySignature = `{"task": "shop.ship", "args": [], "kwargs": {}, "options": {}, "subtask_type": null, "immutable": false}`
	celeryTime      = "2006-01-02T15:04:05.000000-07:00"
	celeryPast      = "2020-12-30T03:44:55.411434+00:00"
)

func celeryHeaders(more ...string) []string {
	return append([]string{"lang", "py", "task", "shop.ship", "id", "1561b265"}, more...)
}

func TestWhatAnEnvelopeAsksForIsNotIgnoredSilently(t *testing.T) {
	task := func(pointer, body, refused string, headers ...string) reading {
		r := reading{name: body, body: body, headers: celeryHeaders(headers...), handler: at(pointer), refused: refused}
		if refused == "" {
			r.gets = lampJSON
		}
		return r
	}
	with := func(name, value string) string {
		return strings.Replace(celeryKwargs, name+`": null`, name+`": `+value, 1)
	}
	const toasted = `{"id":"o-1","item":"__debezium_unavailable_value"}`
	warned := func(pointer, body, warning string) reading {
		r := task(pointer, body, "")
		r.warns = warning
		return r
	}

	checkReadings(t, []reading{
		task("/1", `[["o-1", "lamp"], {}, `+celeryEmbed+`]`, "has positional arguments"),
		task("/1", `[["o-1"], {"item": "lamp"}, `+celeryEmbed+`]`, "has positional arguments"),
		task("/0/0", `[[`+lampJSON+`], {"express": true}, `+celeryEmbed+`]`, "has keyword arguments"),
		task("/0/0", `[[`+lampJSON+`, 2], {}, `+celeryEmbed+`]`, "further positional"),
		task("/0/0", `[[`+lampJSON+`], { }, null]`, ""),
		task("/1", with("chain", "["+celerySignature+"]"), "would never run"),
		task("/1", with("chain", "[]"), ""), // the last task of a chain
		task("/1", with("chord", celerySignature), "would never run"),
		task("/1", with("callbacks", "["+celerySignature+"]"), "would never run"),
		task("/1", celeryKwargs, "expired at", "expires", celeryPast),
		task("/1", celeryKwargs, "", "eta", "2020-01-01T00:00:00", "expires", "2999-01-01 00:00:00+0700"),
		task("/1", celeryKwargs, "RFC 3339", "eta", "soon"),
		task("", lampJSON, "", "expires", celeryPast), // an event with the headers of the task that caused it
		warned("/1", with("errbacks", "["+celerySignature+"]"), "link_error"),
		{name: "a batch of Spring", body: strings.Repeat("\x00\x00\x00\x1a"+lampJSON, 2), refused: "JSON"},
		{name: "a claim check", body: "{" + attributes + `,"dataref":"/o-1"}`, handler: asEvent, refused: "has no data"},
		{
			name: "a claim check for bytes", body: "{" + attributes + `,"dataref":"/o-1"}`,
			handler: as[[]byte](service.CloudEvents[[]byte]{}), refused: "has no data",
		},
		{
			name: "a claim check in binary mode", headers: []string{"ce_type", "placed", "ce_dataref", "/o-1"},
			handler: as[[]byte](service.CloudEvents[[]byte]{}), refused: "has no data",
		},
		{
			name: "the whole task", body: `[[1], {"a": 2}]`, headers: celeryHeaders(),
			handler: as(service.JSONAt[[]any]("")), gets: `[[1],{"a":2}]`,
		},
		{
			name: "protocol 1", handler: at("/kwargs"), refused: "expired at",
			body: `{"task": "shop.ship", "args": [], "kwargs": ` + lampJSON + `, "eta": null, "expires": "` + celeryPast + `"}`,
		},
		{
			name: "a MassTransit request", handler: at("/message"), gets: lampJSON, warns: "waits for a response",
			body: strings.NewReplacer(`"requestId": null`, `"requestId": "181c"`,
				`"responseAddress": null`, `"responseAddress": "rabbitmq://localhost/bus"`).Replace(massTransit),
		},
		{
			name: "an unchanged large column", body: fmt.Sprintf(changeEvent, "null", toasted, "u"),
			handler: at("/after"), refused: "REPLICA IDENTITY FULL",
		},
		{
			name: "an unchanged large column in the whole change", body: fmt.Sprintf(changeEvent, "null", toasted, "u"),
			handler: as(service.JSONAt[RowChange]("")), refused: "REPLICA IDENTITY FULL",
		},
		{
			name: "an unchanged large column that is not read", body: fmt.Sprintf(changeEvent, "null", toasted, "u"),
			handler: as(service.JSONAt[struct{ ID string }]("/after")), gets: `{"ID":"o-1"}`,
		},
		{name: "the placeholder outside of a change", body: toasted, gets: toasted},
	})
}

func TestACeleryTaskWaitsForItsETA(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(&log)
		}
	})
	e := openEffects(t, service.InProcess, service.Config{Logger: log.Logger()})
	tasks := func(name string) service.Topic[Order] {
		return service.Topic[Order]{Name: name, Codec: service.JSONAt[Order]("/1")}
	}
	ran := func(ctx context.Context, _ Order) error {
		eta, _ := time.Parse(time.RFC3339, service.Header(ctx, "eta"))
		return e.write(ctx, "early:", strconv.FormatBool(eta.After(time.Now())))
	}
	service.Handle(e.App, tasks("single"), ran, service.Options{})
	service.HandleBatch(e.App, tasks("batch"), func(ctx context.Context, all []Order) error {
		return ran(ctx, all[0])
	}, service.Options{})
	service.HandleCall(e.App, tasks("call"), service.Topic[Order]{}, func(ctx context.Context, o Order) (Order, error) {
		return o, e.InTx(ctx, func(ctx context.Context) error { return ran(ctx, o) })
	}, service.CallConfig{}, service.Options{})
	start(t, e.App)

	const later = 25 // more than the circuit breaker allows of failures
	countdown := func(d time.Duration, n int) {
		for range n {
			for _, topic := range []string{"single", "batch", "call"} {
				e.raw(topic, celeryKwargs, celeryHeaders("eta", time.Now().Add(d).Format(celeryTime))...)
			}
		}
	}
	countdown(time.Hour, later)
	until(t, "the tasks wait", func() bool { return count(t, e.db, "sekali_queued") == 3*later })

	countdown(200*time.Millisecond, 1)
	e.ends(0, "early: false", "early: false", "early: false")
}

func TestARedriveRunsAnExpiredCeleryTask(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	e := openEffects(t, url, service.Config{Router: fewQueues()})
	at("/1")(e, "tasks", service.Options{Key: "header:id"})
	start(t, e.App)

	e.raw("tasks", celeryKwargs, celeryHeaders("expires", celeryPast)...)
	e.ends(1)
	redriveFor(t, e.App, url, "expired")
	until(t, "the task has run", func() bool { return count(t, e.db, "effects") == 1 })
}
