//go:build long

package corpus

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"log"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"
)

var correct = []sample{
	{
		name: "uuid family", dialect: "postgres", payload: "apple",
		why: "Random parent and child keys commit with their event.",
		schema: []string{
			`CREATE TABLE orders (id UUID PRIMARY KEY)`,
			`CREATE TABLE lines (id UUID DEFAULT gen_random_uuid(), parent UUID REFERENCES orders, item TEXT)`,
		},
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				id := uuid.NewString()
				if err := w.exec("INSERT INTO orders VALUES ($1)", id); err != nil {
					return nil, err
				}
				return emit(id), w.exec("INSERT INTO lines (parent, item) VALUES ($1, $2)", id, w.body)
			})
		},
	},
	{
		name: "invoice sequence", dialect: "postgres", payload: "apple",
		why: "A rollback only leaves a gap in the numbers.",
		schema: []string{
			`CREATE SEQUENCE numbers START 998`,
			`CREATE TABLE invoices (code TEXT PRIMARY KEY)`,
		},
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var code string
				if err := w.row("INSERT INTO invoices VALUES ('INV-' || nextval('numbers')) RETURNING code").Scan(&code); err != nil {
					return nil, err
				}
				return emit(code), nil
			})
		},
	},
	{
		name: "json history", dialect: "postgres", payload: `{"item":"apple","n":2}`,
		why: "One entry is appended, with a fresh id and time.",
		schema: []string{
			`CREATE TABLE carts (id INT PRIMARY KEY, history JSONB)`,
			`INSERT INTO carts VALUES (1, '[]')`,
		},
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var entry map[string]any
				if err := json.Unmarshal([]byte(w.body), &entry); err != nil {
					return nil, err
				}
				doc, err := json.Marshal(map[string]any{"id": uuid.New(), "at": time.Now(), "change": entry})
				if err != nil {
					return nil, err
				}
				return emit(string(doc)), w.exec("UPDATE carts SET history = history || $1::jsonb", string(doc))
			})
		},
	},
	{
		name: "audit trigger", dialect: "postgres", payload: "apple",
		why: "The trigger writes in the same transaction.",
		schema: shop(
			`CREATE TABLE audit (id SERIAL PRIMARY KEY, item TEXT, at TIMESTAMPTZ DEFAULT clock_timestamp())`,
			`CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
				BEGIN INSERT INTO audit (item) VALUES (NEW.item || txid_current()); RETURN NEW; END $$`,
			`CREATE TRIGGER note AFTER UPDATE ON stock FOR EACH ROW EXECUTE FUNCTION note()`,
		),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				return nil, w.exec(takePG, w.body)
			})
		},
	},
	{
		name: "savepoint upsert", dialect: "postgres", payload: "apple",
		why:    "Only a duplicate key leads to the fallback.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec("SAVEPOINT adding"); err != nil {
					return nil, err
				}
				err := w.exec("INSERT INTO stock VALUES ($1, 5)", w.body)
				if err == nil || !strings.Contains(err.Error(), "stock_pkey") {
					return nil, err
				}
				if err := w.exec("ROLLBACK TO SAVEPOINT adding"); err != nil {
					return nil, err
				}
				return nil, w.exec("UPDATE stock SET n = n + 5 WHERE item = $1", w.body)
			})
		},
	},
	{
		name: "epoch expiry", dialect: "postgres", payload: "apple",
		why: "The expiry in seconds varies, but there is one hold.",
		schema: []string{
			`CREATE TABLE holds (item TEXT, expires BIGINT)`,
		},
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				return nil, w.exec("INSERT INTO holds VALUES ($1, $2)", w.body, time.Now().Add(time.Hour).Unix())
			})
		},
	},
	{
		name: "map fan out", dialect: "postgres", payload: `{"apple":2,"pear":3}`,
		why:    "Each item gets one event, in any order.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var items map[string]int
				if err := json.Unmarshal([]byte(w.body), &items); err != nil {
					return nil, err
				}
				var out events
				for item, n := range items {
					if err := w.exec("UPDATE stock SET n = n - $1 WHERE item = $2", n, item); err != nil {
						return nil, err
					}
					out = append(out, emit(item)...)
				}
				return out, nil
			})
		},
	},
	{
		name: "cached reference data", dialect: "postgres", payload: "apple",
		why: "The pool only reads constants, and failures are not cached.",
		schema: shop(
			`CREATE TABLE packs (size INT)`,
			`INSERT INTO packs VALUES (6)`,
		),
		handler: func(db *sql.DB) message.HandlerFunc {
			var cache atomic.Int64
			return inTx(func(w work) (events, error) {
				size := cache.Load()
				if size == 0 {
					if err := db.QueryRowContext(w.ctx, "SELECT size FROM packs").Scan(&size); err != nil {
						return nil, err
					}
					cache.Store(size)
				}
				return nil, w.exec("UPDATE stock SET n = n - $1 WHERE item = $2", size, w.body)
			})
		},
	},
	{
		name: "optimistic update", dialect: "postgres", payload: "apple",
		why:    "A conflict is retried from a fresh read.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var n int
				if err := w.row("SELECT n FROM stock WHERE item = $1", w.body).Scan(&n); err != nil {
					return nil, err
				}
				if err := w.row("UPDATE stock SET n = n - 1 WHERE item = $1 AND n = $2 RETURNING n", w.body, n).Scan(&n); err != nil {
					return nil, err
				}
				return emit(fmt.Sprint(n)), nil
			})
		},
	},
	{
		name: "archive move", dialect: "postgres", payload: "apple",
		why: "Delete and insert are atomic.",
		schema: shop(
			`CREATE TABLE audit (id SERIAL PRIMARY KEY, item TEXT, at TIMESTAMPTZ DEFAULT clock_timestamp())`,
		),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				return nil, w.exec(`WITH gone AS (DELETE FROM stock WHERE item = $1 RETURNING item)
					INSERT INTO audit (item) SELECT item FROM gone`, w.body)
			})
		},
	},
	{
		name: "random shard", dialect: "postgres", payload: "apple",
		why: "The shard is random, but the sum rises by one.",
		schema: []string{
			`CREATE TABLE hits (shard INT PRIMARY KEY, n INT)`,
			`INSERT INTO hits SELECT g, 0 FROM generate_series(0, 3) g`,
		},
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				return nil, w.exec("UPDATE hits SET n = n + 1 WHERE shard = $1", uuid.New().ID()%4)
			})
		},
	},
	{
		name: "temporary staging", dialect: "postgres", payload: "apple",
		why:    "The staging table ends with the transaction.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec("CREATE TEMP TABLE staged (item TEXT) ON COMMIT DROP"); err != nil {
					return nil, err
				}
				if err := w.exec("INSERT INTO staged VALUES ($1)", w.body); err != nil {
					return nil, err
				}
				return nil, w.exec("UPDATE stock SET n = n + 1 WHERE item IN (SELECT item FROM staged)")
			})
		},
	},
	{
		name: "idempotent registration", dialect: "postgres", payload: "apple",
		why: "The write on the pool can be repeated, and its error is returned.",
		schema: shop(
			`CREATE TABLE tags (name TEXT PRIMARY KEY)`,
		),
		handler: func(db *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				_, err := db.ExecContext(w.ctx, "INSERT INTO tags VALUES ($1) ON CONFLICT DO NOTHING", w.body)
				if err != nil {
					return nil, err
				}
				return nil, w.exec(takePG, w.body)
			})
		},
	},
	{
		name: "twin labels", dialect: "postgres", payload: "apple",
		why: "Two equal rows and two equal events are intended.",
		schema: []string{
			`CREATE TABLE labels (item TEXT)`,
		},
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec("INSERT INTO labels VALUES ($1), ($1)", w.body); err != nil {
					return nil, err
				}
				return append(emit(w.body), emit(w.body)...), nil
			})
		},
	},
	{
		name: "hash chain", dialect: "postgres", payload: "apple",
		why: "An advisory lock guards one salted link.",
		schema: []string{
			`CREATE TABLE links (id SERIAL, hash TEXT)`,
			`INSERT INTO links (hash) VALUES ('root')`,
		},
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec("SELECT pg_advisory_xact_lock(7141)"); err != nil {
					return nil, err
				}
				return nil, w.exec(`INSERT INTO links (hash)
					SELECT md5(hash || $1) FROM links ORDER BY id DESC LIMIT 1`, uuid.NewString())
			})
		},
	},
	{
		name: "logged failure", dialect: "postgres", payload: "apple",
		why: "A failed statement aborts the transaction, so it cannot commit.",
		schema: shop(
			`CREATE TABLE audit (id SERIAL PRIMARY KEY, item TEXT, at TIMESTAMPTZ DEFAULT clock_timestamp())`,
		),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				if err := w.exec("INSERT INTO audit (item) VALUES ($1)", w.body); err != nil {
					log.Print(err)
				}
				return emit(w.body), nil
			})
		},
	},
	{
		name: "trace headers", dialect: "postgres", payload: "apple",
		why:    "Only diagnostic metadata differs between attempts.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			var spans atomic.Int64
			return inTx(func(w work) (events, error) {
				if err := w.exec(takePG, w.body); err != nil {
					return nil, err
				}
				out := emit(w.body)
				out[0].Metadata.Set("span", fmt.Sprint(spans.Add(1)))
				out[0].Metadata.Set("date", time.Now().Format(time.RFC1123))
				return out, nil
			})
		},
	},
	{
		name: "last insert id", dialect: "mariadb", payload: "apple",
		why: "The generated key and its event commit together.",
		schema: []string{
			`CREATE TABLE tickets (id SERIAL, item TEXT, at DATETIME DEFAULT NOW())`,
		},
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				res, err := w.tx.ExecContext(w.ctx, "INSERT INTO tickets (item) VALUES (?)", w.body)
				if err != nil {
					return nil, err
				}
				id, err := res.LastInsertId()
				return emit(fmt.Sprintf(`{"ticket":%d}`, id)), err
			})
		},
	},
	{
		name: "binary uuid trigger", dialect: "mariadb", payload: "apple",
		why: "Both tables are transactional.",
		schema: shop(
			`CREATE TABLE sales (id BINARY(16) PRIMARY KEY, item VARCHAR(40))`,
			`CREATE TRIGGER sold AFTER INSERT ON sales FOR EACH ROW UPDATE stock SET n = n - 1 WHERE item = NEW.item`,
		),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				id := uuid.New()
				return nil, w.exec("INSERT INTO sales VALUES (?, ?)", id[:], w.body)
			})
		},
	},
	{
		name: "duplicate key fallback", dialect: "mariadb", payload: "apple",
		why:    "MariaDB undoes only the refused insert.",
		schema: shop(),
		handler: func(_ *sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				err := w.exec("INSERT INTO stock VALUES (?, -1)", w.body)
				if err != nil && strings.Contains(err.Error(), "Duplicate entry") {
					err = w.exec(takeMaria, w.body)
				}
				return nil, err
			})
		},
	},
}
