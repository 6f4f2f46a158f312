package endpoint

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/erasure"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/responses"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var migrations = responses.Migrations

var responsesTable = sqldb.TableSpec{
	Name: sqldb.ResponsesTable, Inserted: "message_key, consumer, fingerprint, status, header, body, stored_at",
}

// Store has the responses. [inbox.Inbox.Purge] deletes them with their claims. It is safe for concurrent use.
type Store struct {
	privateLink

	db    *sqldb.DB
	table string // with its schema
}

// privateStore has the methods that only Sekali's own packages call.
type privateStore struct{ *Store }

type privateLink = private.Link[privateStore]

// Open returns the store in db, which must be the database of the inbox. With pgxinbox, make db with
// stdlib.OpenDBFromPool. Open creates nothing, see Migrate. The caller keeps db and closes it.
func Open(ctx context.Context, db *sql.DB) (*Store, error) {
	const op = "open responses"
	found, err := migrations.Open(ctx, db, sqldb.ResponsesTable)
	switch {
	case errors.Is(err, sqldb.ErrNoTable):
		return nil, driver.ConfigErrorf(op, "%w: call endpoint.Migrate, or run: sekali migrate --apply", sqldb.ErrNoResponsesTable)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", op, err)
	}

	s := &Store{db: found, table: found.Schema + sqldb.ResponsesTable}
	s.privateLink = private.To(privateStore{s})

	return s, nil
}

// Migrate creates or upgrades the table that Open needs. It is safe to call from several processes at once.
func Migrate(ctx context.Context, db *sql.DB) error {
	if err := migrations.Migrate(ctx, db); err != nil {
		return fmt.Errorf("migrate responses: %w", err)
	}

	return nil
}

// Schema returns the statements that create the table. The dialect is "postgres", "mysql" or "sqlite".
func Schema(dialect string) (string, error) {
	text, err := migrations.Text(dialect)
	if err != nil {
		return "", fmt.Errorf("schema of responses: %w", err)
	}

	return text, nil
}

// upsert returns the statement that writes a response. It replaces one whose claim was forgotten.
func (s *Store) upsert(c inbox.Claim, r *response) (statement string, args []any) {
	return responses.Upsert(s.db.Dialect, s.table), []any{
		sqldb.UTF8(inbox.StoredKey(c.Key)), sqldb.UTF8(c.Consumer), c.Fingerprint, r.status, r.edits.encode(), r.body,
	}
}

// saveAlone writes a response in a transaction of its own.
func (s *Store) saveAlone(ctx context.Context, c inbox.Claim, r *response) error {
	statement, args := s.upsert(c, r)
	err := s.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec(statement, args...)
		return q.Err
	})
	if err != nil {
		return fmt.Errorf("store the response: %w", err)
	}

	return nil
}

// save writes a response in the transaction of ctx.
func (s *Store) save(ctx context.Context, c inbox.Claim, r *response) error {
	statement, args := s.upsert(c, r)
	text, args := s.db.Compose(statement, args...)

	tx := txn.From(ctx)
	w := txn.Pending{SQL: text, Args: args, Explain: func(err error) error { return fmt.Errorf("store the response: %w", err) }}
	if err := tx.Closing(func() error { return tx.WithCommit(ctx, w) }); err != nil {
		return w.Explain(err)
	}

	return nil
}

// load returns the response to a committed claim, or nil if it is gone.
func (s *Store) load(ctx context.Context, c inbox.Claim) (*response, error) {
	var r response
	var header []byte
	var found bool
	err := s.db.WithLiterals().PollAlone(ctx, func(q *sqldb.Tx) {
		found = q.One([]any{&r.status, &header, &r.body},
			"SELECT status, header, body FROM "+s.table+" WHERE message_key = ? AND consumer = ? AND fingerprint = ?",
			sqldb.UTF8(inbox.StoredKey(c.Key)), sqldb.UTF8(c.Consumer), c.Fingerprint)
	})
	if err == nil {
		r.edits, err = decodeEdits(header)
	}

	switch {
	case err != nil:
		return nil, fmt.Errorf("read the stored response: %w", err)
	case !found:
		return nil, nil
	}

	return &r, nil
}

// Count returns how many responses Erase would delete.
func (s privateStore) Count(ctx context.Context, key string) (n int64, err error) {
	err = s.db.Read(ctx, func(q *sqldb.Tx) {
		q.One([]any{&n}, "SELECT count(*) FROM "+s.table+" WHERE message_key IN ?", wire.StoredForms(key))
	})
	if err != nil {
		return 0, fmt.Errorf("count the responses to %q: %w", key, err)
	}

	return n, nil
}

// Erase deletes the responses to a [Key], of all consumers. The claims stay, so a retry gets status 410.
func (s privateStore) Erase(ctx context.Context, key string, n inbox.Note) (deleted int64, err error) {
	if key == "" || strings.TrimSpace(n.Who) == "" || strings.TrimSpace(n.Why) == "" {
		return 0, errors.New("erase responses: pass a key, and a note with Who and Why")
	}

	actions, err := s.db.Beside(ctx, "sekali_actions")
	if err != nil {
		return 0, fmt.Errorf("erase the responses to %q: find the audit log: %w", key, err)
	}

	forms := wire.StoredForms(key)
	err = s.db.Write(ctx, func(q *sqldb.Tx) error {
		deleted = q.Affected("DELETE FROM "+s.table+" WHERE message_key IN ?", forms)
		if deleted > 0 {
			q.Action(actions.Schema, erasure.Of(key).Entry(driver.Action{
				ID: n.ID, Who: n.Who, Why: n.Why,
				Action: erasure.Action, Key: forms[0], Detail: fmt.Sprintf("HTTP responses: %d", deleted),
			}))
		}
		return nil
	})
	if err != nil {
		return 0, fmt.Errorf("erase the responses to %q: %w", key, err)
	}

	return deleted, nil
}
