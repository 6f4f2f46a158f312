package service_test

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// forgetClaims does to a consumer's claims what a restore does.
func (e effects) forgetClaims(consumer string) {
	testkit.Exec(e.t, e.db, "DELETE FROM processed_messages WHERE consumer_name = '"+consumer+"'")
}

func TestAHandlerThatRunsAgainPublishesDuplicates(t *testing.T) {
	t.Parallel()
	for name, way := range map[string]struct {
		codec service.Codec[Order]
		key   string
		ownTx bool
	}{
		"JSON":              {},
		"CloudEvents":       {codec: service.CloudEvents[Order]{}, key: "cloudevents"},
		"Message and In":    {ownTx: true},
		"CloudEvents by In": {codec: service.CloudEvents[Order]{}, key: "cloudevents", ownTx: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := openEffects(t, service.InProcess, service.Config{KeepSent: time.Hour})
			paid, ship := ofOrder("paid"), service.Topic[Order]{Name: "ship", Codec: way.codec}

			service.Handle(e.App, paid, func(ctx context.Context, o Order) error {
				if err := e.write(ctx, "paid", o.ID); err != nil {
					return err
				}
				if !way.ownTx {
					return ship.Publish(ctx, e.App, o)
				}

				tx, err := inbox.Tx(ctx)
				testkit.Must(t, err)
				msg, err := ship.Message(ctx, o)
				testkit.Must(t, err)
				return e.Outbox().In(tx).Publish(ship.Name, msg)
			}, service.Options{})
			service.Handle(e.App, ship, e.writes("shipped"), service.Options{Key: way.key})
			start(t, e.App)

			publish(t, e.App, paid, Order{ID: "7"})
			e.ends(0, "paid 7", "shipped 7")
			e.forgetClaims("paid")
			publish(t, e.App, paid, Order{ID: "7"})
			e.ends(0, "paid 7", "paid 7", "shipped 7")
		})
	}
}

func TestACloudEventHasItsDerivedIDInTheBody(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{KeepSent: time.Hour})
	ship := service.Topic[Order]{Name: "ship", Codec: service.CloudEvents[Order]{}}

	service.Handle(e.App, ofOrder("paid"), func(ctx context.Context, o Order) error {
		return ship.Publish(ctx, e.App, o)
	}, service.Options{})
	service.Handle(e.App, service.Topic[[]byte]{Name: "ship"}, func(ctx context.Context, body []byte) error {
		var event struct {
			ID string `json:"id"`
		}
		testkit.Must(t, json.Unmarshal(body, &event))
		return e.write(ctx, event.ID, service.Metadata(ctx)["event_id"])
	}, service.Options{})
	start(t, e.App)

	publish(t, e.App, ofOrder("paid"), Order{ID: "7"})
	lines, _ := e.settled(1, 0)
	if body, header, _ := strings.Cut(lines[0], " "); body != header || body[14] != '8' {
		t.Errorf("the body has the ID %s, and the header %s", body, header)
	}
}

// Which messages share a batch differs from run to run, so only a message that runs alone can cause a default ID.
func TestABatchThatRunsAgainPublishesDuplicates(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	e := openEffects(t, service.InProcess, service.Config{KeepSent: time.Hour, Logger: log.Logger()})
	paid, ship := ofOrder("paid"), service.Topic[Order]{Name: "ship"}

	service.HandleBatch(e.App, paid, func(ctx context.Context, orders []Order) error {
		for _, o := range orders {
			if err := e.write(ctx, "paid", o.ID); err != nil {
				return err
			}
			if err := ship.Publish(ctx, e.App, o); err != nil {
				return err
			}
		}
		return nil
	}, service.Options{})
	service.Handle(e.App, ship, e.writes("shipped"), service.Options{})
	start(t, e.App)

	var want []string
	ids := strings.Fields("1 2 3 4 5 6 7 8")
	for run := range 2 {
		e.forgetClaims("paid")
		e.inTx(func(ctx context.Context) error {
			for _, id := range ids {
				testkit.Must(t, paid.Publish(ctx, e.App, Order{ID: id}))
				if want = append(want, "paid "+id); run == 0 {
					want = append(want, "shipped "+id)
				}
			}
			return nil
		})
		e.ends(0, slices.Clone(want)...)
	}
}
