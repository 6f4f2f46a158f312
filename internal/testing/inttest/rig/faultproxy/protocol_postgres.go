package faultproxy

import (
	"encoding/binary"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
)

// Postgres is the protocol of PostgreSQL. A request is a connection's first message, or a round trip that executes
// statements. A round trip that only prepares a statement is none, because its loss equals the loss of the execution.
var Postgres = Protocol{func() parser { return &postgresParser{prepared: map[string]string{}} }}

type postgresParser struct {
	connected bool
	prepared  map[string]string // the statements, by name

	inTransaction bool
	statements    []string // of the open transaction, without values
	writes        []string // of the open transaction, as in "INSERT orders"
}

var (
	// sqlValue matches what differs between two runs of a statement: strings, numbers, parameters and generated names.
	sqlValue = regexp.MustCompile(`'[^']*'|\$?\b\d+\b|\bsekali_[a-z0-9]{26}\b`)
	// sqlList matches values in a row, and rows in a row.
	sqlList  = regexp.MustCompile(`\(?\?(::\w+)?\)?(, ?\(?\?(::\w+)?\)?)+`)
	sqlWrite = regexp.MustCompile(`(?i)\b(?:(INSERT) INTO|(DELETE) FROM|(CREATE|ALTER|DROP) (?:TABLE|(?:UNIQUE )?INDEX)` +
		`(?: IF(?: NOT)? EXISTS)?) ([\w."]+)|\b(UPDATE) ([\w."]+)(?: AS)?(?: \w+)? SET\b`)
	sqlSource = regexp.MustCompile(`(?i)\bFROM ([\w."]+)`)
)

func (p *postgresParser) next(data []byte) (int, Request) {
	if !p.connected {
		size := sizeAt(data, 0)
		p.connected = size > 0

		return size, Request{Name: "connect", Text: "connect"}
	}

	var executed []string
	for at := 0; at < len(data); {
		kind := data[at]
		size := sizeAt(data, at+1)
		if size == 0 {
			break
		}
		body := data[at+5 : at+1+size]
		at += 1 + size

		switch kind {
		case 'P':
			var parse pgproto3.Parse
			parse.Decode(body)
			p.prepared[parse.Name] = parse.Query
		case 'B':
			var bind pgproto3.Bind
			bind.Decode(body)
			executed = append(executed, p.prepared[bind.PreparedStatement])
		case 'D', 'E', 'C': // describe, execute and close, which a sync follows
		case 'Q':
			var query pgproto3.Query
			query.Decode(body)
			return at, p.request([]string{query.String})
		default:
			return at, p.request(executed)
		}
	}

	return 0, Request{}
}

// sizeAt returns the size of the message whose length field is at an offset, or 0 if the message is incomplete.
func sizeAt(data []byte, offset int) int {
	if len(data) < offset+4 {
		return 0
	}

	size := int(binary.BigEndian.Uint32(data[offset:]))
	if len(data) < offset+size {
		return 0
	}

	return size
}

// request describes the statements of one round trip, and follows the transaction through them.
func (p *postgresParser) request(executed []string) Request {
	text := strings.Join(strings.Fields(strings.Join(executed, "; ")), " ")
	text = sqlList.ReplaceAllString(sqlValue.ReplaceAllString(text, "?"), "?")
	if text == "" {
		return Request{}
	}
	if text == ";" || text == "-- ping" { // of lib/pq and pgx
		return Request{Name: "ping", Text: "ping"}
	}

	r := Request{Name: describe(text), Text: strings.Join(append(slices.Clone(p.statements), text), "\n")}
	var committed []string
	for statement := range strings.SplitSeq(text, ";") {
		committed = append(committed, p.follow(strings.TrimSpace(statement))...)
	}
	if !p.inTransaction { // the statements outside a transaction commit at the end of their round trip
		committed = append(committed, p.endTransaction()...)
	}

	if len(committed) > 0 {
		r.Name = "COMMIT after " + strings.Join(slices.Compact(committed), ", ")
		r.Durable = true
		r.Refusable = true
	}

	return r
}

// follow notes a statement, and returns the writes that it commits.
func (p *postgresParser) follow(statement string) (committed []string) {
	upper := strings.ToUpper(statement)
	switch {
	case strings.HasPrefix(upper, "COMMIT"):
		return p.endTransaction()
	case upper == "ROLLBACK":
		p.endTransaction()
		return nil
	case strings.HasPrefix(upper, "BEGIN"):
		p.inTransaction = true
	}

	p.statements = append(p.statements, statement)
	p.writes = append(p.writes, writesOf(statement)...)

	return nil
}

// endTransaction returns the writes of the transaction.
func (p *postgresParser) endTransaction() []string {
	writes := p.writes
	p.inTransaction = false
	p.statements = nil
	p.writes = nil

	return writes
}

// writesOf returns the verb and table of each write in text.
func writesOf(text string) (writes []string) {
	for _, match := range sqlWrite.FindAllStringSubmatch(text, -1) {
		words := strings.Fields(strings.Join(match[1:], " "))
		writes = append(writes, strings.ToUpper(words[0])+" "+bareTable(words[1]))
	}

	return writes
}

// describe returns the first write in text, or else its first word and first table.
func describe(text string) string {
	if writes := writesOf(text); len(writes) > 0 {
		return writes[0]
	}

	verb := strings.Trim(strings.Fields(text)[0], "(;")
	if source := sqlSource.FindStringSubmatch(text); source != nil {
		return verb + " " + bareTable(source[1])
	}

	return strings.ToUpper(verb)
}

// bareTable removes the schema and the quotes.
func bareTable(name string) string {
	return strings.Trim(name[strings.LastIndex(name, ".")+1:], `"`)
}

func (*postgresParser) refusal([]byte) []byte {
	const diskFull = `ROLLBACK; DO $$BEGIN RAISE 'No space left on device' USING ERRCODE = 'disk_full'; END$$`
	data, _ := (&pgproto3.Query{String: diskFull}).Encode(nil) // it fails only for a gigabyte

	return data
}
