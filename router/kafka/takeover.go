package kafka

// Another program has no claims, so it must never read a topic beside this queue. While it does, the subscription stays
// outside the group, and stores no position. It is ready meanwhile, or a rolling deploy would never end that program.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// watch is what a subscription remembers of other programs. subscription.stepping guards it.
type watch struct {
	why       error     // is set while the subscription waits
	lastSeen  time.Time // the latest sign of another program
	sawReader bool      // another program has read the topic
	// firstLogs is from the first survey. Later records are new, however long the wait is.
	firstLogs map[int32]offsets.Found
}

// oldGroup is a group that was taken over, and is not the queue's own group.
type oldGroup struct {
	name    string
	commits map[int32]commit
	members []groupMember
}

// evidence decides whether a member of the queue's own group is another program.
type evidence struct {
	topic, clientID string
	// active says that the queue has positions to read from. Without them, no release of this transport joins.
	active bool
	// foreignCommits says that the latest commit of a partition is another program's.
	foreignCommits bool
	// overtaken says that such a commit is past a position, and that no owner has stopped the partition for it.
	overtaken bool
	waiting   bool
}

func (e evidence) isForeign(m groupMember) bool {
	switch {
	case m.hasDefaultID():
		return false
	case m.joining && e.active:
		return e.waiting || e.overtaken
	case m.joining:
		return e.waiting || e.foreignCommits || m.clientID != e.clientID
	case e.active:
		return m.reads(e.topic) && (m.alien || e.overtaken)
	}

	return m.reads(e.topic) || m.alien // Kafka may refuse to mix the assignors, whatever their topics are
}

func hasForeign(commits map[int32]commit) bool {
	for _, c := range commits {
		if c.foreign {
			return true
		}
	}

	return false
}

func isActive(row offsets.Position) bool { return row.Stopped != offsets.HandedBack }

// watchOthers sets found.old and found.outside. rows includes the rows of former names.
func (s *subscription) watchOthers(ctx context.Context, found *survey, rows []offsets.Position) (err error) {
	active := slices.ContainsFunc(rows, isActive)
	if !active && found.undescribed != nil {
		return fmt.Errorf("describe the group: %w", explainDenial(found.undescribed, s.topic, s.group))
	}
	if found.old, err = s.surveyOldGroup(ctx, *found, rows); err != nil {
		return err
	}

	w := &s.watch
	why := s.findOthers(*found, active)
	if w.firstLogs == nil {
		w.firstLogs = found.logs
		inherits := len(found.old.commits) > 0 || s.broker.groupName != "" && hasForeign(found.group)
		if why == nil && !active && inherits {
			why = history.Planned(fmt.Errorf("it takes topic %q over if no old consumer returns within %s", s.topic, s.quiet()))
		}
	}

	if why != nil {
		w.why = why
		w.lastSeen = time.Now()
	} else if time.Since(w.lastSeen) >= s.quiet() {
		w.why = nil
	}
	found.outside = w.why != nil || found.handedBack()

	return nil //nolint:nilerr // a wait is no failure
}

// quiet is how long another program must stay away. A group is also empty while its only consumer restarts.
func (s *subscription) quiet() time.Duration { return s.broker.sessionTimeout / 2 }

// findOthers returns why the subscription must wait, or nil.
func (s *subscription) findOthers(found survey, active bool) error {
	e := evidence{topic: s.topic, active: active, foreignCommits: hasForeign(found.group), waiting: s.watch.why != nil}
	e.clientID, _ = found.topic.client.OptValue(kgo.ClientID).(string)
	outside := s.last.outside || s.last.group == nil
	e.overtaken = outside && slices.ContainsFunc(found.rows, found.overtaken)

	inOwn := slices.DeleteFunc(slices.Clone(found.members), func(m groupMember) bool { return !e.isForeign(m) })
	reads := func(m groupMember) bool { return m.reads(s.topic) }
	mayRead := func(m groupMember) bool { return reads(m) || m.joining }
	s.watch.sawReader = s.watch.sawReader || slices.ContainsFunc(slices.Concat(inOwn, found.old.members), reads)

	group := s.group
	switch {
	case slices.ContainsFunc(inOwn, mayRead), found.advancedSince(s.last):
	case slices.ContainsFunc(found.old.members, reads), (!active || e.waiting) && slices.ContainsFunc(found.old.members, mayRead):
		group = found.old.name
	case len(inOwn) > 0:
		return fmt.Errorf("it waits until another program has left group %q. If that program goes on reading its other "+
			"topics, replace the URL's parameter group with start=group:%s", group, group)
	default:
		return nil
	}

	if active {
		return fmt.Errorf("another program reads topic %q in group %q without a hand-back, so records may have run "+
			"twice, and stored retries run after newer records: this service reads no more until you stop that program",
			s.topic, group)
	}

	return history.Planned(fmt.Errorf("it waits to take over: another program still reads topic %q in group %q, "+
		"or has left within %s", s.topic, group, s.quiet()))
}

