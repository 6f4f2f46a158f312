package verdict

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
)

// Family is all that is known about a letter's event: each version of it, and each sending of such a version.
type Family struct {
	Letter   *dead.Letter
	Arrival  Arrival
	Versions []version
	sendings []*sending
}

func newFamily(l *dead.Letter, a Arrival) *Family {
	key, _ := claimOf(l)
	return &Family{Letter: l, Arrival: a, Versions: []version{a.version(), {hashKey(key), a.present}}}
}

// Has reports whether v is a version of the event.
func (f *Family) Has(v version) bool { return slices.ContainsFunc(f.Versions, v.same) }

// keys returns the stored keys under which the event may have been processed.
func (f *Family) keys() []string {
	own, _ := claimOf(f.Letter)
	keys := []string{own, f.Arrival.key}
	for _, s := range f.sendings {
		keys = append(keys, s.claim)
	}

	return keys
}

// sendingIndex has sendings by the buckets of their two versions.
type sendingIndex map[string][]*sending

func (index sendingIndex) add(all []sending) {
	for i, s := range all {
		for _, bucket := range []string{s.arrived.buckets()[0], s.sent().buckets()[0]} {
			index[bucket] = append(index[bucket], &all[i])
		}
	}
}

// grow adds the sendings that share a version with the family, and their other versions. It returns the buckets in
// which it has looked.
func (f *Family) grow(index sendingIndex) (buckets []string) {
	for i := 0; i < len(f.Versions); i++ { // the loop appends
		for _, bucket := range f.Versions[i].buckets() {
			buckets = append(buckets, bucket)
			for _, s := range index[bucket] {
				f.adopt(s)
			}
		}
	}

	return buckets
}

func (f *Family) adopt(s *sending) {
	both := []version{s.arrived, s.sent()}
	if slices.Contains(f.sendings, s) || !slices.ContainsFunc(both, f.Has) {
		return
	}

	f.sendings = append(f.sendings, s)
	f.Versions = append(f.Versions, both...)
}

// familiesOf reads the families of a consumer's letters.
func familiesOf(ctx context.Context, l *store.Table, c *dead.Registered, letters []*dead.Letter) (all []*Family, err error) {
	arrivals, err := arrivalsOf(ctx, l, letters, c)
	if err != nil {
		return nil, err
	}
	for _, one := range letters {
		if a, exists := arrivals[one.ID]; exists {
			all = append(all, newFamily(one, a))
		}
	}

	found, err := unrecordedSendings(ctx, l, c, all)
	index := make(sendingIndex)
	read := make(map[string]bool) // by bucket
	for err == nil {
		index.add(found)

		var unread []string
		for _, f := range all {
			for _, bucket := range f.grow(index) {
				if !read[bucket] {
					read[bucket] = true
					unread = append(unread, bucket)
				}
			}
		}
		if len(unread) == 0 {
			return all, nil
		}

		err = l.Read(ctx, func(q *store.Tx) { found = readSendings(q, c.Consumer, unread) })
	}

	return nil, err
}
