//go:build long

package corpus

import (
	"crypto/rand"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

var correctByContract = []sample{
	{
		name: "basket in map order", dialect: "postgres",
		why:     "the order of lines varies, their content does not",
		payload: `{"apple":2,"pear":3}`,
		schema: shop("CREATE TABLE baskets (id uuid PRIMARY KEY)",
			"CREATE TABLE lines (id serial PRIMARY KEY, basket uuid REFERENCES baskets, item text, n int)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var in map[string]int
				if err := json.Unmarshal([]byte(w.body), &in); err != nil {
					return nil, inbox.Permanent(err)
				}
				id := uuid.NewString()
				if err := w.exec("INSERT INTO baskets VALUES ($1)", id); err != nil {
					return nil, err
				}
				for item, n := range in {
					if err := w.exec("INSERT INTO lines (basket, item, n) VALUES ($1, $2, $3)", id, item, n); err != nil {
						return nil, err
					}
				}
				return emit(id), nil
			})
		},
	},
	{
		name: "invoice reference from a sequence", dialect: "postgres",
		why:     "references may have gaps",
		payload: `1999`,
		schema:  shop("CREATE SEQUENCE refs START 998", "CREATE TABLE invoices (ref text PRIMARY KEY, cents int, due date)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var n int64
				if err := w.row("SELECT nextval('refs')").Scan(&n); err != nil {
					return nil, err
				}
				ref := fmt.Sprintf("INV-%d-%02d", n, 98-n*100%97)
				if err := w.exec("INSERT INTO invoices VALUES ($1, $2, current_date + 30)", ref, w.body); err != nil {
					return nil, err
				}
				return emit(ref), nil
			})
		},
	},
	{
		name: "row images by trigger", dialect: "postgres",
		why:     "the audit row commits with the update",
		payload: `apple`,
		schema: shop("ALTER TABLE stock ADD touched timestamptz",
			"CREATE TABLE audit (id bigserial, tx bigint, pid int, old_row jsonb, new_row jsonb)",
			`CREATE FUNCTION record_change() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
				NEW.touched := clock_timestamp();
				INSERT INTO audit VALUES (DEFAULT, txid_current(), pg_backend_pid(), to_jsonb(OLD), to_jsonb(NEW));
				RETURN NEW; END $$`,
			"CREATE TRIGGER audited BEFORE UPDATE ON stock FOR EACH ROW EXECUTE FUNCTION record_change()"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				return nil, w.exec(takePG, w.body)
			})
		},
	},
	{
		name: "free slug under a savepoint", dialect: "postgres",
		why:     "only a unique violation leads to another slug",
		payload: `news`,
		schema:  shop("CREATE TABLE posts (id serial, slug text UNIQUE)", "INSERT INTO posts (slug) VALUES ('news')"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				for slug := w.body; ; slug = w.body + "-" + uuid.NewString()[:6] {
					if err := w.exec("SAVEPOINT slug"); err != nil {
						return nil, err
					}
					err := w.exec("INSERT INTO posts (slug) VALUES ($1)", slug)
					if err == nil {
						return emit("/posts/" + slug), nil
					}
					var state interface{ SQLState() string }
					if !errors.As(err, &state) || state.SQLState() != "23505" {
						return nil, err
					}
					if err := w.exec("ROLLBACK TO SAVEPOINT slug"); err != nil {
						return nil, err
					}
				}
			})
		},
	},
	{
		name: "ledger with a deferred key", dialect: "postgres",
		why:     "the journal and both legs commit together",
		payload: `{"Cents":1250}`,
		schema: shop("CREATE TABLE journals (id uuid PRIMARY KEY, booked_ms bigint)",
			"CREATE TABLE legs (journal uuid REFERENCES journals DEFERRABLE INITIALLY DEFERRED, account text, cents int)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var in struct{ Cents int }
				if err := json.Unmarshal([]byte(w.body), &in); err != nil { //nolint:musttag // the fields have Go's names
					return nil, inbox.Permanent(err)
				}
				id := uuid.NewString()
				err := w.exec("INSERT INTO legs VALUES ($1, 'cash', $2), ($1, 'sales', $3)", id, in.Cents, -in.Cents)
				if err != nil {
					return nil, err
				}
				return nil, w.exec("INSERT INTO journals VALUES ($1, $2)", id, time.Now().UnixMilli())
			})
		},
	},
	{
		name: "invitation with a hashed token", dialect: "postgres",
		why:     "the token is sent only if its hash commits",
		payload: `ann@example.com`,
		schema:  shop("CREATE TABLE invitations (hash bytea PRIMARY KEY, email text, expires bigint)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				token := make([]byte, 24)
				if _, err := rand.Read(token); err != nil {
					return nil, err
				}
				hash, expires := sha256.Sum256(token), time.Now().Add(time.Hour).Unix()
				if err := w.exec("INSERT INTO invitations VALUES ($1, $2, $3)", hash[:], w.body, expires); err != nil {
					return nil, err
				}
				body, err := json.Marshal(map[string]any{"to": w.body, "token": token, "expires": expires})
				if err != nil {
					return nil, err
				}
				return emit(string(body)), nil
			})
		},
	},
	{
		name: "document keyed by uuids", dialect: "postgres",
		why:     "one atomic merge adds one comment",
		payload: `call back`,
		schema: shop("CREATE TABLE tickets (id int PRIMARY KEY, comments jsonb, etag text)",
			"INSERT INTO tickets VALUES (1, '{}', '')"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				patch, err := json.Marshal(map[string]any{uuid.NewString(): map[string]any{"text": w.body, "at": time.Now()}})
				if err != nil {
					return nil, err
				}
				return nil, w.exec("UPDATE tickets SET comments = comments || $1::jsonb, etag = $2 WHERE id = 1",
					string(patch), watermill.NewShortUUID())
			})
		},
	},
	{
		name: "price history in ranges", dialect: "postgres",
		why:     "a row lock serialises the versions",
		payload: `apple`,
		schema: shop("CREATE TABLE prices (item text, cents int, during tstzrange)",
			"INSERT INTO prices VALUES ('apple', 100, tstzrange(now() - interval '1 day', NULL))"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec("SELECT 1 FROM stock WHERE item = $1 FOR UPDATE", w.body); err != nil {
					return nil, err
				}
				return nil, w.exec(`WITH closed AS (UPDATE prices SET during = tstzrange(lower(during), clock_timestamp())
					WHERE item = $1 AND upper_inf(during) RETURNING *)
					INSERT INTO prices SELECT item, cents + 5, tstzrange(upper(during), NULL) FROM closed`, w.body)
			})
		},
	},
	{
		name: "chained log entries", dialect: "postgres",
		why:     "the head of the chain is locked in the database",
		payload: `contract signed`,
		schema: shop("CREATE TABLE head (n int, hash text)", "INSERT INTO head VALUES (0, 'genesis')",
			"CREATE TABLE entries (n int PRIMARY KEY, previous text, entry text)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var n int
				var previous string
				if err := w.row("SELECT n, hash FROM head FOR UPDATE").Scan(&n, &previous); err != nil {
					return nil, err
				}
				entry := time.Now().UTC().Format(time.RFC1123) + " " + w.body
				if err := w.exec("INSERT INTO entries VALUES ($1, $2, $3)", n+1, previous, entry); err != nil {
					return nil, err
				}
				hash := fmt.Sprintf("%x", sha256.Sum256([]byte(previous+entry)))
				return nil, w.exec("UPDATE head SET n = n + 1, hash = $1", hash)
			})
		},
	},
	{
		name: "notices for all watchers", dialect: "postgres",
		why:     "each stored notice has one message",
		payload: `pear`,
		schema: shop("CREATE TABLE watchers (who text)", "INSERT INTO watchers VALUES ('ann'), ('bo'), ('cy')",
			"CREATE TABLE notices (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), who text, item text)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				rows, err := w.tx.QueryContext(w.ctx, `WITH n AS (
					INSERT INTO notices (who, item) SELECT who, $1::text FROM watchers RETURNING *)
					SELECT id, to_json(n)::text FROM n ORDER BY id`, w.body)
				if err != nil {
					return nil, err
				}
				defer rows.Close()
				var out events
				for rows.Next() {
					var id, body string
					if err := rows.Scan(&id, &body); err != nil {
						return nil, err
					}
					m := message.NewMessage(id, []byte(body))
					m.Metadata.Set("event_id", "notice-"+id)
					out = append(out, m)
				}
				if err := rows.Err(); err != nil {
					return nil, err
				}
				return out, nil
			})
		},
	},
	{
		name: "usage in minute buckets", dialect: "postgres",
		why:     "exactly one bucket grows",
		payload: `acme`,
		schema: shop(`CREATE TABLE meter (tenant text, bucket timestamptz, n int, PRIMARY KEY (tenant, bucket))
			PARTITION BY LIST (tenant)`, "CREATE TABLE meter_rest PARTITION OF meter DEFAULT"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				return nil, w.exec(`INSERT INTO meter VALUES ($1, date_trunc('minute', now()), 1)
					ON CONFLICT (tenant, bucket) DO UPDATE SET n = meter.n + 1`, w.body)
			})
		},
	},
	{
		name: "lead for a random agent", dialect: "postgres",
		why:     "any agent will do, and exactly one gets the lead",
		payload: `acme`,
		schema: shop("CREATE TABLE agents (name text PRIMARY KEY)", "INSERT INTO agents VALUES ('ann'), ('bo'), ('cy')",
			"CREATE TABLE leads (id int GENERATED ALWAYS AS IDENTITY, company text, agent text REFERENCES agents)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var agent string
				if err := w.row("SELECT name FROM agents ORDER BY random() LIMIT 1").Scan(&agent); err != nil {
					return nil, err
				}
				return nil, w.exec("INSERT INTO leads (company, agent) VALUES ($1, $2)", w.body, agent)
			})
		},
	},
	{
		name: "timed import through staging", dialect: "postgres",
		why:     "the staging table ends with the transaction",
		payload: `[{"item":"pear","n":7}]`,
		schema:  shop("CREATE TABLE imports (id serial, took_ms int)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec("CREATE TEMP TABLE staging (item text, n int) ON COMMIT DROP"); err != nil {
					return nil, err
				}
				err := w.exec("INSERT INTO staging SELECT * FROM json_to_recordset($1::json) AS r(item text, n int)", w.body) //nolint:unqueryvet // every column is copied
				if err != nil {
					return nil, err
				}
				err = w.exec(`INSERT INTO stock SELECT item, sum(n) FROM staging GROUP BY item
					ON CONFLICT (item) DO UPDATE SET n = stock.n + excluded.n`)
				if err != nil {
					return nil, err
				}
				return nil, w.exec("INSERT INTO imports (took_ms) VALUES (1000 * extract(epoch FROM clock_timestamp() - now()))")
			})
		},
	},
	{
		name: "erasure with a pseudonym", dialect: "postgres",
		why:     "an erased user is left alone",
		payload: `ann`,
		schema: shop("CREATE TABLE users (login text PRIMARY KEY, erased timestamptz)",
			"CREATE TABLE reviews (author text REFERENCES users ON UPDATE CASCADE, stars int)",
			"INSERT INTO users VALUES ('ann', NULL)", "INSERT INTO reviews VALUES ('ann', 4), ('ann', 4)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				var alias string
				err := w.row("UPDATE users SET login = $1, erased = now() WHERE login = $2 RETURNING login",
					"gone_"+watermill.NewULID(), w.body).Scan(&alias)
				if errors.Is(err, sql.ErrNoRows) {
					return nil, nil
				}
				if err != nil {
					return nil, err
				}
				return emit(alias), nil
			})
		},
	},
	{
		name: "stream of cloud events", dialect: "postgres",
		why:     "a transaction lock guards the version",
		payload: `cart-7`,
		schema:  shop("CREATE TABLE streams (pos bigserial, name text, version int, UNIQUE (name, version))"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec("SELECT pg_advisory_xact_lock(hashtext($1))", w.body); err != nil {
					return nil, err
				}
				var pos, version int64
				err := w.row(`INSERT INTO streams (name, version) SELECT $1::text, coalesce(max(version), 0) + 1
					FROM streams WHERE name = $1 RETURNING pos, version`, w.body).Scan(&pos, &version)
				if err != nil {
					return nil, err
				}
				out := emit(fmt.Sprintf(`{"position":%d,"version":%d}`, pos, version))
				out[0].Metadata.Set("ce_time", time.Now().Format(time.RFC3339))
				out[0].Metadata.Set("ce_sequence", fmt.Sprint(pos))
				return out, nil
			})
		},
	},
	{
		name: "folders with id paths", dialect: "postgres",
		why:     "the whole branch commits at once",
		payload: `clients/acme/contracts`,
		schema:  shop("CREATE TABLE folders (id serial PRIMARY KEY, ancestors int[], name text)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				path := "{}"
				for name := range strings.SplitSeq(w.body, "/") {
					err := w.row(`INSERT INTO folders (ancestors, name) VALUES ($1::text::int[], $2)
						RETURNING (ancestors || id)::text`, path, name).Scan(&path)
					if err != nil {
						return nil, err
					}
				}
				return emit(path), nil
			})
		},
	},
	{
		name: "archive with a jittered purge", dialect: "postgres",
		why:     "one statement moves the rows",
		payload: `ann`,
		schema: shop("CREATE TABLE drafts (id uuid DEFAULT gen_random_uuid(), who text, created timestamptz DEFAULT now())",
			"INSERT INTO drafts (who) VALUES ('ann'), ('ann'), ('bo')", "CREATE TABLE archive (doc jsonb, purge timestamptz)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				return nil, w.exec(`WITH d AS (DELETE FROM drafts WHERE who = $1 RETURNING *)
					INSERT INTO archive SELECT to_jsonb(d), now() + (30 + random()) * interval '1 day' FROM d`, w.body)
			})
		},
	},
	{
		name: "parcel label from the insert id", dialect: "mariadb",
		why:     "the label names the row that commits",
		payload: `apple`,
		schema:  shop("CREATE TABLE parcels (id BIGINT AUTO_INCREMENT PRIMARY KEY, ref BINARY(16), label TEXT, item TEXT)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				ref := uuid.New()
				res, err := w.tx.ExecContext(w.ctx, "INSERT INTO parcels (ref, item) VALUES (?, ?)", ref[:], w.body)
				if err != nil {
					return nil, err
				}
				id, err := res.LastInsertId()
				if err != nil {
					return nil, err
				}
				label := fmt.Sprintf("PK%08dDE", id)
				if err := w.exec("UPDATE parcels SET label = ? WHERE id = ?", label, id); err != nil {
					return nil, err
				}
				return emit(label), nil
			})
		},
	},
	{
		name: "change feed by trigger", dialect: "mariadb",
		why:     "the trigger writes in the transaction",
		payload: `pear`,
		schema: shop("ALTER TABLE stock ADD touched TIMESTAMP DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP",
			"CREATE SEQUENCE feed_ids", "CREATE TABLE feed (id BIGINT PRIMARY KEY, doc JSON)",
			`CREATE TRIGGER fed AFTER UPDATE ON stock FOR EACH ROW INSERT INTO feed
				VALUES (NEXTVAL(feed_ids), JSON_OBJECT('id', UUID(), 'at', NOW(), 'delta', NEW.n - OLD.n))`),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				return nil, w.exec(takeMaria, w.body)
			})
		},
	},
	{
		name: "bundle or backorder", dialect: "mariadb",
		why:     "a savepoint undoes a partial reservation",
		payload: `apple,plum`,
		schema:  shop("CREATE TABLE backorders (id BIGINT UNSIGNED PRIMARY KEY, items TEXT, created DATETIME)"),
		handler: func(*sql.DB) message.HandlerFunc {
			return inTx(func(w work) (events, error) {
				if err := w.exec("SAVEPOINT bundle"); err != nil {
					return nil, err
				}
				for item := range strings.SplitSeq(w.body, ",") {
					res, err := w.tx.ExecContext(w.ctx, takeMaria+" AND n > 0", item)
					if err != nil {
						return nil, err
					}
					n, err := res.RowsAffected()
					if err != nil {
						return nil, err
					}
					if n == 0 {
						if err := w.exec("ROLLBACK TO SAVEPOINT bundle"); err != nil {
							return nil, err
						}
						if err := w.exec("INSERT INTO backorders VALUES (UUID_SHORT(), ?, NOW())", w.body); err != nil {
							return nil, err
						}
						return emit("backordered " + w.body), nil
					}
				}
				return emit("reserved " + w.body), nil
			})
		},
	},
}
