package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

var errChance = errors.New("failed by chance")

// handle is the handler of a storm. Half of its runs behave.
func (m *stormMessage) handle(ctx context.Context) error {
	switch {
	case isBad(m.N):
		return inbox.Permanent(errors.Join(errChance, m.write(ctx)))
	case m.rnd.IntN(2*max(1, len(m.batch))) > 0: // in a batch, one is enough
		return m.write(ctx)
	case m.config.Only >= 0:
		return manners[m.config.Only](m, ctx)
	}
	return manners[m.rnd.IntN(len(manners))](m, ctx)
}

// handleBatch is the handler of a storm of batches.
func handleBatch(_ context.Context, ms []*stormMessage, each []context.Context) error {
	for _, m := range ms {
		m.batch, m.tainted = ms, false
	}
	for i, m := range ms {
		if err := m.handle(each[i]); err != nil || m.tainted { // what follows would be written without a claim
			return err
		}
	}
	return nil
}

// write is the effect: a row, and a count in one of a few rows that all handlers write.
func (m *stormMessage) write(ctx context.Context) error {
	if err := m.store.exec(ctx, "INSERT INTO effects (n) VALUES ($1)", m.N); err != nil {
		return err
	}
	return m.store.exec(ctx, "UPDATE hot SET n = n + 1 WHERE id = $1", m.rnd.IntN(8))
}

// pause is for handlers that take a while.
func (m *stormMessage) pause() { time.Sleep(time.Duration(m.rnd.IntN(20)) * time.Millisecond) }

// rarely is for manners that hold up many others.
func (m *stormMessage) rarely() bool { return m.rnd.IntN(20) == 0 }

// mayUnwrap reports whether the handler may take the driver's transaction. That ends the shortcuts of its instance.
func (m *stormMessage) mayUnwrap() bool {
	return m.config.Only >= 0 || time.Now().After(m.unwrapsAt)
}

