package archtest

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/sekali-mq/sekali"

// imports says what each package may import besides the standard library: packages of this module by their folder, others by
// their path. "/..." at the end stands for the package and all below it.
var imports = map[string][]string{
	"middleware/inbox/driver":    {},
	"middleware/inbox":           {"middleware/inbox/internal/contention", "internal/storage/history", "internal/core/message/inbound", "internal/storage/sqldb", "internal/base/stall", "internal/core/txn", "internal/core/identity", "middleware/inbox/driver", "internal/base/shell"},
	"middleware/inbox/inboxtest": {"middleware/inbox/..."},
	// What stores share.
	"middleware/inbox/internal/postgres": {"internal/core/txn", "internal/storage/sqldb", "middleware/inbox/driver", "middleware/inbox/internal/sqlstore"},
	"middleware/inbox/internal/sqlstore": {"internal/storage/history", "internal/core/identity", "internal/storage/sqldb", "middleware/inbox/driver", "internal/core/txn"},
	"middleware/inbox/internal/sqltest":  {"internal/core/txn", "middleware/inbox", "middleware/inbox/driver", "middleware/inbox/internal/sqlstore"},
	// A store links a driver only if it must read the driver's errors.
	"middleware/inbox/pginbox":     {"internal/core/txn", "internal/storage/sqldb", "middleware/inbox/..."},
	"middleware/inbox/pgxinbox":    {"internal/storage/sqldb", "middleware/inbox/...", "internal/core/txn", "github.com/jackc/pgx/v5/..."},
	"middleware/inbox/mysqlinbox":  {"internal/core/txn", "internal/storage/sqldb", "middleware/inbox/...", "github.com/go-sql-driver/mysql"},
	"middleware/inbox/sqliteinbox": {"internal/core/txn", "internal/storage/sqldb", "middleware/inbox/...", "modernc.org/sqlite/..."},
	"middleware/inbox/redisinbox":  {"internal/core/txn", "internal/core/identity", "middleware/inbox/...", "github.com/redis/go-redis/v9"},

	"middleware": {
		"internal/compat/watermillcheck", "middleware/broker", "internal/core/message/inbound", "internal/core/message/copyid", "internal/storage/recovery",
		"internal/core/txn", "internal/core/identity", "internal/base/shell",
		"middleware/inbox", "middleware/inbox/driver", "internal/core/message/letter", "internal/storage/format/wire", "internal/core/settle",
		"github.com/ThreeDotsLabs/watermill/message",
	},
	"router/rabbit": {
		"internal/storage/history", "middleware/broker", "internal/core/message/copyid", "internal/core/message/inbound", "router/internal/direct",
		"internal/transport/hostlist", "internal/transport/amqpdial", "internal/base/stall", "internal/core/identity",
		"middleware/inbox", "middleware/inbox/driver", "internal/base/shell", "internal/core/message/letter", "internal/storage/format/wire", "internal/core/settle", "internal/base/backoff",
		"github.com/ThreeDotsLabs/watermill", "github.com/ThreeDotsLabs/watermill/message", "github.com/rabbitmq/amqp091-go",
	},
	"router/activemq": {
		"internal/storage/history", "middleware/broker", "internal/base/backoff", "internal/transport/hostlist", "internal/transport/pump", "internal/transport/stomp", "internal/storage/format/wire",
		"github.com/ThreeDotsLabs/watermill/message",
	},
	"internal/storage/history":          {"internal/secret", "internal/storage/format/errorkind", "middleware/inbox/driver"},
	"internal/storage/format/errorkind": {},
	"internal/transport/hostlist":       {},
	"internal/gauges":                   {},
	"internal/transport/stomp":          {},
	"internal/storage/format/outboxrow": {"internal/core/message/letter", "internal/storage/format/wire", "github.com/ThreeDotsLabs/watermill/message"},
	"internal/storage/recovery": {
		"internal/core/message/copyid", "internal/core/identity",
		"internal/core/message/letter", "internal/storage/format/outboxrow", "internal/storage/sqldb", "internal/storage/format/wire", "middleware/inbox", "middleware/inbox/driver",
		"github.com/ThreeDotsLabs/watermill/message",
	},
	"internal/transport/pump": {"internal/base/backoff", "middleware/broker", "github.com/ThreeDotsLabs/watermill/message"},
	"router/internal/direct":  {"github.com/ThreeDotsLabs/watermill/message"},
	"router/internal/startup": {"internal/base/backoff", "middleware/broker", "middleware/inbox", "middleware/inbox/driver"},
	"router": {
		"router/internal/startup", "internal/core/txn", "router/internal/direct", "internal/core/identity",
		"internal/storage/history", "middleware/broker", "internal/transport/port", "internal/storage/recovery",
		"middleware", "middleware/calls", "middleware/inbox", "middleware/inbox/driver", "router/rabbit", "internal/core/message/letter", "internal/storage/format/wire", "internal/core/settle",
		"github.com/ThreeDotsLabs/watermill/...",
	},
	"router/service": {
		"internal/base/jitter", "internal/storage/history", "internal/operate/ops", "internal/transport/inprocess", "internal/testing/harness", "internal/storage/recovery",
		"internal/transport/port", "internal/gauges",
		"middleware/broker", "internal/core/message/inbound",
		"internal/core/txn", "middleware/order", "middleware/endpoint", "internal/storage/sqldb",
		"internal/transport/drain", "internal/base/shell", "router/internal/direct", "router/internal/startup",
		"dlq/...", "router/...", "middleware", "middleware/calls", "middleware/inbox", "middleware/inbox/driver", "middleware/outbox",
		"internal/base/backoff", "internal/core/identity", "internal/core/message/letter", "internal/storage/format/wire",
		"github.com/ThreeDotsLabs/watermill/...", "golang.org/x/sync/errgroup", "golang.org/x/text/encoding/...",
		"github.com/google/uuid",
	},
	"router/pubsub": {
		"middleware/broker", "internal/base/backoff", "internal/transport/pump", "internal/storage/format/wire", "internal/core/message/copyid", "internal/compat/watermillcheck",
		"github.com/ThreeDotsLabs/watermill/message", "github.com/ThreeDotsLabs/watermill/pubsub/gochannel",
	},
	"router/service/protobuf": {"internal/core/identity", "google.golang.org/protobuf/..."},
	// middleware and router know the outbox only as an interface, because it links two PostgreSQL drivers.
	"middleware/outbox": {
		"internal/storage/history", "internal/storage/format/numbering",
		"internal/storage/recovery", "internal/storage/format/outboxrow",
		"internal/transport/port", "internal/core/message/copyid",
		"middleware/broker", "internal/core/message/inbound",
		"internal/storage/sqldb", "internal/base/stall", "internal/core/identity",
		"internal/core/txn", "github.com/ThreeDotsLabs/watermill/components/delay",
		"middleware", "middleware/inbox", "middleware/inbox/driver", "internal/core/message/letter", "internal/storage/format/wire", "internal/base/backoff",
		"github.com/ThreeDotsLabs/watermill/message", "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql", "github.com/google/uuid",
		"github.com/jackc/pgx/v5",
	},
	"internal/storage/format/numbering": {
		"internal/core/message/letter", "internal/storage/format/outboxrow", "internal/storage/sqldb", "internal/storage/format/wire", "middleware/inbox",
		"github.com/ThreeDotsLabs/watermill/message",
	},
	"middleware/order": {
		"internal/storage/format/numbering", "internal/base/shell",
		"internal/core/txn", "middleware", "middleware/inbox", "middleware/inbox/driver", "internal/base/backoff", "internal/storage/sqldb",
		"internal/core/identity", "internal/core/message/letter", "internal/storage/format/wire", "internal/core/settle", "dlq",
	},
	"middleware/endpoint": {
		"internal/base/backoff", "internal/core/identity", "internal/storage/sqldb", "internal/core/txn", "internal/storage/format/wire", "middleware/inbox", "middleware/inbox/driver",
	},
	"middleware/calls": {
		"internal/core/txn", "internal/core/identity", "internal/core/message/inbound", "internal/core/message/letter", "internal/storage/recovery", "internal/storage/format/wire",
		"golang.org/x/time/rate",
		"internal/storage/sqldb", "middleware/inbox", "middleware/inbox/driver", "internal/base/backoff",
		"github.com/ThreeDotsLabs/watermill/message", "github.com/google/uuid",
	},
	// The test kit works with every SQL driver, and links none of them.
	"middleware/sekalitest": {"internal/testing/faults", "middleware/calls", "middleware/inbox"},
	"router/service/servicetest": {
		"internal/testing/faults", "internal/testing/harness", "middleware", "middleware/inbox", "middleware/sekalitest", "router/service",
	},
	"internal/testing/harness": {"middleware/broker", "middleware/calls", "github.com/ThreeDotsLabs/watermill/message"},
	"internal/testing/faults": {
		"internal/core/txn", "internal/core/identity", "internal/core/message/inbound", "internal/core/message/letter", "internal/testing/harness", "internal/storage/sqldb",
		"internal/storage/format/wire", "middleware", "middleware/broker",
		"middleware/calls", "middleware/inbox", "middleware/inbox/driver", "github.com/ThreeDotsLabs/watermill/message",
		"github.com/rabbitmq/amqp091-go",
	},
	// Dead letters know no transport.
	"dlq": {
		"internal/storage/format/errorkind", "internal/transport/port", "internal/core/message/copyid",
		"middleware/broker",
		"internal/transport/drain",
		"internal/storage/sqldb", "internal/core/identity",
		"middleware", "middleware/inbox", "middleware/inbox/driver", "internal/core/message/letter", "internal/storage/format/wire", "internal/core/settle", "internal/base/backoff",
		"github.com/ThreeDotsLabs/watermill/message",
	},

	"internal/operate/ops":     {"internal/storage/format/outboxrow", "internal/storage/format/errorkind", "internal/gauges", "internal/storage/history", "internal/core/message/copyid", "internal/storage/sqldb", "middleware/inbox/driver", "internal/storage/format/numbering", "internal/base/backoff", "github.com/ThreeDotsLabs/watermill/message", "internal/storage/recovery", "internal/core/identity", "middleware/broker", "internal/transport/port", "dlq", "middleware/calls", "middleware/endpoint", "middleware/order", "middleware/inbox", "internal/core/message/letter", "internal/storage/format/wire", "internal/base/shell"},
	"internal/transport/drain": {"internal/base/backoff", "github.com/ThreeDotsLabs/watermill/message"},

	"internal/core/message/inbound": {},
	"middleware/broker":             {"internal/core/message/inbound", "internal/core/message/copyid", "github.com/ThreeDotsLabs/watermill/message"},
	"internal/core/message/copyid":  {"github.com/ThreeDotsLabs/watermill", "github.com/ThreeDotsLabs/watermill/message"},
	"internal/transport/port":       {"middleware", "middleware/broker", "middleware/inbox", "internal/core/message/letter", "internal/storage/format/wire", "internal/core/settle", "github.com/ThreeDotsLabs/watermill/message"},
	"internal/transport/inprocess":  {"router/rabbit", "middleware/broker", "internal/core/message/letter", "internal/storage/format/wire", "github.com/ThreeDotsLabs/watermill/message"},
	"middleware/broker/brokertest":  {"middleware/broker", "internal/core/message/copyid", "internal/core/message/letter", "internal/storage/format/wire", "github.com/ThreeDotsLabs/watermill/message"},

	"internal/testing/testkit/courier": {"middleware/calls", "middleware/inbox", "github.com/ThreeDotsLabs/watermill/message", "github.com/google/uuid"},
	// The page gets its transport from the service.
	"dlq/erase": {"internal/operate/ops", "dlq", "middleware/calls", "middleware/endpoint", "middleware/order", "middleware/outbox"},
	"dlq/replay": {
		"internal/operate/ops", "internal/transport/port", "internal/storage/recovery", "dlq", "middleware/broker", "middleware/calls", "middleware/inbox",
		"middleware/inbox/driver", "middleware/order", "middleware/outbox",
	},
	"dlq/console": {"internal/gauges", "internal/storage/history", "internal/transport/port", "internal/operate/ops", "internal/transport/drain", "dlq", "middleware", "middleware/calls", "middleware/order", "middleware/inbox", "internal/core/message/letter", "internal/storage/format/wire", "github.com/ThreeDotsLabs/watermill/message"},

	"internal/core/txn":                     {"internal/storage/sqldb", "middleware/inbox/driver"},
	"middleware/inbox/internal/contention":  {"internal/core/txn"},
	"internal/base/jitter":                  {},
	"internal/storage/sqldb":                {"internal/base/jitter", "middleware/inbox/driver"},
	"internal/base/backoff":                 {"internal/base/jitter", "github.com/cenkalti/backoff/v5"},
	"internal/core/message/letter":          {"internal/storage/format/wire", "middleware/broker", "internal/core/message/inbound", "internal/core/message/copyid", "middleware/inbox", "middleware/inbox/driver", "github.com/ThreeDotsLabs/watermill/message"},
	"internal/core/identity":                {"middleware/inbox/driver"},
	"internal/compat/watermillcheck":        {"internal/core/message/inbound", "internal/core/message/letter", "internal/storage/format/wire", "internal/core/txn", "middleware/inbox", "middleware/inbox/driver", "github.com/ThreeDotsLabs/watermill/message"},
	"internal/storage/format/wire":          {"middleware/inbox", "middleware/inbox/driver"},
	"internal/core/settle":                  {"internal/storage/history", "internal/storage/recovery", "internal/core/message/inbound", "middleware/broker", "internal/core/identity", "internal/core/txn", "internal/storage/sqldb", "middleware/inbox", "middleware/inbox/driver", "internal/core/message/letter", "internal/storage/format/wire", "internal/base/backoff"},
	"internal/base/shell":                   {},
	"internal/secret":                       {},
	"internal/base/stall":                   {},
	"internal/transport/amqpdial":           {"internal/base/textfile", "github.com/rabbitmq/amqp091-go"},
	"internal/base/textfile":                {"internal/core/identity"},
	"internal/testing/sim":                  {},
	"internal/testing/archtest":             {},
	"internal/testing/testkit/memorybroker": {"internal/transport/pump", "middleware/broker", "github.com/ThreeDotsLabs/watermill/..."},
	"internal/testing/testkit/pinned":       {},
	"internal/testing/testkit/faultdb":      {},
	"internal/testing/testkit/dashboard":    {},
	"internal/testing/testkit/alerts":       {"internal/testing/testkit"},
	"internal/testing/testkit/jms":          {"internal/testing/testkit"},
	"internal/testing/testkit":              {"github.com/go-sql-driver/mysql", "github.com/jackc/pgx/v5", "github.com/rabbitmq/amqp091-go"},
	"internal/testing/testkit/testinbox": {
		"internal/testing/testkit", "middleware/inbox", "middleware/inbox/mysqlinbox", "middleware/inbox/pginbox", "middleware/inbox/pgxinbox",
		"middleware/inbox/sqliteinbox", "github.com/jackc/pgx/v5/pgxpool", "github.com/jackc/pgx/v5/stdlib", "github.com/lib/pq",
	},
}

