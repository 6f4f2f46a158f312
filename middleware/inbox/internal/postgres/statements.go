package postgres

import (
	"encoding/hex"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// Words of PostgreSQL. A statement of Known can call functions, but no function can end the
// transaction. RESET ALL would remove the mark that Proof looks for.
var Words = join.Words{
	Dialect: sqldb.Postgres,
	Refused: append([]string{"ABORT", "PREPARE TRANSACTION", "RESET ALL"}, join.RefusedEverywhere...),
	Known:   []string{"SELECT", "INSERT", "UPDATE", "DELETE", "WITH", "MERGE", "VALUES", "COPY", "SET", "LOCK", "SAVEPOINT", "RELEASE", "ROLLBACK"},
}

// Parameters binds values as $1, $2.
func Parameters() *sqldb.Binder { return &sqldb.Binder{Dialect: sqldb.Postgres} }

// Literals writes values into the text. They mean the same with every client_encoding and every setting of
// standard_conforming_strings.
func Literals() *sqldb.Binder {
	return &sqldb.Binder{
		Literal: func(v any) string {
			if p, ok := v.([]byte); ok && p != nil {
				return sqldb.PostgresBytes(p)
			} else if ok {
				return "NULL"
			}
			return fmt.Sprint(v)
		},
		String: func(_ *sqldb.Binder, s string) string {
			if sqldb.NeedsEscape(s) {
				return sqldb.PostgresText(s)
			}
			return "'" + s + "'::text" // the server plans it faster
		},
	}
}

// AppendExecute appends the EXECUTE of a prepared Claim. Its arguments are literals, without the casts.
func AppendExecute(text []byte, name string, t sqlstore.Table, c driver.Claim) []byte {
	text = append(text, "EXECUTE "...)
	text = append(text, name...)
	text = appendText(append(text, '('), c.Consumer)
	text = appendText(append(text, ','), c.Key)
	for _, value := range t.AppendOptional(make([][]byte, 0, sqlstore.MaxOptional), c) {
		text = appendBytes(append(text, ','), value)
	}
	return append(text, ')')
}

func appendText(text []byte, s string) []byte {
	if sqldb.NeedsEscape(s) {
		return append(text, Literals().Text(s)...)
	}
	text = append(text, '\'')
	text = append(text, s...)
	return append(text, '\'')
}

func appendBytes(text, p []byte) []byte {
	if len(p) == 0 {
		return append(text, "NULL"...)
	}
	text = append(text, `E'\\x`...)
	text = hex.AppendEncode(text, p)
	return append(text, '\'')
}

// SyncCommit is the synchronous_commit of a claim's transaction. Empty leaves that of the session.
type SyncCommit string

// settings of a transaction that made no claim: the mark for Proof, the fence, and synchronous_commit.
func (c SyncCommit) settings() string {
	text := "set_config('sekali.claim', 'open', true), " + sqldb.PostgresFence
	if c != "" {
		text += ", set_config('synchronous_commit', '" + string(c) + "', true)"
	}
	return text
}

// Limits of a transaction. The one for locks comes before the claim, so that it also holds while DDL locks the claims
// table.
const (
	Locks = "lock_timeout"
	idle  = "idle_in_transaction_session_timeout"
)

// Limit sets one of them.
func Limit(setting string, wait time.Duration) string {
	return string(AppendLimit(make([]byte, 0, 64), setting, wait))
}

// AppendLimit appends a Limit.
func AppendLimit(text []byte, setting string, wait time.Duration) []byte {
	text = append(text, "SET LOCAL "...)
	text = append(text, setting...)
	text = append(text, " = "...)
	text = strconv.AppendInt(text, max(1, wait.Milliseconds()), 10) // 0 would mean no limit
	return append(text, "; "...)
}

// Unclaimed makes the settings of a transaction without a claim.
func (c SyncCommit) Unclaimed() string { return "SELECT " + c.settings() }

// Claim makes the claim. It returns no row if the key exists. Otherwise it returns processed_at in
// microseconds, the number of the transaction, and the commit of the session. Settings of its own would
// cost more than these.
func (c SyncCommit) Claim(b *sqldb.Binder, t sqlstore.Table, claim driver.Claim) string {
	return insert(b, t, claim) + " RETURNING " + claimResult
}

var claimResult = Micros("processed_at") + ", txid_current(), current_setting('synchronous_commit')"

// ClaimInOneColumn is SyncCommit.Claim for the drivers of database/sql, which allocate for each column and for each name
// of more than one letter. Spaces separate the values, and default_transaction_read_only follows them.
func ClaimInOneColumn(b *sqldb.Binder, t sqlstore.Table, claim driver.Claim) string {
	return insert(b, t, claim) + " RETURNING concat_ws(' ', " + claimResult +
		", current_setting('default_transaction_read_only')) AS c"
}

// Missing returns a statement that makes the commit of a claim safe, or "" if that of the session is.
func (c SyncCommit) Missing(session string) string {
	if c == "" || session == string(c) {
		return ""
	}
	return "SET LOCAL synchronous_commit = " + string(c)
}

func insert(b *sqldb.Binder, t sqlstore.Table, c driver.Claim) string {
	values := b.Text(c.Consumer) + ", " + b.Text(c.Key) + t.OptionalValues(c, b.Bytes)
	return "INSERT INTO " + t.Claims + " (consumer_name, message_key" + t.OptionalColumns() + ") VALUES (" + values +
		") ON CONFLICT (consumer_name, message_key) DO NOTHING"
}

// Proof returns a row if the open transaction is the one that made the claim. transaction is its number,
// or "" if it made none: then COMMIT and ROLLBACK remove the mark of the settings. The statement reads no
// table, because the handler may have changed the role.
func Proof(transaction string) string {
	if transaction == "" {
		return "SELECT 1 WHERE current_setting('sekali.claim', true) = 'open'"
	}
	return "SELECT 1 WHERE txid_current_if_assigned() = " + transaction
}

// Micros reads a time in microseconds. A float has enough digits for that, and EXTRACT would compute with
// the slower type numeric.
func Micros(expr string) string { return "(date_part('epoch', " + expr + ") * 1000000)::bigint" }

// replicate is a condition that is always true. If replication is synchronous, it makes the COMMIT of
// a transaction that only reads wait for the standbys. A claim that was found may not have reached
// them yet: its own COMMIT may have been cancelled while it waited.
const replicate = "(SELECT count(pg_logical_emit_message(true, 'sekali', '')) WHERE current_setting('synchronous_standby_names') <> '' AND NOT pg_is_in_recovery()) >= 0"

// fewClaims are as many as one message can have.
const fewClaims = 5

// Lookup is sqlstore.Backend's. It also makes the settings, because a handler can run although
// the claim exists.
func (c SyncCommit) Lookup(b *sqldb.Binder, t sqlstore.Table, cs []driver.Claim) string {
	const own = " p.consumer_name = v.c AND p.message_key = v.k"
	var wanted, claims string
	settings := "concat(" + c.settings() + ")"
	if len(cs) <= fewClaims {
		wanted = "(VALUES " + sqlstore.Join(cs, ", ", func(n int, c driver.Claim) string {
			return "(" + b.Text(c.Consumer) + ", " + b.Text(c.Key) + ", " + strconv.Itoa(n+1) + ")"
		}) + ")"
		claims = t.Claims + " p ON" + own
	} else {
		wanted = listOfClaims(b, cs)
		settings = "(SELECT " + settings + ")" // once, and not for each row
		// With a plain join, the planner reads a table of some 100,000 claims whole, for each page.
		claims = "LATERAL (SELECT * FROM " + t.Claims + " p WHERE" + own + " LIMIT 1) p ON true" //nolint:unqueryvet // tables differ
	}

	prints := t.Prints("NULL::bytea")
	return "SELECT v.n - 1, (p.message_key IS NOT NULL)::int, " + prints + ", " + Micros("p.processed_at") + ", " +
		Micros("clock_timestamp() - p.processed_at") + ", " + Micros("r.horizon") + " FROM " + wanted + " v(c, k, n) LEFT JOIN " + claims +
		" LEFT JOIN " + t.Consumers + " r ON r.name = v.c WHERE " + settings + " <> '' AND " + replicate
}

// listOfClaims makes a table of consumers, keys and positions from 1. Planning a row of VALUES takes longer than its lookup.
func listOfClaims(b *sqldb.Binder, cs []driver.Claim) string {
	var consumers, keys []string
	for _, c := range cs {
		consumers = append(consumers, c.Consumer)
		keys = append(keys, c.Key)
	}

	return "ROWS FROM (" + elementsOf(b, consumers) + ", " + elementsOf(b, keys) + ") WITH ORDINALITY"
}

func register(b *sqldb.Binder, t sqlstore.Table, c driver.Consumer, former string) string {
	return "INSERT INTO " + t.Consumers + " (name, service, queue, key_rule, mode, former_names) VALUES (" +
		b.Text(c.Name) + ", " + b.Text(c.Service) + ", " + b.Text(c.Queue) + ", " + b.Text(c.KeyRule) + ", " +
		b.Text(c.Mode.String()) + ", " + b.Text(former) + ") ON CONFLICT (name) DO NOTHING"
}

// Backend returns what both stores need for their sqlstore.Admin.
func (c SyncCommit) Backend() *sqlstore.Backend {
	return &sqlstore.Backend{
		Dialect:  sqldb.Postgres,
		Bind:     Parameters,
		Lookup:   c.Lookup,
		Register: register,
		Class:    Class,

		ProcessedAt: Micros,
		Renewed:     "clock_timestamp()",
		Among:       among,
		Pages:       heap{},
		Touch:       func(sqlstore.Table) string { return sqldb.PostgresWrite(sqldb.ServiceTimeout) },

		Await:      insert,
		AwaitLimit: "SET LOCAL lock_timeout = '4s'", // shorter than the engine waits for the mark
	}
}

// among makes one text for any number of keys, so that a driver prepares it once. The array
// is made first, then each key is looked up.
func among(b *sqldb.Binder, column string, keys []string) string {
	return column + " = ANY(ARRAY(" + selectKeys(b, keys) + "))"
}

// selectKeys makes a query with one row for each key.
func selectKeys(b *sqldb.Binder, keys []string) string { return "SELECT " + elementsOf(b, keys) }

// elementsOf calls a function that returns one row for each text.
func elementsOf(b *sqldb.Binder, texts []string) string {
	list, err := json.Marshal(texts, jsontext.AllowInvalidUTF8(true)) // it escapes only ASCII, as a database in SQL_ASCII needs
	if err != nil {
		panic(err) // they are strings
	}
	return "jsonb_array_elements_text(" + b.Text(string(list)) + "::jsonb)"
}
