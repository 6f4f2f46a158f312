package archtest

import (
	"fmt"
	"go/parser"
	"go/token"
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
	in("internal/base", "jitter", "linger", "memory", "once", "private", "shell", "stall", "textfile", "times"),
	in("internal/base", "advice", "backoff"),
	{"internal/base/shown"},
	in("internal/storage/format", "callanswer", "errortext", "outage", "redriverow", "registryrow", "relaylease"),
	{"internal/storage/format/errorkind"},
	in("internal/core/message", "copyid", "encodetrace"),

	// The interfaces of stores and brokers, and storage.
	{"middleware/inbox/driver"},
	{"internal/storage/format/wire"},
	{"internal/core/message/inbound"},
	{"middleware/broker"},
	in("internal/storage", "sqldb", "crashes", "history", "format/audit", "format/traits"),
	in("internal/storage", "format/erasure", "jobs", "responses"),

	// One transaction with its claim.
	in("internal/core", "txn", "identity"),
	{"internal/core/join", "internal/core/inboxlink", "internal/core/keyalias"},
	in("middleware/inbox/internal", "contention", "sqlstore"),
	{"middleware/inbox", "middleware/inbox/internal/postgres"},
	stores,

	// Whole messages, and the rows that store them.
	{"internal/core/message/letter", "internal/core/retention", "middleware/inbox/inboxtest"},
	{"internal/storage/format/outboxrow", "internal/core/watermillcheck", "middleware/broker/brokertest"},
	in("internal/storage", "offsets", "releases"),
	{"internal/storage/queued"},
	{"internal/storage/environment"},
	in("internal/storage", "format/numbering", "recovery"),

	// One delivery, from its arrival to its ack.
	in("internal/core", "outboxlink", "settle"),
	{"internal/core/stack"},
	{"internal/transport/scheme"},
	in("internal/transport", "hostlist", "login", "port"),
	in("internal/transport", "amqpdial", "drain", "hosted", "inprocess", "pump", "selector", "stomp"),
	in("internal/transport", "amqpraw", "intake", "jmsmeta", "outlet", "portable", "redial"),
	in("internal/transport", "mill", "tablequeue"),
	{"internal/transport/unread", "middleware/broker/sqlqueue"},

	// Features, transports and the router.
	{"dlq", "middleware/calls", "middleware/endpoint", "middleware/outbox"},
	{"internal/core/orderview"},
	{"middleware/order", "router/internal/dropin"},
	in("router", "activemq", "artemis", "kafka", "pubsub", "rabbit"),
	{"internal/core/servicelink", "router", "router/sekaliamqp"},
	{"router/internal/engine"},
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
	{"middleware", "middleware/sekalitest"},
	{"router/service/servicetest"},
}

var stores = in("middleware/inbox", "mysqlinbox", "pginbox", "pgxinbox", "redisinbox", "sqliteinbox")

// rigs serve the project's own tests. They may import every package, and no package in order may import them.
var rigs = append(in("internal/testing", "apicheck", "archtest", "histories", "inttest/...", "sdktest/...", "sim", "testkit/..."),
	"middleware/inbox/internal/sqltest", "internal/core/identity/blackbox", "internal/core/join/blackbox",
	"internal/storage/crashes/blackbox", "router/service/internal/blackbox",
	"internal/storage/history/blackbox", "internal/storage/sqldb/blackbox", "internal/transport/port/blackbox")

// operatorsCode is the web console, with the rules that it shares with the CLI.
var operatorsCode = []string{"dlq/console", "internal/operate/...", "internal/restore/..."}

// fences forbid imports that the order allows.
var fences = []struct {
	from, to []string
	why      string
}{
	{slices.Concat(order...), stores, "only the user's program chooses a store"},
	{
		slices.Concat([]string{"dlq/...", "internal/..."}, below("middleware")), []string{"router/..."},
		"it knows a transport only as a broker.Broker",
	},
	{
		[]string{"middleware"}, slices.DeleteFunc(below("router"), func(name string) bool { return name == "router/service" }),
		"Attach only opens a service: put the rest into package service",
	},
	{[]string{"middleware", "router/service/..."}, operatorsCode, "only a program that mounts the web console should link it"},
	{
		[]string{"middleware", "router/service"}, []string{"internal/testing/..."},
		"a service does not know that it is tested: let the test kit supply an assembly.Transport",
	},
}

func in(parent string, names ...string) (folders []string) {
	for _, name := range names {
		folders = append(folders, path.Join(parent, name))
	}
	return folders
}

// below returns the packages of the order that are in a folder's subfolders.
func below(parent string) []string {
	return slices.DeleteFunc(slices.Concat(order...), func(name string) bool { return !strings.HasPrefix(name, parent+"/") })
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
		"middleware":                   "router/internal/engine",
		"middleware/sekalitest":        "router/service",
		"router/service/protobuf":      "middleware",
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
			if matches(operatorsCode, folder(dep)) {
				t.Errorf("%s depends on %s", name, folder(dep))
			}
		}
	}
}

// A template can call any method by its name, so the linker keeps all exported methods of a program that has one.
func TestTheREADMEProgramLinksNoConsoleAndNoTemplates(t *testing.T) {
	const clause = "package main\n"
	_, program, _ := strings.Cut(read(t, "README.md"), "```go\n"+clause)
	file, err := parser.ParseFile(token.NewFileSet(), "README.md", clause+program, parser.ImportsOnly)
	if err != nil {
		t.Fatal(err)
	}

	all := list(t)
	var deps []string
	for _, spec := range file.Imports {
		imported := strings.Trim(spec.Path.Value, `"`)
		deps = append(deps, imported)
		deps = append(deps, all[imported].Deps...)
	}
	if !slices.Contains(deps, path.Join(module, "internal/core/settle")) {
		t.Fatalf("these are not the dependencies of a service: %q", deps)
	}

	for _, dep := range deps {
		if matches(operatorsCode, folder(dep)) || dep == "text/template" {
			t.Errorf("the README's program links %s", folder(dep))
		}
	}
}
