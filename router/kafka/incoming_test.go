package kafka

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/portable"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAnEventArrivesUnchangedFromTheTransportAndFromTheRecipe(t *testing.T) {
	sent := message.NewMessage(strings.Repeat("long", 10), nil)
	sent.Metadata = message.Metadata{
		"binary": "\x00\xff", "\xff": "", headerUUID: "other", "sekali-packed": "a=b", wire.HeaderGroup: "g",
	}

	packed := portable.Pack(sent)
	packed.Metadata[headerUUID] = packed.UUID
	recipe := kgo.Record{Key: []byte("g")}
	for name, value := range packed.Metadata {
		recipe.Headers = append(recipe.Headers, kgo.RecordHeader{Key: name, Value: []byte(value)})
	}

	for _, r := range []kgo.Record{recipe, recordOf("orders", sent)} {
		got := messageOf(&r)
		if got.Metadata[wire.RecordKey] != "g" || got.Metadata[wire.RecordTombstone] != "" {
			t.Errorf("got %q, want the group as record key, and no tombstone", got.Metadata)
		}

		maps.DeleteFunc(got.Metadata, func(name, _ string) bool { return wire.OfRecord(name) })
		if !got.Equals(sent) {
			t.Errorf("got %q with %q", got.UUID, got.Metadata)
		}
	}
}

// The hashes are from the tests of Kafka's Java client.
func TestRecordKeysArePartitionedAsInJava(t *testing.T) {
	for key, hash := range map[string]int32{"21": -973932308, "foobar": -790332482, "abc": 479470107} {
		got := partitioner{}.ForTopic("orders").Partition(&kgo.Record{Key: []byte(key), Partition: anyPartition}, 1000)
		if want := int(hash&0x7fffffff) % 1000; got != want {
			t.Errorf("%q is in partition %d, want %d", key, got, want)
		}
	}
}

func TestAnOffsetIsAKeyOnlyInAJoin(t *testing.T) {
	_, err := inbox.ParseKey("header:" + wire.RecordOffset)
	testkit.Says(t, fmt.Sprint(err), "partition and time")

	_, err = inbox.ParseKey(fmt.Sprintf("join(header:%s, header:%s, header:%s)", wire.RecordPartition, wire.RecordOffset, wire.RecordTime))
	testkit.Must(t, err)
}

func TestACloudEventHasTheContentTypeOfItsBindingAndArrivesUnchanged(t *testing.T) {
	const structured = "application/cloudevents+json"
	for _, c := range []struct {
		metadata message.Metadata
		want     string
	}{
		{message.Metadata{"amqp-content-type": structured}, structured},
		{message.Metadata{"amqp-content-type": structured, "content-type": structured}, structured},
		{message.Metadata{"amqp-content-type": "application/json", "ce_specversion": "1.0"}, "application/json"},
		{message.Metadata{"amqp-content-type": "application/json"}, ""},
	} {
		r := recordOf("orders", &message.Message{Metadata: c.metadata})
		sent := map[string]string{}
		for _, header := range r.Headers {
			sent[header.Key] += string(header.Value)
		}
		if sent["content-type"] != c.want || sent["amqp-content-type"] != c.metadata["amqp-content-type"] {
			t.Errorf("%q has the headers %q", c.metadata, sent)
		}

		got := messageOf(&r).Metadata
		maps.DeleteFunc(got, func(name, _ string) bool { return wire.OfRecord(name) })
		if !maps.Equal(got, c.metadata) {
			t.Errorf("%q arrives as %q", c.metadata, got)
		}
	}
}
