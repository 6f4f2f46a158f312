//go:build long

package producers

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/IBM/sarama"
	cesarama "github.com/cloudevents/sdk-go/protocol/kafka_sarama/v2"
	"github.com/cloudevents/sdk-go/v2/binding"
	"github.com/cloudevents/sdk-go/v2/event"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// eventData names the mode in which its event is sent.
type eventData struct {
	ID string `json:"id"`
}

// An sdk sends an event in each mode twice to the topic in, and describes the first two events of the topic out.
type sdk func(t *testing.T, host, in, out string) []string

func TestCloudEventsSDKsAndAServiceReadEachOtherOnKafka(t *testing.T) {
	t.Parallel()
	for name, exchange := range map[string]sdk{"Go": goSDK, "Java": javaSDK} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := testkit.KafkaURL(t)
			client := kafkakit.Client(t, url)
			in := kafkakit.Topic(t, client, 1)
			out := kafkakit.Topic(t, client, 1)
			duplicates := answerEvents(t, url, in, out)

			got := exchange(t, strings.TrimPrefix(url, "kafka://"), in, out)
			slices.Sort(got)
			want := []string{
				`BINARY /shop paid application/json {"id":"BINARY"}`,
				`STRUCTURED /shop paid application/json {"id":"STRUCTURED"}`,
			}
			if !slices.Equal(got, want) {
				t.Errorf("the SDK has read %q, want %q", got, want)
			}
			testkit.Until(t, "both copies are duplicates", func() bool { return duplicates.Load() >= 2 })
		})
	}
}

// answerEvents runs a service that answers each event in its mode, and counts duplicates.
func answerEvents(t *testing.T, url, in, out string) *atomic.Int32 {
	duplicates := new(atomic.Int32)
	var store sqliteinbox.Config
	store.Hooks.Done = func(_ context.Context, e inbox.Event) {
		if e.Outcome == inbox.Duplicate {
			duplicates.Add(1)
		}
	}
	db := sqliteinbox.Database(testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite")), store)
	config := service.Config{Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger()}
	app, err := service.Open(t.Context(), db, url+"?start=oldest", config)
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	codec := service.CloudEvents[eventData]{Source: "/shop"}
	answers := map[string]service.Topic[eventData]{
		"STRUCTURED": {Name: out, Type: "paid", Codec: codec, EventID: func(d eventData) string { return d.ID }},
		"BINARY": {
			Name:     out,
			Metadata: map[string]string{"ce_specversion": "1.0", "ce_id": "BINARY", "ce_source": "/shop", "ce_type": "paid"},
		},
	}
	service.Handle(app, service.Topic[eventData]{Name: in, Type: "placed", Codec: codec}, func(ctx context.Context, d eventData) error {
		return answers[d.ID].Publish(ctx, app, d)
	}, service.Options{})
	testkit.Serve(t, app)

	return duplicates
}

func javaSDK(t *testing.T, host, in, out string) []string {
	jars := testkit.Jars(t, "internal/testing/inttest/brokers/producers/testdata/cloudevents")
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()

	java := exec.CommandContext(ctx, "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData",
		"-cp", jars+":"+jars+"/*", "sekali.Events", host, in, out)
	java.Stderr = t.Output()
	printed, err := java.Output()
	testkit.Must(t, err)

	return strings.Split(strings.TrimSpace(string(printed)), "\n")
}

func goSDK(t *testing.T, host, in, out string) (read []string) {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()

	sender, err := cesarama.NewSender([]string{host}, sarama.NewConfig(), in)
	testkit.Must(t, err)
	defer sender.Close(ctx)
	for mode, forced := range map[string]context.Context{
		"BINARY": binding.WithForceBinary(ctx), "STRUCTURED": binding.WithForceStructured(ctx),
	} {
		e := event.New()
		e.SetID(mode)
		e.SetSource("/sdk")
		e.SetType("placed")
		testkit.Must(t, e.SetData(event.ApplicationJSON, eventData{mode}))
		for range 2 {
			testkit.Must(t, sender.Send(forced, binding.ToMessage(&e)))
		}
	}

	consumer, err := sarama.NewConsumer([]string{host}, nil)
	testkit.Must(t, err)
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(out, 0, sarama.OffsetOldest)
	testkit.Must(t, err)
	defer partition.Close()

	for range 2 {
		select {
		case record := <-partition.Messages():
			e, err := binding.ToEvent(ctx, cesarama.NewMessageFromConsumerMessage(record))
			testkit.Must(t, err)
			testkit.Must(t, e.Validate())
			read = append(read, fmt.Sprintf("%s %s %s %s %s", e.ID(), e.Source(), e.Type(), e.DataContentType(), e.Data()))
		case <-ctx.Done():
			t.Fatalf("only these events came: %q", read)
		}
	}

	return read
}
