package main

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"strings"

	"github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/service"
)

// plainQueue and the table plain_letters belong to the baselines.
const (
	plainQueue         = "plain"
	createPlainLetters = "CREATE TABLE plain_letters (id SERIAL PRIMARY KEY, event_id TEXT UNIQUE, body BYTEA, sent_at TIMESTAMPTZ)"
	insertPlainLetter  = "INSERT INTO plain_letters (event_id, body) VALUES ($1, $2) ON CONFLICT DO NOTHING"
	insertPlainLetters = "INSERT INTO plain_letters (event_id, body) SELECT unnest($1::text[]), unnest($2::bytea[]) ON CONFLICT DO NOTHING"
)

const (
	countLetters = "SELECT count(*) FROM sekali_dead_letters"
	hasClaim     = "EXISTS (SELECT FROM processed_messages p WHERE p.consumer_name = l.consumer_name AND p.message_key = l.message_key)"

	// letterCopies multiplies the letters for the commands that only read, so that the CLI's start does not hide their cost.
	letterCopies = 9
)

// collect moves a dead letter queue into the table, while no service runs.
func (s *site) collect(ctx context.Context) {
	queue := s.work.Queue + ".dlq"
	before := s.count(ctx, countLetters)
	s.t.must(publish(ctx, s.rabbit, queue, orders(s.size, 0, 0)...))
	own := s.measure(func() { s.sekali(ctx, "dlq", "collect", queue, "--until-empty") })
	s.await(ctx, countLetters, before+s.size)

	s.t.must(publish(ctx, s.rabbit, plainQueue, orders(s.size, 0, 0)...))
	plain := s.consumeByHand(ctx, s.size, collectByHand)
	s.compare(operation{"`dlq collect`, for each letter", "one INSERT and one ack for up to 250"}, s.size, own, plain)
}

func collectByHand(ctx context.Context, w work) error {
	db, err := w.openSQL()
	if err != nil {
		return err
	}
	defer db.Close()

	return consumeBatches(ctx, w, func(ds []amqp.Delivery) error {
		var keys pq.StringArray
		var bodies pq.ByteaArray
		for _, d := range ds {
			keys = append(keys, d.MessageId)
			bodies = append(bodies, d.Body)
		}
		_, err := db.ExecContext(ctx, insertPlainLetters, keys, bodies)

		return err
	})
}

// inspect compares the commands that read letters with one query each.
func (s *site) inspect(ctx context.Context) {
	lastOriginal := s.count(ctx, "SELECT max(id) FROM sekali_dead_letters")
	s.copyLetters(ctx)
	letters := s.count(ctx, countLetters)
	var key string
	s.t.must(s.database.db.QueryRowContext(ctx, "SELECT message_key FROM sekali_dead_letters ORDER BY id LIMIT 1").Scan(&key))

	commands := []struct {
		operation

		args   []string
		prints string
		query  string
	}{
		{
			operation{"`dlq list`", "a SELECT of 50 rows"},
			[]string{"list"}, "new",
			"SELECT l.* FROM sekali_dead_letters l ORDER BY id DESC LIMIT 50",
		},
		{
			operation{fmt.Sprintf("`dlq list --text` in %d letters", letters), "a scan with ILIKE"},
			[]string{"list", "--json", "--text", key}, key,
			"SELECT id FROM sekali_dead_letters WHERE concat(message_key, error_text, encode(envelope || body, 'escape')) " +
				"ILIKE " + pq.QuoteLiteral("%"+key+"%"),
		},
		{
			operation{"`dlq count --verdict new` of the same", "a join with the claims"},
			[]string{"count", "--json", "--verdict", "new"}, strconv.Itoa(letters),
			"SELECT count(*) FROM sekali_dead_letters l WHERE NOT " + hasClaim,
		},
		{
			operation{"`dlq list --verdict` without a match", "a join with the claims"},
			[]string{"list", "--verdict", "processed"}, "",
			"SELECT id FROM sekali_dead_letters l WHERE " + hasClaim + " ORDER BY id DESC LIMIT 50",
		},
	}
	for _, c := range commands {
		var out string
		own := s.measure(func() { out = s.sekali(ctx, append([]string{"dlq"}, c.args...)...) })
		if !strings.Contains(out, c.prints) {
			s.t.faultf("%s did not print %q: %.300s", c.name, c.prints, out)
		}
		plain := s.measure(func() {
			s.withPool(func(db *sql.DB) {
				_, err := db.ExecContext(ctx, c.query) // the driver receives all rows
				s.t.must(err)
			})
		})
		s.compare(c.operation, 1, own, plain)
	}

	s.database.exec(ctx, s.t, fmt.Sprint("DELETE FROM sekali_dead_letters WHERE id > ", lastOriginal), "VACUUM ANALYZE sekali_dead_letters")
}

