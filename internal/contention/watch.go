package contention

import (
	"hash/maphash"
	"maps"
	"slices"
	"sync"

	"github.com/sekali-mq/sekali/internal/txn"
)

// Run is a committed transaction, as a Watch sees it.
type Run struct {
	Setting

	// Accesses are the user's statements.
	Accesses []*txn.Access
}

// Setting says who has sent the statements of a Run, and what keeps other runs away from it.
type Setting struct {
	// Consumer is empty for InTx, and for a statement on the pool.
	Consumer string
	// Handler is the type of the message or the route of the request, or empty.
	Handler string
	// Overlaps reports that runs of the consumer can use the same rows at once in this process.
	Overlaps bool
	// Ordered reports that the runs of a group take turns, also across instances.
	Ordered bool
	// Isolated reports that the run's reads need no warning: it is SERIALIZABLE, or its user has chosen the level.
	Isolated bool
}

// Hazard is a read that another transaction can make stale before its own transaction commits.
type Hazard struct {
	// Reader has sent Read, and Writer has sent Write. Both statements are without their values.
	Reader, Writer Setting
	Read, Write    string
	Table          string
	// Instance is the other process that makes it a hazard, or empty.
	Instance string
}

// mostPatterns bounds the memory for a service whose statements keep changing.
const mostPatterns = 512

// Watch compares the statements of all runs of one service. It reports one Hazard for each handler. The zero value is
// ready.
type Watch struct {
	mu       sync.RWMutex
	patterns map[uint64]*pattern
	reported map[handler]bool
	// dormant has the hazards that only another instance would wake.
	dormant map[handler]Hazard
}

type handler struct{ consumer, name string }

var seed = maphash.MakeSeed()

// Observe returns the hazards that a run reveals. dormant reports that it has found one for Dormant. A run like an
// earlier one costs one lookup.
func (w *Watch) Observe(run Run) (found []Hazard, dormant bool) {
	id := maphash.Comparable(seed, run.Setting)
	for _, a := range run.Accesses {
		id = maphash.Comparable(seed, [2]uint64{id, a.Shape})
	}
	w.mu.RLock()
	known := w.patterns[id] != nil
	w.mu.RUnlock()
	if known || len(run.Accesses) == 0 {
		return nil, false
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.patterns == nil {
		w.reported, w.dormant = map[handler]bool{}, map[handler]Hazard{}
	}
	if w.patterns == nil || len(w.patterns) >= mostPatterns {
		w.patterns = map[uint64]*pattern{}
	}

	added, before := newPattern(run), len(w.dormant)
	w.patterns[id] = added
	found = w.compare(found, added, added) // first, because its fix is the simplest
	for _, known := range w.patterns {
		found = w.compare(w.compare(found, added, known), known, added)
	}
	return found, len(w.dormant) > before
}

// compare appends the hazard that writer is for reader, if it is the first one of that handler.
func (w *Watch) compare(found []Hazard, reader, writer *pattern) []Hazard {
	who := handler{reader.Consumer, reader.Handler}
	sameConsumer := reader.Consumer == writer.Consumer
	if reader.Isolated || w.reported[who] || sameConsumer && reader.Ordered && writer.Ordered {
		return found
	}
	r, c, races := reader.race(writer)
	if !races {
		return found
	}

	h := Hazard{Reader: reader.Setting, Writer: writer.Setting, Read: r.Text, Write: c.by.Text, Table: r.table}
	if sameConsumer && !reader.Overlaps && !writer.Overlaps {
		if reader.Consumer != "" {
			w.dormant[who] = h
		}
		return found
	}

	w.reported[who] = true
	delete(w.dormant, who)
	return append(found, h)
}

// Dormant reports whether a handler is right only as long as this is the one instance of its service.
func (w *Watch) Dormant() bool {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return len(w.dormant) > 0
}

// Beside returns the hazards that another instance wakes.
func (w *Watch) Beside(instance string) []Hazard {
	w.mu.Lock()
	defer w.mu.Unlock()

	found := slices.Collect(maps.Values(w.dormant))
	for i, h := range found {
		found[i].Instance, w.reported[handler{h.Reader.Consumer, h.Reader.Handler}] = instance, true
	}
	clear(w.dormant)
	return found
}
