package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func init() { commands["backlog-service"] = command{"", serveBacklog} }

// The paths with stored lanes.
const (
	onKafka  = "Kafka"
	onLanes  = "RabbitMQ"
	onDropIn = "sekaliamqp"
)

// book counts a record, and notes whether its key has had another number of records before it.
const book = "UPDATE books SET misordered = misordered + CASE WHEN runs = $1 THEN 0 ELSE 1 END, runs = runs + 1 WHERE id = $2"

// backlogSettings is the input of serveBacklog.
type backlogSettings struct {
	Path, Broker, Topic, Database string
	MySQL                         bool
}

// serveBacklog is the service of a backlogTrial. It prints 0 when it has started, and then the delay of each record of
// the otherKeys. It runs until it is killed.
func serveBacklog(ctx context.Context, t *tool) {
	var settings backlogSettings
	t.must(json.NewDecoder(os.Stdin).Decode(&settings))

	st := stores[onPQ]
	if settings.MySQL {
		st = stores[onMariaDB]
	}
	pool, err := work{Database: settings.Database, store: st}.openSQL()
	t.must(err)
	database := pginbox.Database(pool, pginbox.Config{})
	if settings.MySQL {
		database = mysqlinbox.Database(pool, mysqlinbox.Config{})
	}

	address := settings.Broker
	config := service.Config{Name: "bench", Concurrency: 4, Migrate: true, Logger: errorsOnly}
	options := service.Options{Key: "json:/n"}
	if settings.Path != onKafka {
		options.Lane = "json:/key"
	}
	if settings.Path == onDropIn {
		address = service.Watermill
		config.Handlers = map[string]service.HandlerConfig{"book": {Options: options}}
	}
	svc, err := service.Open(ctx, database, address, config)
	t.must(err)

	h := &backlogHandler{svc: svc, statement: st.text(book), started: time.Now()}
	if settings.Path == onDropIn {
		t.must(h.addToRouter(settings))
	} else {
		service.Handle(svc, service.Topic[backlogRecord]{Name: settings.Topic}, h.handle, options)
	}

	t.must(svc.Start(ctx))
	t.must(printDelay(0))
	<-ctx.Done()
}

// backlogHandler makes one UPDATE, so the table's cost weighs as much as it can.
type backlogHandler struct {
	svc       *service.App
	statement string
	started   time.Time
	failed    sync.Map // by backlogRecord.N
}

func (h *backlogHandler) handle(ctx context.Context, r backlogRecord) error {
	if r.FailsLive && r.Sent.After(h.started) { // an older record has failed in the instance that was killed
		if _, again := h.failed.LoadOrStore(r.N, nil); !again {
			return service.RetryAfter(errors.New("an outage"), time.Hour)
		}
	}

	if _, err := h.svc.DB().ExecContext(ctx, h.statement, r.Earlier, r.Key); err != nil {
		return err
	}
	if r.Key >= backlogKeys {
		return printDelay(time.Since(r.Sent))
	}

	return nil
}

func (h *backlogHandler) addToRouter(settings backlogSettings) error {
	config := wamqp.NewDurablePubSubConfig(settings.Broker, wamqp.GenerateQueueNameTopicNameWithSuffix("bench"))
	subscriber, err := sekaliamqp.NewSubscriber(config, watermill.NopLogger{})
	if err != nil {
		return err
	}
	router, err := h.svc.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}

	router.AddConsumerHandler("book", settings.Topic, subscriber, func(msg *message.Message) error {
		var r backlogRecord
		if err := json.Unmarshal(msg.Payload, &r); err != nil {
			return err
		}
		return h.handle(msg.Context(), r)
	})

	return nil
}

func printDelay(delay time.Duration) error { return json.NewEncoder(os.Stdout).Encode(delay) }
