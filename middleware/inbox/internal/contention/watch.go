package contention

import (
	"hash/maphash"
	"slices"
	"sync"

	"github.com/sekali-mq/sekali/internal/core/join"
)

// Run is a committed transaction, as a Watch sees it.
type Run struct {
	Setting

	// Accesses are the user's statements.
	Accesses []*join.Access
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

// Hazard is a handler whose reads another transaction can make stale before its own transaction commits.
type Hazard struct {
	Reader, Writer Setting
	// Races has one entry for each table.
	Races []Race
	// Instance is the other process that makes it a hazard, or empty.
	Instance string
}

// Race is a statement of the reader and one of the writer, both without their values.
type Race struct{ Table, Read, Write string }

// mostPatterns bounds the memory for a service whose statements keep changing.
const mostPatterns = 512

// Watch compares the statements of all runs of one service. It reports each table once for each handler: a user who
// finds one read harmless must still learn of the others. The zero value is ready.
type Watch struct {
	mu       sync.RWMutex
	patterns map[uint64]*pattern
	reported map[handler][]string // tables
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
		w.reported, w.dormant = map[handler][]string{}, map[handler]Hazard{}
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

// compare appends the hazard that writer is for reader, unless all its tables were reported for that handler.
func (w *Watch) compare(found []Hazard, reader, writer *pattern) []Hazard {
	sameConsumer := reader.Consumer == writer.Consumer
	if reader.Isolated || sameConsumer && reader.Ordered && writer.Ordered {
		return found
	}

	h := Hazard{Reader: reader.Setting, Writer: writer.Setting, Races: reader.races(writer)}
	if !sameConsumer || reader.Overlaps || writer.Overlaps {
		return w.report(found, h)
	}

	who := h.handler()
	if h.Races = unreported(append(w.dormant[who].Races, h.Races...), w.reported[who]); len(h.Races) > 0 {
		w.dormant[who] = h
	}
	return found
}

func (h Hazard) handler() handler { return handler{h.Reader.Consumer, h.Reader.Handler} }

// report appends what is new in h.
func (w *Watch) report(found []Hazard, h Hazard) []Hazard {
	who := h.handler()
	if h.Races = unreported(h.Races, w.reported[who]); len(h.Races) == 0 {
		return found
	}

	for _, r := range h.Races {
		w.reported[who] = append(w.reported[who], r.Table)
	}
	if len(unreported(w.dormant[who].Races, w.reported[who])) == 0 {
		delete(w.dormant, who)
	}
	return append(found, h)
}

// unreported returns the first race of each table that is not among reported.
func unreported(races []Race, reported []string) (fresh []Race) {
	for _, r := range races {
		listed := slices.ContainsFunc(fresh, func(other Race) bool { return other.Table == r.Table })
		if !listed && !slices.Contains(reported, r.Table) {
			fresh = append(fresh, r)
		}
	}
	return fresh
}

// Dormant reports whether a handler is right only as long as this is the one instance of its service.
func (w *Watch) Dormant() bool {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return len(w.dormant) > 0
}

// Beside returns the hazards that another instance wakes.
func (w *Watch) Beside(instance string) (found []Hazard) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, h := range w.dormant {
		h.Instance = instance
		found = w.report(found, h)
	}
	clear(w.dormant)
	return found
}
