package environment

import (
	"context"
	"crypto/sha256"
	"encoding/hex"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// place is where a service runs. A fact is empty if it is not known.
//
// The server reports its own address. So that fact depends neither on the spelling of a URL, nor on a pooler's address.
type place struct {
	cluster  string // PostgreSQL's system_identifier, which its standbys and snapshots share
	database string // the OID on PostgreSQL, and the name on MySQL
	server   string // host and port
	started  string // when PostgreSQL has started, which is the same on all of a server's network interfaces

	service string
	brokers []string // a digest for each node of the service's broker
}

// readPlace reads the facts that this role may read.
func readPlace(ctx context.Context, db *sqldb.DB) (p place, err error) {
	err = db.ReadAlone(ctx, func(q *sqldb.Tx) {
		if q.MySQL() {
			q.One([]any{&p.database, &p.server}, "SELECT lower(database()), concat(@@hostname, ':', @@port)")
		} else {
			p.readPostgres(q)
		}
	})

	return p, err
}

// readPostgres asks for the privileges first, because a refused statement would end the transaction.
func (p *place) readPostgres(q *sqldb.Tx) {
	mayCall := func(function string) string {
		return "coalesce(has_function_privilege(to_regprocedure('pg_catalog." + function + "()'), 'EXECUTE'), false)"
	}
	facts := []struct {
		into           *string
		allowed, value string
	}{
		{&p.cluster, mayCall("pg_control_system"), "SELECT system_identifier FROM pg_control_system()"},
		{&p.database, "true", "SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database()"},
		{
			&p.server, mayCall("inet_server_addr") + " AND " + mayCall("inet_server_port"),
			"host(inet_server_addr()) || ':' || inet_server_port()",
		},
		{&p.started, mayCall("pg_postmaster_start_time"), q.Time("pg_postmaster_start_time()")},
	}

	allowed := make([]bool, len(facts))
	var privileges selection
	for i, fact := range facts {
		privileges.add(&allowed[i], fact.allowed)
	}
	privileges.read(q)

	var values selection
	for i, fact := range facts {
		if allowed[i] {
			values.add(fact.into, "coalesce(("+fact.value+")::text, '')")
		}
	}
	values.read(q)
}

// digests keeps the record small, and free of anything that a malformed URL could reveal.
func digests(addresses []string) (all []string) {
	for _, address := range addresses {
		sum := sha256.Sum256([]byte(address))
		all = append(all, hex.EncodeToString(sum[:6]))
	}

	return all
}