// manners in which handlers misbehave, or do unusual things. Whatever they do, the message
// must take effect once in the end.
var manners = []func(m *stormMessage, ctx context.Context) error{
	0: func(m *stormMessage, ctx context.Context) error { return errors.Join(m.write(ctx), errChance) },
	1: func(m *stormMessage, ctx context.Context) error { panic(errors.Join(m.write(ctx), errChance)) },
	2: func(m *stormMessage, ctx context.Context) error {
		defer runtime.Goexit()
		return m.write(ctx)
	},
	3: func(m *stormMessage, ctx context.Context) error { // ignores its errors
		m.pause()
		_ = m.write(ctx)
		return nil
	},
	4: func(m *stormMessage, ctx context.Context) error { // undoes a part
		for _, statement := range []string{"SAVEPOINT mine", "UPDATE hot SET n = n + 100 WHERE id = 1", "SELECT nothing FROM nowhere"} {
			_ = m.store.exec(ctx, statement)
		}
		if err := m.store.exec(ctx, "ROLLBACK TO SAVEPOINT mine"); err != nil {
			return err
		}
		return m.write(ctx)
	},
	5: func(m *stormMessage, ctx context.Context) error { // ignores a statement that is wrong
		err := m.write(ctx)
		_ = m.store.exec(ctx, "SELECT nothing FROM nowhere")
		return err
	},
	6: func(m *stormMessage, ctx context.Context) error { // hangs until its context ends, or longer
		err := m.write(ctx)
		if m.rarely() {
			<-ctx.Done()
			m.pause()
			_ = m.write(ctx)
		}
		return err
	},
	7: func(m *stormMessage, ctx context.Context) error { // cancels its statements, and says nothing
		limited, cancel := context.WithTimeout(ctx, time.Duration(m.rnd.IntN(3000))*time.Microsecond)
		defer cancel()
		_ = m.write(limited)
		return nil
	},
	8: func(m *stormMessage, ctx context.Context) error {
		if !m.mayUnwrap() {
			return m.write(ctx)
		}
		return m.raw(ctx, "")
	},
	9: func(m *stormMessage, ctx context.Context) error { // ends the transaction
		if !m.mayUnwrap() {
			return m.write(ctx)
		}
		m.say(verdict{Tag: m.Tag, What: "taint"})
		for _, other := range m.batch {
			other.say(verdict{Tag: other.Tag, What: "taint"})
			other.tainted = true
		}
		return m.raw(ctx, []string{"COMMIT", "ROLLBACK"}[m.rnd.IntN(2)])
	},
	10: func(m *stormMessage, ctx context.Context) error { // deadlocks
		if err := m.store.exec(ctx, "UPDATE hot SET n = n + 0 WHERE id = $1", m.rnd.IntN(8)); err != nil {
			return err
		}
		m.pause()
		return m.write(ctx)
	},
	11: func(m *stormMessage, ctx context.Context) error { // writes after it has returned
		go func() {
			<-ctx.Done()
			_ = m.write(context.WithoutCancel(ctx))
		}()
		return m.write(ctx)
	},
	12: func(m *stormMessage, ctx context.Context) error { // loses its connection
		err := m.write(ctx)
		switch m.store.driver {
		case "mysql":
			_ = m.store.exec(ctx, "KILL CONNECTION_ID()")
		case "sqlite":
		default:
			_ = m.store.exec(ctx, "SELECT pg_terminate_backend(pg_backend_pid())")
		}
		return err
	},
	13: func(m *stormMessage, ctx context.Context) error { // leaves a result open, or cancels it
		limited, cancel := context.WithCancel(ctx)
		defer cancel()
		err := m.write(ctx)
		if m.store.name == "pgxinbox" {
			tx, terr := pgxinbox.Tx(ctx)
			if terr == nil {
				rows, _ := tx.Query(limited, "SELECT generate_series(1, 5000)")
				rows.Next()
			}
			return errors.Join(err, terr)
		}
		tx, terr := inbox.Tx(ctx)
		if terr == nil {
			rows, qerr := tx.QueryContext(limited, "SELECT a.id FROM hot a, hot b, hot c, hot d")
			if terr = qerr; qerr == nil {
				rows.Next()
			}
		}
		return errors.Join(err, terr)
	},
	14: func(m *stormMessage, ctx context.Context) error { // sends several statements at once
		text := fmt.Sprintf("INSERT INTO effects (n) VALUES (%d); UPDATE hot SET n = n + 1 WHERE id = %d", m.N, m.rnd.IntN(8))
		switch m.store.driver {
		case "mysql": // it would need a setting of the driver, or BEGIN
			return m.write(ctx)
		case "pgx":
			text = "DO $$ BEGIN " + text + "; END $$"
		}
		return m.store.exec(ctx, text)
	},
	15: func(m *stormMessage, ctx context.Context) error { // uses the transaction from two goroutines
		var wg sync.WaitGroup
		var a, b error
		wg.Go(func() { a = m.store.exec(ctx, "INSERT INTO effects (n) VALUES ($1)", m.N) })
		wg.Go(func() { b = m.store.exec(ctx, "UPDATE hot SET n = n + 1 WHERE id = $1", m.rnd.IntN(8)) })
		wg.Wait()
		return errors.Join(a, b)
	},
	16: func(m *stormMessage, ctx context.Context) error { // prepares a statement
		if m.store.name == "pgxinbox" {
			tx, err := pgxinbox.Tx(ctx)
			if err != nil {
				return err
			}
			nested, err := tx.Begin(ctx)
			if err != nil {
				return err
			}
			defer nested.Rollback(ctx)
			return errors.Join(m.write(ctx), nested.Commit(ctx))
		}
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		statement, err := tx.PrepareContext(ctx, m.store.text("INSERT INTO effects (n) VALUES ($1)"))
		if err != nil {
			return err
		}
		_, err = statement.ExecContext(ctx, m.N)
		return errors.Join(err, statement.Close(), m.store.exec(ctx, "UPDATE hot SET n = n + 1 WHERE id = 1"))
	},
}

// raw writes through the driver's own transaction, and then sends last.
func (m *stormMessage) raw(ctx context.Context, last string) error {
	queries := []string{fmt.Sprintf("INSERT INTO effects (n) VALUES (%d)", m.N), fmt.Sprintf("UPDATE hot SET n = n + 1 WHERE id = %d", m.rnd.IntN(8))}
	if last != "" {
		queries = append(queries, last)
	}
	if m.store.name == "pgxinbox" {
		tx, err := pgxinbox.Tx(ctx)
		for _, query := range queries {
			if err == nil {
				_, err = tx.Conn().Exec(ctx, query)
			}
		}
		return err
	}
	tx, err := inbox.UncheckedTx(ctx)
	for _, query := range queries {
		if err == nil {
			_, err = tx.ExecContext(ctx, query)
		}
	}
	return err
}