// everywhere is the package that all may import: whatever logs or stores an error masks it.
const everywhere = "internal/secret"

// free are the folders whose packages may import everything: no package imports them.
var free = []string{"cmd/", "examples/", "tools/"}

// What Watermill's message package brings along.
var watermill = []string{
	"github.com/ThreeDotsLabs/watermill", "github.com/google/uuid", "github.com/lithammer/shortuuid/v3", "github.com/oklog/ulid",
	"github.com/pkg/errors",
}

// linked lists the modules that a program links when it imports a public package.
var linked = map[string][]string{
	"middleware/inbox/driver":    {},
	"middleware/inbox":           {},
	"middleware/inbox/inboxtest": {},
	"middleware/inbox/pginbox":   {},
	"middleware/inbox/sqliteinbox": {
		"github.com/dustin/go-humanize", "github.com/google/uuid", "github.com/remyoudompheng/bigfft", "golang.org/x/sys",
		"modernc.org/libc", "modernc.org/mathutil", "modernc.org/memory", "modernc.org/sqlite",
	},
	"middleware/inbox/pgxinbox": {
		"github.com/jackc/pgpassfile", "github.com/jackc/pgservicefile", "github.com/jackc/pgx/v5", "github.com/jackc/puddle/v2",
		"golang.org/x/sync", "golang.org/x/text",
	},
	"middleware/inbox/mysqlinbox": {"filippo.io/edwards25519", "github.com/go-sql-driver/mysql"},
	"middleware/inbox/redisinbox": {"github.com/cespare/xxhash/v2", "github.com/redis/go-redis/v9", "go.uber.org/atomic", "golang.org/x/sys"},
	"middleware":                  and(watermill, "github.com/cenkalti/backoff/v5"),
	"router/pubsub":               and(watermill, "github.com/cenkalti/backoff/v5"),
	"router/activemq":             and(watermill, "github.com/cenkalti/backoff/v5"),
	"router/rabbit":               and(watermill, "github.com/cenkalti/backoff/v5", "github.com/rabbitmq/amqp091-go"),
	"router/service": and(watermill, "github.com/cenkalti/backoff/v5", "github.com/ThreeDotsLabs/watermill-sql/v4",
		"github.com/jackc/pgpassfile", "github.com/jackc/pgservicefile", "github.com/jackc/pgx/v5", "github.com/lib/pq",
		"github.com/sony/gobreaker", "golang.org/x/text", "golang.org/x/sync", "golang.org/x/time", "github.com/rabbitmq/amqp091-go"),
	"router/service/protobuf": {"google.golang.org/protobuf"},
	"router/service/servicetest": and(watermill, "github.com/cenkalti/backoff/v5", "github.com/ThreeDotsLabs/watermill-sql/v4",
		"github.com/jackc/pgpassfile", "github.com/jackc/pgservicefile", "github.com/jackc/pgx/v5", "github.com/lib/pq",
		"github.com/sony/gobreaker", "golang.org/x/text", "golang.org/x/sync", "golang.org/x/time", "github.com/rabbitmq/amqp091-go"),
	"dlq/erase": and(watermill, "github.com/cenkalti/backoff/v5", "github.com/ThreeDotsLabs/watermill-sql/v4",
		"github.com/jackc/pgpassfile", "github.com/jackc/pgservicefile", "github.com/jackc/pgx/v5", "github.com/lib/pq",
		"github.com/sony/gobreaker", "golang.org/x/text", "golang.org/x/time"),
	"dlq/replay": and(watermill, "github.com/cenkalti/backoff/v5", "github.com/ThreeDotsLabs/watermill-sql/v4",
		"github.com/jackc/pgpassfile", "github.com/jackc/pgservicefile", "github.com/jackc/pgx/v5", "github.com/lib/pq",
		"github.com/sony/gobreaker", "golang.org/x/text", "golang.org/x/time"),
	"middleware/outbox": and(watermill, "github.com/cenkalti/backoff/v5", "github.com/ThreeDotsLabs/watermill-sql/v4",
		"github.com/jackc/pgpassfile", "github.com/jackc/pgservicefile", "github.com/jackc/pgx/v5", "github.com/lib/pq",
		"github.com/sony/gobreaker", "golang.org/x/text"),
	"middleware/broker":            watermill,
	"middleware/endpoint":          {"github.com/cenkalti/backoff/v5"},
	"middleware/broker/brokertest": watermill,
	"middleware/calls":             and(watermill, "golang.org/x/time", "github.com/cenkalti/backoff/v5"),
	"middleware/order":             and(watermill, "github.com/cenkalti/backoff/v5"),
	"middleware/sekalitest":        and(watermill, "golang.org/x/time", "github.com/cenkalti/backoff/v5", "github.com/rabbitmq/amqp091-go"),

	"dlq":         and(watermill, "github.com/cenkalti/backoff/v5"),
	"dlq/console": and(watermill, "golang.org/x/time", "github.com/cenkalti/backoff/v5"),
	"router":      and(watermill, "golang.org/x/time", "github.com/cenkalti/backoff/v5", "github.com/rabbitmq/amqp091-go"),
}