// copyLetters adds letterCopies of each letter, under new keys.
func (s *site) copyLetters(ctx context.Context) {
	const otherColumns = `SELECT string_agg(quote_ident(column_name), ', ') FROM information_schema.columns
		WHERE table_name = 'sekali_dead_letters' AND is_generated = 'NEVER' AND column_name NOT IN ('id', 'identity', 'message_key')`
	var columns string
	s.t.must(s.database.db.QueryRowContext(ctx, otherColumns).Scan(&columns))

	s.database.exec(ctx, s.t, fmt.Sprintf(`INSERT INTO sekali_dead_letters (identity, message_key, %[1]s)
		SELECT concat(id, '-', n), concat(id, '-', n), %[1]s FROM sekali_dead_letters, generate_series(1, %[2]d) n`, columns, letterCopies),
		"VACUUM ANALYZE sekali_dead_letters")
}

// redrive lasts until all letters are processed. The CLI only records the run, and a running instance sends it.
func (s *site) redrive(ctx context.Context) {
	const countClaims = "SELECT count(*) FROM processed_messages"
	letters := s.count(ctx, countLetters)
	claims := s.count(ctx, countClaims)

	i := s.open(ctx, "orders", nil)
	release := s.handleHeld(ctx, i, s.work.Queue, service.Options{Key: "json:/id"}, func(context.Context, event) error { return nil })
	release()
	own := s.measure(func() {
		s.sekali(ctx, "dlq", "redrive", "--queue", s.work.Queue, "--rate", "0", "--why", "a benchmark", "--yes")
		s.await(ctx, countClaims, claims+letters)
	})
	s.await(ctx, countStored, 0)
	i.stop()

	ch, err := s.rabbit.Channel()
	s.t.must(err)
	defer ch.Close()
	s.t.must(ch.Confirm(false))
	sending := s.measure(func() { s.withPool(func(db *sql.DB) { s.redriveByHand(ctx, db, ch) }) })
	plain := s.consumeByHand(ctx, letters, byHandSQL())
	plain.elapsed += sending.elapsed
	plain.trips += sending.trips

	s.compare(operation{"`dlq redrive` until processed, for each letter", "pages of 500 with confirms, then claims"}, letters, own, plain)
}

func (s *site) redriveByHand(ctx context.Context, db *sql.DB, ch *amqp.Channel) {
	const nextPage = "SELECT id, $1::text, event_id, body FROM plain_letters WHERE id > $2 AND sent_at IS NULL ORDER BY id LIMIT 500"

	var last int64
	for {
		page, err := scanEvents(db.QueryContext(ctx, nextPage, plainQueue, last))
		s.t.must(err)
		if len(page) == 0 {
			return
		}

		ids, err := publishPage(ctx, ch, page)
		s.t.must(err)
		_, err = db.ExecContext(ctx, "UPDATE plain_letters SET sent_at = now() WHERE id = ANY($1)", pq.Int64Array(ids))
		s.t.must(err)
		last = ids[len(ids)-1]
	}
}
