package store

import (
	"bytes"
	"context"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/core/identity"
)

// Limits of one read of messages.
const (
	CompareLetters = 500
	compareBytes   = 8 << 20
)

// EachLoaded loads a part of the messages of letters, a page at a time.
func (l *Table) EachLoaded(ctx context.Context, p Part, letters []*dead.Letter, visit func(*dead.Letter) error) error {
	for len(letters) > 0 {
		n := 0
		for size := int64(0); n < min(len(letters), CompareLetters) && size < compareBytes; n++ {
			if p == WithBody {
				size += letters[n].Size
			}
		}

		page, err := l.Page(ctx, p, " WHERE id IN ?", []any{IDs(letters[:n])})
		if err != nil {
			return err
		}
		for _, one := range page {
			if err := visit(one); err != nil {
				return err
			}
		}
		letters = letters[n:]
	}
	return nil
}

// FindOfType follows find, which returned the letter found. If that has another type than the envelope, it is no copy:
// the message gets an identity that includes its type. The same goes for the route, which may be the consumer's type.
// Other identities stay those that older releases compute.
func (q *Tx) FindOfType(found int64, id string, envelope []byte) (int64, string) {
	types, route := q.types(envelope)
	otherTypes, otherRoute := q.types(q.Envelope(found, nil))
	if !bytes.Equal(types, otherTypes) {
		id = dead.Digest(id, string(types))
		found = q.FindIdentity(id)
		if found == 0 {
			return 0, id
		}
		_, otherRoute = q.types(q.Envelope(found, nil))
	}
	if !identity.RoutesDiffer(route, otherRoute) {
		return found, id
	}

	id = dead.Digest(id, string(route))
	return q.FindIdentity(id), id
}

// types returns the types and the route in an envelope, as a content print has them.
func (q *Tx) types(envelope []byte) (types, route []byte) {
	if q.Err != nil {
		return nil, nil
	}

	d := &dead.Death{}
	dead.StoredOf(&d.Letter).AMQP = true // other letters have no properties
	if d.Message, q.Err = dead.Decode(envelope); q.Err != nil {
		return nil, nil
	}
	return identity.AppendTypes(nil, dead.View{Death: d}), identity.AppendRoute(nil, dead.RouteView{Letter: &d.Letter})
}

// Envelope returns that of a letter as it is after the changes.
func (q *Tx) Envelope(id int64, changes []Field) (envelope []byte) {
	if changed := bytesOf(changes, "envelope"); changed != nil {
		return changed
	}

	q.One([]any{&envelope}, "SELECT envelope FROM sekali_dead_letters WHERE id = ? FOR UPDATE", id)
	return envelope
}