// light are the packages whose users link no SQL driver and no AMQP client.
var light = []string{"middleware", "middleware/inbox", "middleware/inbox/driver", "middleware/inbox/inboxtest", "middleware/inbox/pginbox", "middleware/calls", "dlq", "dlq/console"}

var drivers = []string{
	"github.com/jackc/pgx/v5", "github.com/lib/pq", "github.com/go-sql-driver/mysql", "modernc.org/sqlite",
	"github.com/mattn/go-sqlite3", "github.com/rabbitmq/amqp091-go", "github.com/ThreeDotsLabs/watermill-amqp/v3",
	"github.com/ThreeDotsLabs/watermill-sql/v4", "github.com/redis/go-redis/v9",
}

func and(list []string, more ...string) []string { return append(slices.Clone(list), more...) }

// listed is what go list says of a package.
type listed struct {
	ImportPath string
	Imports    []string
	Deps       []string
	DepOnly    bool
	Standard   bool
	Module     *struct{ Path string }
}

// list returns this module's packages and all that they depend on, by path, as a user gets them: without the workspace.
func list(t *testing.T) map[string]listed {
	t.Helper()
	command := exec.CommandContext(t.Context(), "go", "list", "-deps", "-json=ImportPath,Imports,Deps,DepOnly,Standard,Module", "./...")
	command.Dir = "../../.."
	// What is linked differs from system to system, by a module or two.
	command.Env = append(os.Environ(), "GOWORK=off", "GOOS=linux", "GOARCH=amd64")
	var errs strings.Builder
	command.Stderr = &errs
	out, err := command.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, errs.String())
	}
	all := map[string]listed{}
	for decoder := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listed
		if err := decoder.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all[p.ImportPath] = p
	}
}

