package environment

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// These limits keep the record within a BLOB of MySQL. The entry that was added first is forgotten first.
const (
	maxServices  = 48
	maxAddresses = 12
)

// record says where the services of a database have run. It is stored as JSON, which other releases read, too.
type record struct {
	Cluster  string      `json:"cluster,omitempty"`
	Database string      `json:"database,omitempty"`
	Services []addresses `json:"services,omitempty"`
	// Withheld is set from the comparison that finds a copy until the operator's decision.
	Withheld *Withheld `json:"withheld,omitempty"`
}

// addresses are those with which one service has run. There are several, because its instances may reach other nodes, or
// spell one broker in other ways. A service whose broker is unknown has none: it cannot tell a snapshot from a failover.
type addresses struct {
	Service string   `json:"service"`
	Servers []string `json:"servers,omitempty"`
	Started string   `json:"started,omitempty"` // of the latest server
	Brokers []string `json:"brokers"`
}

// whyCopy says what shows that the database at a place is a copy. It is empty if nothing does.
func (r *record) whyCopy(p place) string {
	if differ(r.Cluster, p.cluster) || differ(r.Database, p.database) {
		return "it is not the database on which its services have run before"
	}

	// The addresses of the other services stand in for a new one, because a service may have another name on a copy.
	known := r.Services
	if i := r.indexOf(p.service); i >= 0 {
		known = known[i : i+1]
	}
	recognises := func(a addresses) bool { return a.hasServer(p) || a.mayHaveBroker(p) }
	if len(known) > 0 && !slices.ContainsFunc(known, recognises) {
		return fmt.Sprintf("%q has started with both another database server and another broker", p.service)
	}

	return ""
}

// differ reports whether two facts are known, and not the same.
func differ(recorded, found string) bool { return recorded != "" && found != "" && recorded != found }

func (a *addresses) hasServer(p place) bool {
	sameProcess := p.started != "" && p.started == a.Started
	sameAddress := p.identifiesServer() && slices.Contains(a.Servers, p.server)

	return sameProcess || sameAddress
}

func (a *addresses) mayHaveBroker(p place) bool {
	isKnown := func(broker string) bool { return slices.Contains(a.Brokers, broker) }
	return len(p.brokers) == 0 || slices.ContainsFunc(p.brokers, isKnown)
}

// mayHaveBroker reports whether a service has run with the broker of a place, or that broker is unknown.
func (r *record) mayHaveBroker(p place) bool {
	return len(p.brokers) == 0 || slices.ContainsFunc(r.Services, func(a addresses) bool { return a.mayHaveBroker(p) })
}

func (r *record) indexOf(service string) int {
	return slices.IndexFunc(r.Services, func(a addresses) bool { return a.Service == service })
}

// learn adds the facts of a place. A fact that is unknown there keeps its recorded value.
func (r *record) learn(p place) {
	r.Cluster = cmp.Or(p.cluster, r.Cluster)
	r.Database = cmp.Or(p.database, r.Database)
	if len(p.brokers) == 0 {
		return
	}

	if r.indexOf(p.service) < 0 {
		r.Services = lastOf(append(r.Services, addresses{Service: p.service}), maxServices)
	}
	own := &r.Services[r.indexOf(p.service)]
	own.learnServer(p)
	for _, broker := range lastOf(p.brokers, maxAddresses) {
		own.Brokers = withAddress(own.Brokers, broker)
	}
}

// moveTo is learn for a database that is new at a place. All its services learn the server, or each would find the same
// copy again, and withhold the work that the others have added since.
func (r *record) moveTo(p place) {
	r.Cluster = p.cluster
	r.Database = p.database
	for i := range r.Services {
		r.Services[i].learnServer(p)
	}
	r.learn(p)
}

func (a *addresses) learnServer(p place) {
	a.Started = cmp.Or(p.started, a.Started)
	if p.server != "" {
		a.Servers = withAddress(a.Servers, p.server)
	}
}

func withAddress(known []string, address string) []string {
	if slices.Contains(known, address) {
		return known
	}

	return lastOf(append(known, address), maxAddresses)
}

func lastOf[T any](all []T, n int) []T { return all[max(0, len(all)-n):] }

func (r *record) encode() string {
	text, _ := json.Marshal(r) //nolint:errchkjson // it has only texts and numbers
	return string(text)
}

// recordRow continues a statement. The leases of relays have positive IDs.
const recordRow = " WHERE id = -1"

// selectRecord returns the record and its stored form, which is empty if there is none.
func selectRecord(q *sqldb.Tx, lock string) (r record, stored string) {
	found := q.One([]any{&stored}, "SELECT holder FROM sekali_outbox_relay"+recordRow+lock)
	if !found || q.Err != nil {
		return r, ""
	}

	r, q.Err = decodeRecord(stored)

	return r, stored
}

// decodeRecord returns the zero record for an empty text.
func decodeRecord(stored string) (r record, err error) {
	if stored == "" {
		return r, nil
	}
	if err := json.Unmarshal([]byte(stored), &r); err != nil {
		return r, fmt.Errorf("row -1 of sekali_outbox_relay is damaged; delete it unless the database is a copy: %w", err)
	}

	return r, nil
}

// replaceRecord follows a selectRecord that has locked the row. Of two first inserts, one fails, and DB.Write repeats it.
func replaceRecord(q *sqldb.Tx, stored string, r record) {
	if stored == "" {
		q.Exec("INSERT INTO sekali_outbox_relay (id, holder, target, until) VALUES (-1, ?, '', now())", r.encode())
	} else {
		q.Exec("UPDATE sekali_outbox_relay SET holder = ?"+recordRow, r.encode())
	}
}
