package environment

import (
	"crypto/sha256"
	"encoding/hex"
	"net/netip"
	"strings"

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

// addFacts adds the facts that this role may read to a selection. It returns an expression that is cheap to read, and has
// another value on another server. That value needs no escaping in a literal.
func (p *place) addFacts(q *sqldb.Tx, to *selection) (serverStamp string) {
	if !q.MySQL() {
		return p.addPostgresFacts(q, to)
	}

	const server = "concat(@@hostname, ':', @@port)"
	to.add(&p.database, "lower(database())")
	to.add(&p.server, server)

	return "hex(" + server + ")"
}

// addPostgresFacts asks for the privileges first, because a refused statement would end the transaction.
func (p *place) addPostgresFacts(q *sqldb.Tx, to *selection) (serverStamp string) {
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

	var stamped []string
	for i, fact := range facts {
		if !allowed[i] {
			continue
		}

		to.add(fact.into, "coalesce(("+fact.value+")::text, '')")
		if fact.into != &p.cluster { // the server reads a file for it
			stamped = append(stamped, "("+fact.value+")")
		}
	}

	return "concat_ws(' ', " + strings.Join(stamped, ", ") + ")"
}

// identifiesServer reports whether the address tells a server from others. Behind a pooler on its own host, every
// server reports 127.0.0.1, and on a Unix socket it reports nothing.
func (p *place) identifiesServer() bool {
	host, _, _ := strings.CutLast(p.server, ":")
	if address, err := netip.ParseAddr(host); err == nil {
		return address.Unmap().IsGlobalUnicast() // which includes private networks
	}

	name, _, _ := strings.Cut(strings.ToLower(host), ".")
	return name != "" && name != "localhost"
}

// digests keeps the record small, and free of anything that a malformed URL could reveal.
func digests(addresses []string) (all []string) {
	for _, address := range addresses {
		sum := sha256.Sum256([]byte(address))
		all = append(all, hex.EncodeToString(sum[:6]))
	}

	return all
}