// folder turns the path of a package of this module into its folder, and leaves others as they are.
func folder(importPath string) string { return strings.TrimPrefix(importPath, module+"/") }

// ours returns the folders of this module's packages, in order.
func ours(all map[string]listed) []string {
	var folders []string
	for importPath, p := range all {
		if !p.DepOnly {
			folders = append(folders, folder(importPath))
		}
	}
	slices.Sort(folders)
	return folders
}

func permitted(rules []string, name string) bool {
	return slices.ContainsFunc(rules, func(rule string) bool {
		tree, all := strings.CutSuffix(rule, "/...")
		return name == tree || all && strings.HasPrefix(name, tree+"/")
	})
}

func isFree(name string) bool {
	return slices.ContainsFunc(free, func(prefix string) bool { return strings.HasPrefix(name+"/", prefix) })
}

func isPublic(name string) bool {
	return !isFree(name) && !slices.Contains(strings.Split(name, "/"), "internal")
}

func TestImportsKeepTheRules(t *testing.T) {
	all := list(t)
	for _, name := range ours(all) {
		if isFree(name) {
			continue
		}
		rules, ok := imports[name]
		if !ok {
			t.Errorf("%s has no rule: say in imports what it may import", name)
			continue
		}
		for _, imported := range all[path.Join(module, name)].Imports {
			if !all[imported].Standard && folder(imported) != everywhere && !permitted(rules, folder(imported)) {
				t.Errorf("%s imports %s: it may import only the standard library and %v", name, folder(imported), rules)
			}
		}
	}
}

func TestPublicPackagesLinkTheListedModules(t *testing.T) {
	all := list(t)
	for _, name := range ours(all) {
		if !isPublic(name) {
			continue
		}
		want, ok := linked[name]
		if !ok {
			t.Errorf("%s is not in the list of linked modules: add what its users link: %q", name, modules(all, name))
			continue
		}
		got := modules(all, name)
		for _, m := range got {
			if !slices.Contains(want, m) {
				t.Errorf("%s links %s, which the list does not name: every user of the package pays for it", name, m)
			}
			if slices.Contains(light, name) && slices.Contains(drivers, m) {
				t.Errorf("%s links %s: its users must link no driver and no client", name, m)
			}
		}
		for _, m := range want {
			if !slices.Contains(got, m) {
				t.Errorf("%s no longer links %s: take it off the list", name, m)
			}
		}
	}
}

// modules returns the paths of the other modules that the package depends on.
func modules(all map[string]listed, name string) []string {
	var paths []string
	for _, dep := range all[path.Join(module, name)].Deps {
		if m := all[dep].Module; m != nil && m.Path != module && !slices.Contains(paths, m.Path) {
			paths = append(paths, m.Path)
		}
	}
	slices.Sort(paths)
	return paths
}
