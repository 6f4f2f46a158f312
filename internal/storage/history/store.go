package history

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// Every is how often a process writes.
	Every = 10 * time.Second
	// SilentAfter is how long after its last heartbeat a process counts as gone.
	SilentAfter = 3 * Every
	// CrashWindow is how long the row of an instance stays after its last write. It shows a crash, and a rollback.
	CrashWindow = 15 * time.Minute
)

// Store is a store of an inbox that keeps the history. Its times are those of the database's clock.
type Store interface {
	// Releases returns the releases of a service, without the one whose digest is except. The instances that have stored
	// none count as one release with the digest "".
	Releases(ctx context.Context, service, except string) ([]SeenRelease, error)
	// UpdateHistory locks the rows of the consumers, and creates those that are missing. edit changes them in place,
	// and returns the row of an instance, or a zero one for none. All are written in one transaction.
	UpdateHistory(ctx context.Context, consumers []string, edit func(now time.Time, rows []Row) InstanceRow) error
	// SweepHistory deletes the rows that no instance has written for a day, and those of a service's former instances.
	SweepHistory(ctx context.Context, service string) error
	// ReadHistory returns all rows.
	ReadHistory(ctx context.Context) (Stored, error)
}

// Row is the history of a consumer as it is stored. A new one has only the name.
type Row struct {
	Consumer        string
	Buckets, Errors []byte
}

// InstanceRow is an Instance as it is stored.
type InstanceRow struct {
	ID, Service, Process string
	Ended                bool
	Stalls               []byte
	Notices              []byte    // nil without any, and in a table without their column
	Release              *Release  // nil without one; only written, and only to a table with its columns
	Seen                 time.Time // ignored as input
}

// Stored is what a Store has.
type Stored struct {
	Now       time.Time
	Rows      []Row
	Instances []InstanceRow
	// Running has the consumers of each process that sends heartbeats, of any release.
	Running map[string][]string
}

// ErrNoStore means that the inbox's store keeps no history.
var ErrNoStore = errors.New("no history: only the SQL stores keep one, so use the metrics")

// Read returns the history of all consumers of an *inbox.Inbox. It only sends SELECTs.
func Read(ctx context.Context, recorder *Recorder, span Span) (Report, error) {
	store := recorder.store
	if store == nil {
		return Report{}, ErrNoStore
	}
	stored, err := store.ReadHistory(ctx)
	if err != nil {
		return Report{}, err
	}

	r := Report{Now: stored.Now, Consumers: make(map[string]Consumer, len(stored.Rows))}
	r.Backlogs, r.Crashes = make(map[string]Backlog), make(map[string][]time.Time)
	for _, row := range stored.Rows {
		rec, err := decode(row)
		if err != nil {
			return Report{}, fmt.Errorf("read the history of %q: %w: delete its row in sekali_history", row.Consumer, err)
		}
		if rec.backlog.hasCounts() {
			backlog := rec.backlog.over(span, r.Now)
			backlog.Unacked = rec.backlog.unackedReports(stored.Instances, r.Now)
			r.Backlogs[row.Consumer] = backlog
		}
		if c := rec.over(span, r.Now); len(c.Buckets)+len(c.Errors) > 0 {
			r.Consumers[row.Consumer] = c
		}
	}

	return r, r.addInstances(stored)
}

// addInstances joins the rows of one process, which has one for each inbox that it has opened.
func (r *Report) addInstances(stored Stored) error {
	slices.SortFunc(stored.Instances, func(a, b InstanceRow) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Process, b.Process), a.Seen.Compare(b.Seen))
	})
	for i, row := range stored.Instances {
		if i == 0 || row.Service != stored.Instances[i-1].Service || row.Process != stored.Instances[i-1].Process {
			r.Instances = append(r.Instances, Instance{Service: row.Service, Process: row.Process})
		}
		in := &r.Instances[len(r.Instances)-1]
		in.Exit = exitOf(row)
		if in.Seen = row.Seen; r.Now.Sub(row.Seen) > SilentAfter {
			if !row.Ended && r.Now.Sub(row.Seen) < CrashWindow {
				r.Crashes[row.Service] = append(r.Crashes[row.Service], row.Seen)
			}
			continue
		}

		delete(stored.Running, row.Process)
		var stalls []Stall
		if err := json.Unmarshal(row.Stalls, &stalls); err != nil {
			return fmt.Errorf("read the stalls of %s: %w", row.Process, err)
		}
		in.Running = in.Running || !row.Ended
		in.Stalls = append(in.Stalls, slices.DeleteFunc(stalls, isExit)...)

		if len(row.Notices) > 0 && !row.Ended {
			var notices []Notice
			if err := json.Unmarshal(row.Notices, &notices); err != nil {
				return fmt.Errorf("read the notices of %s: %w", row.Process, err)
			}
			in.Notices = append(in.Notices, notices...)
		}
	}

	r.Unrecorded = make(map[string][]string)
	for process, consumers := range stored.Running {
		for _, consumer := range consumers {
			r.Unrecorded[consumer] = append(r.Unrecorded[consumer], process)
			slices.Sort(r.Unrecorded[consumer])
		}
	}
	return nil
}

// Running reports whether a process may still handle messages: it has not ended, and has not missed three heartbeats.
func Running(p driver.Process) bool { return !p.Ended && p.Silent <= SilentAfter }
