package dlq

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

var linksTable = sqldb.TableSpec{Name: "sekali_letter_links", Inserted: "link, letter_id", Defaulted: "id"}

// hasLinks reports whether the index of causes exists, and this user was granted it.
func (l *Letters) hasLinks(ctx context.Context) (bool, error) {
	if !l.db.Catalog.Column("sekali_dead_letters", "linked") {
		return false, nil
	}

	return l.mayRead(ctx, linksTable.Name, "explain and erase read all dead letters")
}

// insertLinked adds a letter with its links, and returns its id.
func (l *Letters) insertLinked(q *tx, m *Message, row []field) int64 {
	if !l.links {
		return q.insert(row)
	}

	id := q.insert(append(row, field{"linked", true}))
	texts := m.correlations()
	for _, c := range wire.LineageOf(m.header) {
		texts = append(texts, c.Key)
	}

	var args []any
	for _, link := range linksOf(texts) {
		args = append(args, link, id)
	}
	if len(args) > 0 {
		more := strings.Repeat(", (?, ?)", len(args)/2-1)
		q.Exec("INSERT INTO sekali_letter_links (link, letter_id) VALUES (?, ?)"+more, args...)
	}

	return id
}

// linksOf hashes keys and correlation ids: an older release deletes a letter without its links.
func linksOf(texts []string) (links []int64) {
	for _, text := range texts {
		if text != "" {
			sum := sha256.Sum256([]byte(wire.BaseKey(text)))
			links = append(links, int64(binary.BigEndian.Uint64(sum[:]))) //nolint:gosec // the same bits
		}
	}
	slices.Sort(links)

	return slices.Compact(links)
}

func (m *Message) correlations() []string {
	return []string{m.header(wire.HeaderCorrelation), m.Properties.CorrelationID}
}

func (q *tx) selectIDs(text string, args ...any) (all []int64) {
	q.Each(func(scan func(...any)) {
		var id int64
		scan(&id)
		all = append(all, id)
	}, text, args...)

	return all
}
