package outbox

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/internal/sqldb"
	"github.com/sekali-mq/sekali/internal/wire"
)

// Unsent is a message that is not sent yet, with its Topic and EventID. WrittenAt is when it was written, and SendAt
// when it will be sent if that is later. If it was set aside, Aside is its id.
type Unsent = letter.Unsent

// Unsent returns the messages that are not sent yet and have this event_id or correlation_id, or that the message with
// this key caused. It reads the whole outbox.
func (o *Outbox) Unsent(ctx context.Context, key string) (all []Unsent, err error) {
	where, args := mentions(key)
	err = o.db.Read(ctx, func(q *sqldb.Tx) {
		for table, more := range map[string]string{"sekali_outbox": "0, NULL", "sekali_outbox_later": "0, " + q.Time("send_at"), "sekali_outbox_aside": "id, NULL"} {
			q.Each(func(scan func(into ...any)) {
				var r row
				var u Unsent
				scan(&r.eventID, &r.topic, &r.metadata, sqldb.Micros{Into: &u.WrittenAt}, &u.Aside, sqldb.Micros{Into: &u.SendAt})
				if r.relate(key, &u) {
					all = append(all, u)
				}
			}, "SELECT event_id, topic, metadata, "+q.Time("created_at")+", "+more+" FROM "+table+where, args...)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("look for messages that are not sent: %w", err)
	}
	slices.SortFunc(all, func(a, b Unsent) int { return a.WrittenAt.Compare(b.WrittenAt) })
	return all, nil
}

// mentions selects the rows that may be related to a key.
func mentions(key string) (where string, args []any) {
	where, args = " WHERE event_id = ?", []any{url.QueryEscape(key)}

	texts := []string{key}
	for _, form := range wire.StoredForms(key) {
		texts = append(texts, form, url.QueryEscape(form)) // a path of causes is encoded twice
	}
	for _, text := range slices.Compact(texts) {
		where, args = where+" OR instr(metadata, ?) > 0", append(args, url.QueryEscape(text))
	}

	return where, args
}

// relate describes the row in u, and reports whether it is related to the key.
func (r *row) relate(key string, u *Unsent) bool {
	metadata, _ := url.ParseQuery(r.metadata)
	header := metadata.Get
	causes := wire.LineageOf(header)
	u.Topic, u.EventID, u.Key, u.Causes = decode(r.topic), decode(r.eventID), header(retryKey), causes.String()
	if u.EventID == key || wire.IsKey(u.Key, key) || len(causes.From(key)) > 0 {
		return true
	}

	// An older release wrote no cause but the correlation id. A retry has the one that its producer chose.
	u.Correlated = len(causes) > 0 || header(wire.HeaderQueue) != ""
	chain := header(wire.HeaderCorrelation)

	return chain == key || wire.IsKey(chain, key)
}
