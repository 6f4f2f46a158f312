package archtest

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
)

// order lists the packages from the bottom up. A package imports only packages of earlier rows.
var order = slices.Concat(messagePath, operatorsRules, entryPoints)

var messagePath = [][]string{
	// Utilities, and the encodings that need nothing else.
	{"internal/secret", "internal/gauges"},
	in("internal/base", "jitter", "linger", "once", "private", "shell", "stall", "textfile", "times"),
	in("internal/base", "advice", "backoff"),
	{"internal/base/shown"},
	in("internal/storage/format", "callanswer", "errortext", "outage", "redriverow", "registryrow", "relaylease"),
	{"internal/storage/format/errorkind"},
	in("internal/core/message", "copyid", "encodetrace", "inbound"),

	// The interfaces of stores and brokers, and storage.
	{"middleware/inbox/driver", "middleware/broker"},
	in("internal/storage", "sqldb", "crashes", "history", "format/audit", "format/traits", "format/wire"),
	in("internal/storage", "format/erasure", "jobs"),

	// One transaction with its claim.
	in("internal/core", "txn", "identity"),
	{"internal/core/join", "internal/core/inboxlink", "internal/core/keyalias"},
	in("middleware/inbox/internal", "contention", "sqlstore"),
	{"middleware/inbox", "middleware/inbox/internal/postgres"},
	stores,

	// Whole messages, and the rows that store them.
	{"internal/core/message/letter", "middleware/inbox/inboxtest"},
	{"internal/storage/format/outboxrow", "internal/core/watermillcheck", "middleware/broker/brokertest"},
	in("internal/storage", "offsets", "releases"),
	{"internal/storage/queued"},
	{"internal/storage/environment"},
	in("internal/storage", "format/numbering", "recovery"),

	// One delivery, from its arrival to its ack.
	in("internal/core", "outboxlink", "settle"),
	{"middleware", "internal/transport/scheme"},
	in("internal/transport", "hostlist", "login", "port"),
	in("internal/transport", "amqpdial", "drain", "hosted", "inprocess", "pump", "selector", "stomp"),
	in("internal/transport", "amqpraw", "intake", "jmsmeta", "outlet", "portable", "redial"),
	in("internal/transport", "mill", "tablequeue"),
	{"internal/transport/unread", "middleware/broker/sqlqueue"},

	// Features, transports and the router.
	{"dlq", "middleware/calls", "middleware/endpoint", "middleware/outbox"},
	{"internal/core/orderview"},
	{"middleware/order", "router/internal/direct", "router/internal/dropin", "router/internal/startup"},
	in("router", "activemq", "artemis", "kafka", "pubsub", "rabbit"),
	{"router", "router/sekaliamqp"},
}

var operatorsRules = [][]string{
	in("internal/operate", ".", "input", "problem", "system"),
	in("internal/operate", "action", "collect", "ledgers", "queues", "waiting"),
	in("internal/operate", "claims", "groups", "names", "positions"),
	{"internal/operate/letters", "internal/restore/reconcile"},
	{"internal/operate/gaps", "internal/restore/replay"},
	{"internal/restore/procedure"},
	in("internal/operate", "health", "trace"),
	{"internal/operate/visit"},
}

var entryPoints = [][]string{
	in("dlq", "console", "erase", "replay"),
	{"router/internal/assembly", "internal/testing/faults"},
	{"router/service", "router/service/protobuf"},
	{"middleware/sekalitest"},
	{"router/service/servicetest"},
}

var stores = in("middleware/inbox", "mysqlinbox", "pginbox", "pgxinbox", "redisinbox", "sqliteinbox")

// rigs serve the project's own tests. They may import every package, and no package in order may import them.
var rigs = append(in("internal/testing", "apicheck", "archtest", "histories", "inttest/...", "sdktest/...", "sim", "testkit/..."),
	"middleware/inbox/internal/sqltest", "internal/core/join/blackbox", "internal/storage/crashes/blackbox",
	"internal/storage/history/blackbox", "internal/storage/sqldb/blackbox", "internal/transport/port/blackbox")

// fences forbid imports that the order allows.
var fences = []struct {
	from, to []string
	why      string
}{
	{slices.Concat(order...), stores, "only the user's program chooses a store"},
	{
		[]string{"dlq/...", "internal/...", "middleware/..."}, []string{"router/..."},
		"it knows a transport only as a broker.Broker",
	},
	{
		[]string{"router/service"}, []string{"internal/restore/..."},
		"a service obeys a recovery, and only its web console takes part in one",
	},
	{
		[]string{"router/service"}, []string{"internal/testing/..."},
		"a service does not know that it is tested: let the test kit supply an assembly.Transport",
	},
}

func in(parent string, names ...string) (folders []string) {
	for _, name := range names {
		folders = append(folders, path.Join(parent, name))
	}
	return folders
}

// rank returns the row of a package in order, or -1.
func rank(name string) int {
	return slices.IndexFunc(order, func(row []string) bool { return slices.Contains(row, name) })
}

func checkImport(from, to string) error {
	if rank(to) < 0 || rank(to) >= rank(from) {
		return fmt.Errorf("%s imports %s, which is in no earlier row of the order: move the shared code down", from, to)
	}
	for _, fence := range fences {
		if matches(fence.from, from) && matches(fence.to, to) {
			return fmt.Errorf("%s imports %s: %s", from, to, fence.why)
		}
	}
	return nil
}

func TestImportsFollowTheOrder(t *testing.T) {
	all := list(t)
	for _, name := range ours(all) {
		if rank(name) < 0 && !isFree(name) && !matches(rigs, name) {
			t.Errorf("%s has no place: add it to the order", name)
		}
	}

	for _, name := range slices.Concat(order...) {
		p, exists := all[path.Join(module, name)]
		if !exists {
			t.Errorf("%s does not exist: take it out of the order", name)
		}
		for _, imported := range p.Imports {
			if err := checkImport(name, folder(imported)); err != nil && strings.HasPrefix(imported, module) {
				t.Error(err)
			}
		}
	}
}

func TestAnImportAgainstTheOrderIsRefused(t *testing.T) {
	for from, to := range map[string]string{
		"internal/storage/format/wire": "middleware/inbox",
		"internal/core/settle":         "internal/restore/replay",
		"router":                       "internal/operate/system",
		"router/activemq":              "router/rabbit",
		"dlq/console":                  "router/pubsub",
		"middleware/outbox":            "middleware/inbox/pginbox",
		"router/service":               "internal/testing/faults",
		"router/service/servicetest":   "internal/testing/testkit",
	} {
		if checkImport(from, to) == nil {
			t.Errorf("%s may import %s", from, to)
		}
	}
}

// The order implies this, but a package can be put into the wrong row.
func TestTheMessagePathLinksNothingOfRestoreOrOperate(t *testing.T) {
	all := list(t)
	for _, name := range slices.Concat(messagePath...) {
		for _, dep := range all[path.Join(module, name)].Deps {
			if matches([]string{"internal/operate/...", "internal/restore/..."}, folder(dep)) {
				t.Errorf("%s depends on %s", name, folder(dep))
			}
		}
	}
}
