package format5

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
)

const (
	// Blocked is the key of the longest lane.
	Blocked = "blocked 100% ☕"
	// Keyless events have no record key.
	Keyless = "keyless"
	// Stopped events are alone in partition 1.
	Stopped = "stopped"

	// trace is a binary header of each record.
	trace = "\x00\xff&= +"
)

// Topic is what Kafka has of one topic.
type Topic struct {
	ID     string  `json:"id"`
	Events []Event `json:"events"`
	// Deleted counts the records that partition 1 has lost to retention.
	Deleted int64    `json:"deleted"`
	Commits []Commit `json:"commits"`
}

// Commit is a group's offset in one partition.
type Commit struct {
	Group     string `json:"group"`
	Partition int32  `json:"partition"`
	Offset    int64  `json:"offset"`
	Metadata  string `json:"metadata"`
}

// Kafka is a private fake. The names of topics are part of stored hashes, so tests cannot share a cluster.
type Kafka struct {
	URL    string
	Topics map[string]*Topic

	t      testing.TB
	client *kgo.Client
	ids    map[string][16]byte
}

// StartKafka returns a cluster with empty topics of two partitions.
func StartKafka(t testing.TB) *Kafka {
	t.Helper()
	cluster, err := kfake.NewCluster(
		kfake.NumBrokers(1), kfake.SeedTopics(2, Payments, Images), kfake.GroupMinSessionTimeout(time.Second))
	shop.Must(t, err)
	t.Cleanup(cluster.Close)

	address := cluster.ListenAddrs()[0]
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	shop.Must(t, err)
	t.Cleanup(client.Close)

	k := &Kafka{
		URL: "kafka://" + address + "?start=newest", Topics: map[string]*Topic{},
		t: t, client: client, ids: map[string][16]byte{},
	}
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), client)
	shop.Must(t, err)
	for _, topic := range metadata.Topics {
		k.ids[*topic.Topic] = topic.TopicID
		k.Topics[*topic.Topic] = &Topic{ID: base64.RawURLEncoding.EncodeToString(topic.TopicID[:])}
	}
	return k
}

// Send produces a record for each version. Its event ID is the name and the version.
func (k *Kafka) Send(topic, name string, versions ...int) {
	k.t.Helper()
	for _, version := range versions {
		e := Event{Name: name, Version: version}
		body, err := json.Marshal(e)
		shop.Must(k.t, err)

		r := &kgo.Record{Topic: topic, Key: []byte(name), Value: body, Headers: []kgo.RecordHeader{
			{Key: "event_id", Value: fmt.Append(nil, name, "-", version)}, {Key: "trace", Value: []byte(trace)},
		}}
		switch {
		case version == 0:
			r.Value = nil
		case name == Keyless:
			r.Key = nil
		case name == Stopped:
			r.Partition = 1
		}

		shop.Must(k.t, k.client.ProduceSync(k.t.Context(), r).FirstErr())
		k.Topics[topic].Events = append(k.Topics[topic].Events, e)
	}
}

// Delete removes the first records of partition 1.
func (k *Kafka) Delete(topic string, records int64) {
	k.t.Helper()
	request := kmsg.NewPtrDeleteRecordsRequest()
	request.Topics = []kmsg.DeleteRecordsRequestTopic{
		{Topic: topic, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Partition: 1, Offset: records}}},
	}
	answer, err := request.RequestWith(k.t.Context(), k.client)
	shop.Must(k.t, err)
	shop.Must(k.t, kerr.ErrorForCode(answer.Topics[0].Partitions[0].ErrorCode))
	k.Topics[topic].Deleted = records
}

// ReadCommits adds the offsets of all groups to Topics.
func (k *Kafka) ReadCommits() {
	k.t.Helper()
	listed, err := kmsg.NewPtrListGroupsRequest().RequestWith(k.t.Context(), k.client)
	shop.Must(k.t, err)

	for _, g := range listed.Groups {
		request := kmsg.NewPtrOffsetFetchRequest()
		request.Group = g.Group
		answer, err := request.RequestWith(k.t.Context(), k.client)
		shop.Must(k.t, err)

		for _, found := range answer.Topics {
			topic := k.Topics[found.Topic]
			for _, p := range found.Partitions {
				topic.Commits = append(topic.Commits, Commit{g.Group, p.Partition, p.Offset, *p.Metadata})
			}
		}
	}
}

// Restore gives an empty topic recorded records and commits.
func (k *Kafka) Restore(name string, recorded Topic) {
	k.t.Helper()
	for _, e := range recorded.Events {
		k.Send(name, e.Name, e.Version)
	}
	k.Delete(name, recorded.Deleted)

	for _, c := range recorded.Commits {
		partitions := []kmsg.OffsetCommitRequestTopicPartition{
			{Partition: c.Partition, Offset: c.Offset, LeaderEpoch: -1, Metadata: &c.Metadata},
		}
		request := kmsg.NewPtrOffsetCommitRequest()
		request.Group = c.Group
		request.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: name, TopicID: k.ids[name], Partitions: partitions}}

		answer, err := request.RequestWith(k.t.Context(), k.client)
		shop.Must(k.t, err)
		shop.Must(k.t, kerr.ErrorForCode(answer.Topics[0].Partitions[0].ErrorCode))
	}
}
