package verdict

import (
	"bytes"
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// contentNeeds lists the letters whose verdicts the fingerprints alone cannot decide, by the part that is needed.
type contentNeeds struct{ headers, bodies []*dead.Letter }

// add notes what it takes to compare a letter with some claims. Under equal fingerprints, identity.Compare looks only at
// the types, which are in the headers. Under different ones, the bodies may still be equal as JSON.
func (n *contentNeeds) add(l *dead.Letter, claims ...inbox.Record) {
	differs := func(r inbox.Record) bool { return len(r.Fingerprint) > 0 && !bytes.Equal(r.Fingerprint, l.Fingerprint) }
	hasTypes := func(r inbox.Record) bool { return len(r.Content) > 0 }

	switch {
	case slices.ContainsFunc(claims, differs):
		n.bodies = append(n.bodies, l)
	case slices.ContainsFunc(claims, hasTypes):
		n.headers = append(n.headers, l)
	}
}

// contentsOf returns content prints by letter ID, only for comparing them with the claims in needs. They are computed and
// not stored, so they also hold for letters that an older release collected or edited.
func contentsOf(ctx context.Context, l *store.Table, needs contentNeeds) (map[int64][]byte, error) {
	contents := make(map[int64][]byte)
	compute := func(one *dead.Letter) error {
		contents[one.ID] = identity.AppendRoute(dead.PrintsOf(one).Content, dead.RouteView{Letter: one})
		return nil
	}

	if err := l.EachLoaded(ctx, store.WithHeaders, needs.headers, compute); err != nil {
		return nil, err
	}

	return contents, l.EachLoaded(ctx, store.WithBody, needs.bodies, compute)
}
