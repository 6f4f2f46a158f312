package order

import (
	"context"
	"database/sql"
	"encoding/json"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Pool returns the store's database.
func (s privateStore) Pool() *sql.DB { return s.pool }

// Readers returns the consumer with this name, or all if it is empty.
func (s privateStore) Readers(ctx context.Context, consumer string) (all []orderview.Reader, err error) {
	registry, err := s.db.Beside(ctx, "sekali_consumers")
	if err != nil {
		return nil, err
	}

	err = s.db.Read(ctx, func(q *sqldb.Tx) {
		all = nil
		q.Each(func(scan func(...any)) {
			var name, queue, former string
			if scan(&name, &queue, &former); q.Err != nil || consumer != "" && name != consumer {
				return
			}
			var names []string
			q.Err = json.Unmarshal([]byte(former), &names)
			all = append(all, orderview.Reader{Names: append([]string{name}, names...), Queue: queue})
		}, "SELECT name, queue, former_names FROM "+registry.Schema+"sekali_consumers ORDER BY name")

		for i := range all {
			s.describe(q, &all[i])
		}
	})
	return all, err
}

// describe adds what the store's tables say about a consumer.
func (s *Store) describe(q *sqldb.Tx, r *orderview.Reader) {
	config, recorded := s.recorded(q, r.Names[0])
	by, err := config.rules()
	if err != nil {
		q.Err = err
		return
	}

	r.Rules = numbering.Consumer{Group: by.group, Number: by.number}
	r.Recorded = recorded
	for _, table := range []string{s.groups, s.held} {
		r.Ordered = r.Ordered || q.One([]any{new(int)}, "SELECT 1 FROM "+table+" WHERE consumer = ? LIMIT 1", r.Names[0])
	}
}

// LastDone returns the last number that is done in each of these groups of a consumer. It lacks those that have not begun.
func (s privateStore) LastDone(ctx context.Context, consumer string, groups []string) (map[string]int64, error) {
	done := make(map[string]int64)
	for page := range slices.Chunk(groups, 500) {
		err := s.db.Read(ctx, func(q *sqldb.Tx) {
			q.Each(func(scan func(...any)) {
				var group string
				var n int64
				scan(&group, &n)
				done[group] = n
			}, "SELECT group_key, done FROM "+s.groups+" WHERE consumer = ? AND group_key IN ?", consumer, page)
		})
		if err != nil {
			return nil, err
		}
	}

	return done, nil
}
