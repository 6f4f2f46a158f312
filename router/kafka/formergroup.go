package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// checkFormerGroups refuses a new group that would hide a stop with offsets.GroupAhead. The database is then a copy or
// a backup, and its handlers would repeat their events and calls.
func (s *subscription) checkFormerGroups(ctx context.Context, found survey) error {
	checked := map[string]bool{"": true, s.group: true}
	for _, row := range found.rows {
		if checked[row.Group] {
			continue
		}
		checked[row.Group] = true

		if err := s.checkFormerGroup(ctx, found.topic, row.Group); err != nil {
			return err
		}
		s.broker.config.Logger.WarnContext(ctx, "the queue continues in another group; if this database is a copy, stop "+
			"the service, because it publishes to the same topics as the original",
			"queue", s.queue, "former", row.Group, "group", s.group)
	}

	return nil
}

// checkFormerGroup reads the rows after the group. In a rolling deploy, the old instances advance both.
func (s *subscription) checkFormerGroup(ctx context.Context, topic topicView, group string) error {
	commits, err := topic.commits(ctx, group)
	if errors.Is(err, kerr.GroupAuthorizationFailed) { // the ACL may have moved to the new group
		return nil
	}
	if err != nil {
		return err
	}

	var rows []offsets.Position
	if err := s.db.Read(ctx, func(q *sqldb.Tx) { rows, _ = s.readRows(q) }); err != nil {
		return fmt.Errorf("read table %s: %w", offsets.Table, err)
	}

	passed := func(row offsets.Position) bool {
		c, committed := commits[row.Partition]
		movedByOperator := row.Stopped == "" && row.Found != offsets.Found{}
		sameLog := !offsets.OtherTopic(row.TopicID, topicID(topic.id))

		return committed && !c.foreign && sameLog && !movedByOperator && c.offset > row.Next
	}
	if !slices.ContainsFunc(rows, passed) {
		return nil
	}

	return setupErrorf("this database has read topic %q in group %q, which has read further since, so group %q would "+
		"repeat events and calls. After a restore, put the former group back into the URL, and run sekali recover. A "+
		"copy of production needs a cluster of its own ("+advice.Manual+"guides/testing.md#a-copy-of-production)",
		s.topic, group, s.group)
}
