package crashes

import (
	"context"
	"maps"
	"slices"
	"time"
)

// After a death, every new message is a suspect for a while, and a transaction for each mark would take more round trips
// than the message itself. Almost all of these marks are first marks of subjects that no other process has marked. Such
// a mark never makes a dead letter: it only makes its message run alone after the next death. So it has to outlast this
// process, but not a crash of the database, which would cost one more death of the process. It takes a shortcut.
//
// The marks of runs alone are proof. They are stored, changed and deleted only by Store.ChangeMarks.

// FirstMarks is a request to a ShortcutStore.
type FirstMarks struct {
	// Owner names the Ledger.
	Owner string
	// Subjects get a mark of the Owner that is not Alone. The list is sorted, and never empty.
	Subjects []string
	// Unmark lists other subjects, which lose the Owner's mark.
	Unmark []string
}

// ShortcutStore is a Store that can write first marks in fewer round trips than a transaction takes.
type ShortcutStore interface {
	// TryFirstMarks reports whether it has done the whole request. It must store no mark if another owner has marked one
	// of the Subjects. It need not wait for the disk. After false, the Ledger repeats the request as a Change.
	TryFirstMarks(ctx context.Context, m FirstMarks) (done bool)
	// UnmarkStep returns how many deletions the Ledger should collect for one request. It is above 1 if they cost a commit
	// of their own.
	UnmarkStep() int
}

// takeShortcut reports whether it has written the round without a transaction.
func (l *Ledger) takeShortcut(ctx context.Context, r *round) bool {
	store, ok := l.store.(ShortcutStore)
	if !ok || !r.hasOnlyFirstMarks(l.markedAlone) {
		return false
	}

	var finished []string
	for _, subject := range slices.Sorted(maps.Keys(r.deletes)) {
		if _, markedAgain := r.puts[subject]; !markedAgain {
			finished = append(finished, subject)
		}
	}

	request := FirstMarks{Owner: l.owner, Subjects: slices.Sorted(maps.Keys(r.puts))}
	deletesNow := r.flush || len(finished) >= store.UnmarkStep() || time.Since(l.unmarked) >= RenewEvery
	if deletesNow {
		request.Unmark = finished
	}
	if !store.TryFirstMarks(ctx, request) {
		return false
	}

	if deletesNow {
		l.unmarked = time.Now()
	} else {
		l.deleteLater(finished)
	}
	r.found = make(map[string][]Mark)
	return true
}

// hasOnlyFirstMarks reports whether the round stores first marks, and besides deletes only the Ledger's own marks. None
// of its subjects may be in markedAlone.
func (r *round) hasOnlyFirstMarks(markedAlone map[string]bool) bool {
	for subject := range r.reads {
		if !r.puts[subject].onlyFirst || markedAlone[subject] {
			return false
		}
	}
	for subject, ofAllOwners := range r.deletes {
		if ofAllOwners || markedAlone[subject] {
			return false
		}
	}
	return len(r.reads) > 0
}

// deleteLater passes deletions to the next round. Unlike Unmark, it keeps that round's marks, which are newer.
func (l *Ledger) deleteLater(subjects []string) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, subject := range subjects {
		if _, listed := l.next.deletes[subject]; !listed {
			l.next.deletes[subject] = false
		}
	}
}

// noteRunsAlone updates markedAlone after a transaction. One that has failed may still have stored its marks.
func (l *Ledger) noteRunsAlone(r *round, committed bool) {
	if committed {
		for subject := range r.deletes {
			delete(l.markedAlone, subject)
		}
	}
	for subject, p := range r.puts {
		if p.alone {
			l.markedAlone[subject] = true
		}
	}
}