// overtaken reports whether another program's commit would stop a partition that is read.
func (f survey) overtaken(row offsets.Position) bool {
	return f.group[row.Partition].foreign && row.Stopped == "" && row.Compare(f.logs[row.Partition]).Stopped == offsets.GroupAhead
}

// advancedSince reports whether another program has committed in the queue's group. That also reveals a program that
// joins exactly as this transport does.
func (f survey) advancedSince(last survey) bool {
	for n, c := range f.group {
		if c.foreign && last.group != nil && c.offset > last.group[n].offset {
			return true
		}
	}

	return false
}

// surveyOldGroup reads the old group for a take-over, and afterwards for as long as the URL names it.
func (s *subscription) surveyOldGroup(ctx context.Context, found survey, rows []offsets.Position) (old oldGroup, err error) {
	needed := len(rows) == 0 && len(found.group) == 0
	if needed {
		old.name = s.broker.startGroup
	}
	for _, row := range rows {
		if row.Old.Name != "" && (row.Old.Name == s.broker.startGroup || row.AwaitsTakeOver()) {
			old.name = row.Old.Name
			needed = needed || row.AwaitsTakeOver()
		}
	}
	if old.name == "" || old.name == s.group {
		return oldGroup{}, nil
	}

	old.members, err = describeMembers(ctx, found.topic.client, old.name)
	if err == nil {
		old.commits, err = found.topic.commits(ctx, old.name) // after the members, who commit before they leave
	}

	missing := err == nil && len(old.commits) == 0
	if needed || !missing && !errors.Is(err, kerr.GroupAuthorizationFailed) {
		return old, explainDenial(err, s.topic, old.name)
	}
	if s.warned.First("unwatched group") {
		s.broker.config.Logger.Warn("cannot check that the old group stands still, because it has no offsets or may not "+
			"be described: grant Describe on it, or remove start from the URL", "queue", s.queue, "group", old.name)
	}

	return old, nil
}

// judge compares a row with its log, its group and its old group.
func (f survey) judge(row offsets.Position, log offsets.Found) offsets.Position {
	row = row.Compare(log)

	c, committed := f.old.commits[row.Partition]
	ownHandBack := !c.foreign && c.first == row.First && c.offset <= row.Next
	if !committed || ownHandBack || row.Old.Name != f.old.name {
		return row
	}

	return row.CompareOld(c.offset, log)
}

// takeOverAgain returns the row of a partition that was handed back, at the offset where the other program has stopped.
// If this transport has read on since, the database was restored, and the partition stops.
func (f survey) takeOverAgain(row offsets.Position) (offsets.Position, error) {
	own, known := f.group[row.Partition]
	at := own.first
	if f.old.name != "" {
		var old commit
		old, known = f.old.commits[row.Partition]
		at = max(at, old.offset)
	}

	log := f.logs[row.Partition]
	if !known && log.End > row.Next {
		return row, setupErrorf("the group has lost its offset in partition %d of topic %q since the hand-back: "+
			"with kafka-consumer-groups.sh, reset it to where the old consumer has stopped", row.Partition, row.Topic)
	}

	return row.TakeOverAt(at).Compare(log), nil
}

// waitOutside returns when the subscription may join its group, or stops. Stored retries and redrives run meanwhile.
func (s *subscription) waitOutside() {
	link := s.broker.keeper.Positions()
	defer link.SetWait(s.queue, nil)

	s.stepping.Lock()
	defer s.stepping.Unlock()
	s.updateFetching()
	s.partitions.Store(0) // no redrive waits for an owner
	s.checkErr = nil
	s.mu.Lock()
	s.groupErr = nil
	s.mu.Unlock()

	var err error
	for s.last.outside {
		s.report(err)
		why := s.watch.why
		pause := storeEvery
		if s.last.handedBack() { // operators see that in the rows
			why = nil
			pause = checkEvery
		}
		link.SetWait(s.queue, why)
		if backoff.Sleep(s.feed.Stopping, time.Until(s.broker.rows.nextBeat(pause))) != nil {
			return
		}

		var found survey
		ctx, cancel := context.WithTimeout(s.feed.Stopping, 2*handOver)
		found, err = s.survey(ctx, false)
		cancel()
		if s.feed.Stopping.Err() != nil {
			return
		}
		if err == nil {
			s.last = found
		}
	}
	s.partitions.Store(int64(len(s.last.topic.partitions)))
}
