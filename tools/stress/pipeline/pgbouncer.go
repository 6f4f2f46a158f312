package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib" // driver "pgx"
)

// behindPgBouncer makes a service connect through PgBouncer, and starts another client of its database there. The
// parent keeps its direct connection. stop ends that client, and returns an error if it was disturbed.
func (r *run) behindPgBouncer(ctx context.Context, s *stage) (stop func() error, err error) {
	u, err := url.Parse(os.Getenv("SEKALI_PGBOUNCER_URL"))
	if err != nil || u.Host == "" {
		return nil, errors.New(`SEKALI_PGBOUNCER_URL is no URL: run scripts/services up && eval "$(scripts/services env)"`)
	}
	direct, err := url.Parse(s.url)
	if err != nil {
		return nil, err
	}
	u.Path = direct.Path
	if s.url = u.String(); r.driver == "pgx" {
		s.url = withParameter(*u, "default_query_exec_mode", "cache_describe")
	}

	// With this parameter, lib/pq needs one request for a query, so this client is safe without transactions.
	db, err := sql.Open("postgres", withParameter(*u, "binary_parameters", "yes"))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- readAddresses(ctx, db) }()
	return func() error {
		cancel()
		return errors.Join(<-ended, db.Close())
	}, nil
}

func withParameter(u url.URL, name, value string) string {
	query := u.Query()
	query.Set(name, value)
	u.RawQuery = query.Encode()
	return u.String()
}

// readAddresses keeps a statement on the pooler's servers that returns an address for any id.
func readAddresses(ctx context.Context, db *sql.DB) error {
	pace := time.NewTicker(time.Millisecond)
	defer pace.Stop()

	for id := 0; ctx.Err() == nil; id++ {
		var address string
		if err := db.QueryRow("SELECT 'Main Street ' || $1::bigint", id).Scan(&address); err != nil {
			return fmt.Errorf("the other client of PgBouncer: %w", err)
		}
		if address != fmt.Sprint("Main Street ", id) {
			return fmt.Errorf("the other client of PgBouncer read %.30q for customer %d", address, id)
		}
		<-pace.C
	}
	return nil
}
