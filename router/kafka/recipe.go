package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/portable"
)

// checkRecipe refuses to take a queue over from the recipe (package pubsub on watermill-kafka) while the recipe still
// runs, or has left retries or dead letters in its private topics. This transport does not read those topics.
//
// It looks only at the first start, and when another consumer has moved the group, as after a rollback. At other starts,
// the offsets of the private topics may have expired, and drained records would count as unread.
func (s *subscription) checkRecipe(ctx context.Context) error {
	topic, err := s.broker.view(ctx, s.topic, !s.broker.config.NoDeclare)
	if err != nil {
		return err
	}
	group, err := topic.commits(ctx, s.group)
	if err != nil {
		return err
	}

	var rows []offsets.Position
	if err := s.db.Read(ctx, func(q *sqldb.Tx) { rows, _ = s.readRows(q) }); err != nil {
		return fmt.Errorf("read table %s: %w", offsets.Table, err)
	}
	overtaken := func(row offsets.Position) bool { return group[row.Partition].offset > row.Next }
	if len(rows) > 0 && !slices.ContainsFunc(rows, overtaken) {
		return nil
	}

	for _, queue := range []string{s.queue, s.queue + portable.DeadLetters} {
		private := portable.PrivateName(queue)
		switch err := s.broker.checkDrained(ctx, private); {
		case errors.Is(err, kerr.TopicAuthorizationFailed): // also the answer for a topic that does not exist
			if len(rows) == 0 && len(group) > 0 && s.group == portable.PrivateName(s.queue) {
				s.broker.config.Logger.Warn("may not describe a private topic: if this service ran on the Kafka recipe, "+
					"check that the topic has no unread retries or dead letters", "queue", s.queue, "topic", private)
			}
		case err != nil:
			return err
		}
	}

	return nil
}

// checkDrained returns nil if a private topic is missing, or has neither readers nor unread records.
func (b *transport) checkDrained(ctx context.Context, private string) error {
	topic, err := b.view(ctx, private, false)
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return nil
	} else if err != nil {
		return err
	}

	group := private + portable.OwnGroup
	if members, err := countMembers(ctx, topic.client, group); err != nil {
		return explainDenial(err, private, group)
	} else if members > 0 {
		return setupErrorf("this service still runs on the Kafka recipe, in group %q: "+
			"stop all its instances before this one starts", group)
	}

	commits, err := topic.commits(ctx, group)
	if err != nil {
		return err
	}
	logs, err := topic.logs(ctx, commits)
	if err != nil {
		return err
	}

	var unread int64
	for _, log := range logs {
		unread += max(0, log.End-max(log.Start, log.Group))
	}
	if unread > 0 {
		return setupErrorf("the Kafka recipe has left retries or dead letters in topic %q (%d unread): run the recipe "+
			"with pubsub.MovingToDatabase until group %q has no lag, or delete the topic to drop them",
			private, unread, group)
	}

	return nil
}
