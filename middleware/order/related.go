package order

import (
	"cmp"
	"context"
	"net/url"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Caused returns the keys of the held messages that the message with this key led to, in any service. Each has its
// path of causes, as consumer=key&consumer=key. The database reads all held messages for it.
func (s privateStore) Caused(ctx context.Context, key string) (causes map[string]string, err error) {
	var texts []string
	for _, form := range wire.KeyForms(key) {
		texts = append(texts, form, url.QueryEscape(form))
	}

	causes = make(map[string]string)
	err = s.db.Read(ctx, func(q *sqldb.Tx) {
		for _, text := range slices.Compact(texts) {
			q.Each(func(scan func(...any)) {
				var own string
				var raw []byte
				scan(&own, &raw)

				held, err := decode(raw)
				q.Err = cmp.Or(q.Err, err)
				if lineage := wire.LineageOf(held.Header); len(lineage.From(key)) > 0 {
					causes[own] = lineage.String()
				}
			}, "SELECT message_key, message FROM "+s.held+" WHERE "+q.HasBytes("message"), []byte(text))
		}
	})

	return causes, wrap("look for held messages", err)
}
