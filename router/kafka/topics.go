package kafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/base/backoff"
)

// describeTopic never creates the topic. For a missing one, the error is kerr.UnknownTopicOrPartition.
func describeTopic(ctx context.Context, client *kgo.Client, topic string) (kmsg.MetadataResponseTopic, error) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}

	answer, err := request.RequestWith(ctx, client)
	if err != nil {
		return kmsg.MetadataResponseTopic{}, err
	}
	if len(answer.Topics) != 1 {
		return kmsg.MetadataResponseTopic{}, fmt.Errorf("the node describes %d topics instead of 1", len(answer.Topics))
	}

	return answer.Topics[0], kerr.ErrorForCode(answer.Topics[0].ErrorCode)
}

// ensureTopic describes a topic. With create, it creates a missing one. If the topic stays missing, the error needs an
// operator, and wraps kerr.UnknownTopicOrPartition.
func (b *transport) ensureTopic(
	ctx context.Context, client *kgo.Client, topic string, create bool,
) (kmsg.MetadataResponseTopic, error) {
	found, err := describeTopic(ctx, client, topic)
	if !errors.Is(err, kerr.UnknownTopicOrPartition) {
		return found, err
	}
	if !create {
		return found, setupErrorf("topic %q does not exist: create it (%w)", topic, err)
	}

	if failed := createTopic(ctx, client, topic); needsOperator(failed) {
		return found, setupErrorf("topic %q does not exist: create it, or grant Create on it (%w %w)", topic, err, failed)
	} else if failed != nil {
		return found, fmt.Errorf("create topic %q: %w", topic, failed)
	}
	b.config.Logger.Info("the topic did not exist, and was created: check its name if you expected records", "topic", topic)

	for range 200 { // the nodes learn of a topic after the controller
		if found, err = describeTopic(ctx, client, topic); !kerr.IsRetriable(err) {
			return found, err
		}
		if err := backoff.Sleep(ctx, 50*time.Millisecond); err != nil {
			return found, err
		}
	}

	return found, fmt.Errorf("topic %q was created, but the nodes do not have it yet", topic)
}

// createTopic uses the cluster's defaults for partitions and replicas.
func createTopic(ctx context.Context, client *kgo.Client, topic string) error {
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: -1, ReplicationFactor: -1}}

	answer, err := request.RequestWith(ctx, client)
	if err != nil || len(answer.Topics) == 0 {
		return err
	}

	result := answer.Topics[0]
	if err = kerr.ErrorForCode(result.ErrorCode); err == nil || errors.Is(err, kerr.TopicAlreadyExists) {
		return nil
	}
	if result.ErrorMessage != nil {
		err = fmt.Errorf("%w %s", err, *result.ErrorMessage)
	}
	if kerr.IsRetriable(err) || errors.Is(err, kerr.InvalidReplicationFactor) { // too few nodes are up
		return err
	}

	return setupError{err}
}
