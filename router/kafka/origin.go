package kafka

import (
	"cmp"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

// origin says where partitions without a row begin. The zero value means their oldest records.
type origin struct {
	group    map[int32]commit // the queue's own group
	takeOver map[int32]commit
	oldGroup string // is empty unless another program's group is taken over
	newest   bool
	later    bool // other partitions have rows
}

func (o origin) offset(partition int32, log offsets.Found) int64 {
	own, committed := o.group[partition]
	other, taken := o.takeOver[partition]

	switch {
	case committed:
		return own.first
	case taken:
		return other.offset
	case o.later: // all its records are new, so deleted ones were unread
		return 0
	case o.newest:
		return log.End
	}

	return log.Start
}

// choose applies the URL's parameters start and uncommitted to a queue without rows.
func (s *subscription) choose(found survey) (origin, error) {
	b := s.broker
	o := origin{group: found.group, takeOver: found.old.commits, oldGroup: found.old.name}
	if len(found.group) > 0 && !hasForeign(found.group) { // the database was restored
		return o, nil
	}
	if b.groupName != "" && (len(found.group) > 0 || s.watch.sawReader) {
		o.oldGroup = cmp.Or(o.oldGroup, s.group)
	}

	_, empty := b.seenEmpty.Load(s.topic)
	empty = empty || !hasRecords(s.watch.firstLogs)

	switch {
	case empty:
	case len(o.group)+len(o.takeOver) > 0, s.watch.sawReader && b.uncommitted != "":
		o.newest = b.uncommitted == startNewest
	case b.start == "":
		return o, setupErrorf("topic %q has records already, so choose where this service begins: "+
			"add start=oldest or start=newest to the URL, or start=group:NAME to take over a consumer group", s.topic)
	case b.start == startFromGroup:
		return o, setupErrorf("group %q has no offsets for topic %q: correct its name in the URL, "+
			"or write start=oldest or start=newest", b.startGroup, s.topic)
	default:
		o.newest = b.start == startNewest
	}

	return o, nil
}

// logAtStart returns a partition's log without the records that have come while this subscription waited.
func (s *subscription) logAtStart(found survey, partition int32) offsets.Found {
	log := found.logs[partition]
	first := s.watch.firstLogs[partition]
	if first.TopicID != log.TopicID {
		first.End = 0
	}
	log.End = max(log.Start, min(log.End, first.End))

	return log
}

// warnUncommitted counts the older records of the partitions in which the group that is taken over has no offset.
func (s *subscription) warnUncommitted(found survey, o origin) {
	if s.broker.uncommitted != "" || !hasForeign(o.group) && len(o.takeOver) == 0 {
		return
	}

	var records int64
	for n := range found.logs {
		_, committed := o.group[n]
		_, taken := o.takeOver[n]
		if log := s.logAtStart(found, n); !committed && !taken {
			records += log.End - log.Start
		}
	}
	if records > 0 {
		s.broker.config.Logger.Warn("the old group has no offset in some partitions, so their older records run: "+
			"if its consumers began at the newest record, a take-over needs uncommitted=newest in the URL",
			"queue", s.queue, "records", records)
	}
}
