package store

import (
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// LinksTable has the hashes by which related letters are found.
var LinksTable = sqldb.TableSpec{Name: "sekali_letter_links", Inserted: "link, letter_id", Defaulted: "id"}

// InsertLinked adds a letter with its links, and returns its id.
func (q *Tx) InsertLinked(m *dead.Message, row []Field) int64 {
	id := q.insertLetter(MarkLinked(row))
	q.InsertLinks(map[int64]*dead.Message{id: m})

	return id
}

// MarkLinked completes the row of a letter whose links InsertLinks is going to add.
func MarkLinked(row []Field) []Field { return append(row, Field{"linked", true}) }

// InsertLinks adds the links of new letters, whose messages it gets by their IDs.
func (q *Tx) InsertLinks(messages map[int64]*dead.Message) {
	var args []any
	for _, id := range slices.Sorted(maps.Keys(messages)) {
		texts := Correlations(messages[id])
		for _, c := range dead.Lineage(messages[id]) {
			texts = append(texts, c.Key)
		}
		for _, link := range LinksOf(texts) {
			args = append(args, link, id)
		}
	}
	if len(args) > 0 {
		more := strings.Repeat(", (?, ?)", len(args)/2-1)
		q.Exec("INSERT INTO sekali_letter_links (link, letter_id) VALUES (?, ?)"+more, args...)
	}
}

// LinksOf hashes keys and correlation ids: an older release deletes a letter without its links.
func LinksOf(texts []string) (links []int64) {
	for _, text := range texts {
		if text != "" {
			links = append(links, dead.LinkOf(wire.BaseKey(text)))
		}
	}
	slices.Sort(links)

	return slices.Compact(links)
}

// Correlations returns the correlation IDs of a message, which may be empty.
func Correlations(m *dead.Message) []string {
	return []string{dead.Header(m, wire.HeaderCorrelation), m.Properties.CorrelationID}
}

// SelectIDs runs a SELECT of one column of IDs.
func (q *Tx) SelectIDs(text string, args ...any) []int64 {
	return sqldb.Column[int64](q.Tx, text, args...)
}
