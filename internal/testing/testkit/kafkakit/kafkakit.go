// Package kafkakit creates topics and users on a test's Kafka. It is apart from testkit, so that franz-go stays out of
// the go.sum of programs without Kafka.
package kafkakit

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Client connects to a URL without a login, such as [testkit.KafkaURL], until the test ends.
func Client(t testing.TB, brokerURL string, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	hosts, _, _ := strings.Cut(strings.TrimPrefix(brokerURL, "kafka://"), "?")
	defaults := []kgo.Opt{kgo.SeedBrokers(strings.Split(hosts, ",")...), kgo.MetadataMinAge(50 * time.Millisecond)}
	client, err := kgo.NewClient(append(defaults, options...)...)
	testkit.Must(t, err)
	t.Cleanup(client.Close)
	return client
}

// Topic creates a topic with a new name, and returns the name. See [CreateTopic].
func Topic(t testing.TB, client *kgo.Client, partitions int32, settings ...string) string {
	t.Helper()
	name := testkit.Name(t)
	CreateTopic(t, client, name, partitions, settings...)
	return name
}

// CreateTopic creates a topic, and deletes it when the test ends. A setting has the form "cleanup.policy=compact".
func CreateTopic(t testing.TB, client *kgo.Client, name string, partitions int32, settings ...string) {
	t.Helper()
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: partitions, ReplicationFactor: -1}
	for _, setting := range settings {
		key, value, _ := strings.Cut(setting, "=")
		topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: &value})
	}
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(t.Context(), client)
	testkit.Must(t, err)
	testkit.Must(t, kerr.ErrorForCode(response.Topics[0].ErrorCode))

	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		_ = deleteTopic(ctx, client, name) // the test may have deleted the topic, or killed the broker
	})
	testkit.Until(t, "the broker to know topic "+name, func() bool { return exists(t, client, name) })
	testkit.Until(t, "the leaders to serve topic "+name, func() bool { return served(t, client, name, partitions) })
}

// served reports whether each partition has its log. The metadata names a leader earlier. If that leader refuses the first
// batch of Java's producer and takes the second, the first stays out of sequence until it expires.
func served(t testing.TB, client *kgo.Client, name string, partitions int32) bool {
	topic := kmsg.ListOffsetsRequestTopic{Topic: name}
	for number := range partitions {
		partition := kmsg.NewListOffsetsRequestTopicPartition()
		partition.Partition = number
		partition.Timestamp = -1 // the end
		topic.Partitions = append(topic.Partitions, partition)
	}
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics = append(request.Topics, topic)

	response, err := request.RequestWith(t.Context(), client)
	if err != nil {
		return false
	}
	for _, topic := range response.Topics {
		for _, partition := range topic.Partitions {
			if partition.ErrorCode != 0 {
				return false
			}
		}
	}

	return true
}

// DeleteTopic returns when a topic is gone.
func DeleteTopic(t testing.TB, client *kgo.Client, name string) {
	t.Helper()
	testkit.Must(t, deleteTopic(t.Context(), client, name))
	testkit.Until(t, "the broker to forget topic "+name, func() bool { return !exists(t, client, name) })
	client.PurgeTopicsFromClient(name)
}

func deleteTopic(ctx context.Context, client *kgo.Client, name string) error {
	request := kmsg.NewPtrDeleteTopicsRequest()
	request.Topics = []kmsg.DeleteTopicsRequestTopic{{Topic: &name}}
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(response.Topics[0].ErrorCode)
}

func exists(t testing.TB, client *kgo.Client, topic string) bool {
	t.Helper()
	request := kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &topic}}}
	response, err := request.RequestWith(t.Context(), client)
	testkit.Must(t, err)
	return response.Topics[0].ErrorCode == 0
}

// Members counts the members of a consumer group. It returns 0 while the group rebalances or has no coordinator.
func Members(t testing.TB, client *kgo.Client, group string) int {
	request := kmsg.DescribeGroupsRequest{Groups: []string{group}}
	response, err := request.RequestWith(t.Context(), client)
	if err != nil || response.Groups[0].State != "Stable" {
		return 0
	}
	return len(response.Groups[0].Members)
}
