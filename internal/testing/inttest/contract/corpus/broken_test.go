//go:build long

package corpus

import (
	"database/sql"
	"errors"
	"log"
	"strings"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

var broken = []sample{
	{
		name: "audit on the pool", dialect: "postgres", payload: "apple",
		why: "The audit row survives a failed commit and is doubled.",
		schema: shop(
			`CREATE TABLE audit (id SERIAL PRIMARY KEY, item TEXT, at TIMESTAMPTZ DEFAULT clock_timestamp())`,
		),
		handler: func(db *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				_, err := db.ExecContext(w.ctx, "INSERT INTO audit (item) VALUES ($1)", w.body)
				return nil, err
			})
		},
	},
	{
		name: "repository transaction", dialect: "postgres", payload: "apple",
		why:    "Its own commit is repeated when the claim fails to commit.",
		schema: shop(),
		handler: func(db *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				own, err := db.BeginTx(w.ctx, nil)
				if err != nil {
					return nil, err
				}
				defer own.Rollback()
				w.tx = own
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				return nil, own.Commit()
			})
		},
	},
	{
		name: "seen after success", dialect: "postgres", payload: "apple",
		why:    "Memory says done although COMMIT failed.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			var seen sync.Map
			return inTx(func(w work) (events, error) {
				if _, ok := seen.Load(w.body); ok {
					return nil, nil
				}
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				seen.Store(w.body, true)
				return nil, nil
			})
		},
	},
	{
		name: "throttled event", dialect: "postgres", payload: "apple",
		why:    "The rolled-back attempt uses up the notification.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			var mu sync.Mutex
			last := map[string]time.Time{}
			return inTx(func(w work) (events, error) {
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				mu.Lock()
				defer mu.Unlock()
				if time.Since(last[w.body]) < time.Hour {
					return nil, nil
				}
				last[w.body] = time.Now()
				return emit(w.body), nil
			})
		},
	},
	{
		name: "skip unknown item", dialect: "postgres", payload: "apple",
		why:    "A lost connection is taken for a missing row and acknowledged.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var n int
				if w.row("SELECT n FROM stock WHERE item = $1", w.body).Scan(&n) != nil {
					return nil, inbox.Skip
				}
				return nil, w.exec(takePG, w.body)
			})
		},
	},
	{
		name: "pending events", dialect: "postgres", payload: "apple",
		why:    "Events of a failed statement stay in the buffer and go out with the retry.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			var mu sync.Mutex
			var pending events
			return inTx(func(w work) (events, error) {
				mu.Lock()
				defer mu.Unlock()
				pending = append(pending, emit(w.body)...)
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				out := pending
				pending = nil
				return out, nil
			})
		},
	},
	{
		name: "cached aggregate", dialect: "postgres", payload: "apple",
		why:    "The cached count keeps a decrement that was rolled back.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			var mu sync.Mutex
			counts := map[string]int{}
			return inTx(func(w work) (events, error) {
				mu.Lock()
				defer mu.Unlock()
				n, ok := counts[w.body]
				if !ok {
					if err := w.row("SELECT n FROM stock WHERE item = $1", w.body).Scan(&n); err != nil {
						return nil, err
					}
				}
				if err := w.exec("UPDATE stock SET n = $1 WHERE item = $2", n-1, w.body); err != nil {
					return nil, err
				}
				counts[w.body] = n - 1
				return nil, nil
			})
		},
	},
	{
		name: "legacy marker", dialect: "postgres", payload: "apple",
		why: "The marker commits alone, so the retry skips the work.",
		schema: shop(
			`CREATE TABLE handled (id TEXT PRIMARY KEY)`,
		),
		handler: func(db *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				res, err := db.ExecContext(w.ctx, "INSERT INTO handled VALUES ($1) ON CONFLICT DO NOTHING", w.body)
				if err != nil {
					return nil, err
				}
				if n, err := res.RowsAffected(); err != nil || n == 0 {
					return nil, err
				}
				return nil, w.exec(takePG, w.body)
			})
		},
	},
	{
		name: "once loader", dialect: "postgres", payload: "apple",
		why: "A failed first load leaves zero for the retry.",
		schema: shop(
			`CREATE TABLE packs (size INT)`,
			`INSERT INTO packs VALUES (6)`,
		),
		handler: func(db *sql.DB) message.HandlerFunc {
			var once sync.Once
			var size int
			return inTx(func(w work) (events, error) {
				var err error
				once.Do(func() { err = db.QueryRowContext(w.ctx, "SELECT size FROM packs").Scan(&size) })
				if err != nil {
					return nil, err
				}
				return nil, w.exec("UPDATE stock SET n = n - $1 WHERE item = $2", size, w.body)
			})
		},
	},
	{
		name: "preference lookup", dialect: "postgres", payload: "apple",
		why: "A failed read on the pool silently drops the event.",
		schema: shop(
			`CREATE TABLE prefs (mail BOOL)`,
			`INSERT INTO prefs VALUES (true)`,
		),
		handler: func(db *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				var mail bool
				if err := db.QueryRowContext(w.ctx, "SELECT mail FROM prefs").Scan(&mail); err != nil || !mail {
					return nil, nil
				}
				return emit(w.body), nil
			})
		},
	},
	{
		name: "sequence as quota", dialect: "postgres", payload: "apple",
		why: "A rollback burns the last voucher.",
		schema: []string{
			`CREATE SEQUENCE issued START 100`,
			`CREATE TABLE vouchers (item TEXT)`,
		},
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				return nil, w.exec("INSERT INTO vouchers SELECT $1::text WHERE nextval('issued') <= 100", w.body)
			})
		},
	},
	{
		name: "compensation", dialect: "postgres", payload: "apple",
		why: "The error path restores what the rollback has restored already.",
		schema: shop(
			`CREATE TABLE audit (id SERIAL PRIMARY KEY, item TEXT, at TIMESTAMPTZ DEFAULT clock_timestamp())`,
		),
		handler: func(db *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec(takePG, w.body); err != nil {
					_, undo := db.ExecContext(w.ctx, "UPDATE stock SET n = n + 1 WHERE item = $1", w.body)
					return nil, errors.Join(err, undo)
				}
				return nil, w.exec("INSERT INTO audit (item) VALUES ($1)", w.body)
			})
		},
	},
	{
		name: "fresh connection fallback", dialect: "postgres", payload: "apple",
		why: "The fallback commits, and the retry writes again.",
		schema: shop(
			`CREATE TABLE audit (id SERIAL PRIMARY KEY, item TEXT, at TIMESTAMPTZ DEFAULT clock_timestamp())`,
		),
		handler: func(db *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				err := w.exec("INSERT INTO audit (item) VALUES ($1)", w.body)
				if err != nil {
					_, err = db.ExecContext(w.ctx, "INSERT INTO audit (item) VALUES ($1)", w.body)
				}
				return nil, err
			})
		},
	},
	{
		name: "resume import", dialect: "postgres", payload: "apple,pear",
		why:    "The retry resumes after lines that were rolled back.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			var mu sync.Mutex
			next := map[string]int{}
			return inTx(func(w work) (events, error) {
				mu.Lock()
				defer mu.Unlock()
				items := strings.Split(w.body, ",")
				for ; next[w.body] < len(items); next[w.body]++ {
					if err := w.exec(takePG, items[next[w.body]]); err != nil {
						return nil, err
					}
				}
				delete(next, w.body)
				return nil, nil
			})
		},
	},
	{
		name: "background audit", dialect: "postgres", payload: "apple",
		why: "Each attempt starts a write that outlives it.",
		schema: shop(
			`CREATE TABLE audit (id SERIAL PRIMARY KEY, item TEXT, at TIMESTAMPTZ DEFAULT clock_timestamp())`,
		),
		handler: func(db *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				go func() {
					if _, err := db.Exec("INSERT INTO audit (item) VALUES ($1)", w.body); err != nil {
						log.Print(err)
					}
				}()
				return nil, nil
			})
		},
	},
	{
		name: "select that writes", dialect: "postgres", payload: "apple",
		why: "A function on the pool appends to a JSON history in each attempt.",
		schema: shop(
			`CREATE TABLE meter (uses JSONB)`,
			`INSERT INTO meter VALUES ('[]')`,
			`CREATE FUNCTION pack_size() RETURNS INT LANGUAGE sql AS $$
				UPDATE meter SET uses = uses || to_jsonb(clock_timestamp()) RETURNING 6 $$`,
		),
		handler: func(db *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var size int
				if err := db.QueryRowContext(w.ctx, "SELECT pack_size()").Scan(&size); err != nil {
					return nil, err
				}
				return nil, w.exec("UPDATE stock SET n = n - $1 WHERE item = $2", size, w.body)
			})
		},
	},
	{
		name: "leaked busy flag", dialect: "postgres", payload: "apple",
		why:    "An error leaves the flag set, and the retry does nothing.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			var busy sync.Map
			return inTx(func(w work) (events, error) {
				if _, running := busy.LoadOrStore(w.body, true); running {
					return nil, nil
				}
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				busy.Delete(w.body)
				return emit(w.body), nil
			})
		},
	},
	{
		name: "myisam trigger", dialect: "mariadb", payload: "apple",
		why: "The trigger writes to a table without rollback.",
		schema: shop(
			`CREATE TABLE moves (id SERIAL, item TEXT) ENGINE=MyISAM`,
			`CREATE TRIGGER moved AFTER UPDATE ON stock FOR EACH ROW INSERT INTO moves (item) VALUES (NEW.item)`,
		),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				return nil, w.exec(takeMaria, w.body)
			})
		},
	},
	{
		name: "implicit commit", dialect: "mariadb", payload: "apple",
		why: "TRUNCATE commits the claim before the work is done.",
		schema: shop(
			`CREATE TABLE report_cache (line TEXT)`,
		),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec("TRUNCATE TABLE report_cache"); err != nil {
					return nil, err
				}
				return emit(w.body), w.exec(takeMaria, w.body)
			})
		},
	},
	{
		name: "event on transition", dialect: "mariadb", payload: "o-1",
		why: "The state commits alone, so the retry sees no change and sends nothing.",
		schema: []string{
			`CREATE TABLE orders (id VARCHAR(20) PRIMARY KEY, paid BOOL)`,
			`INSERT INTO orders VALUES ('o-1', 0)`,
		},
		handler: func(db *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				res, err := db.ExecContext(w.ctx, "UPDATE orders SET paid = 1 WHERE id = ? AND paid = 0", w.body)
				if err != nil {
					return nil, err
				}
				if n, err := res.RowsAffected(); err != nil || n == 0 {
					return nil, err
				}
				return emit(w.body), nil
			})
		},
	},
}
