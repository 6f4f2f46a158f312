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

// free are the folders whose packages may import everything: no package imports them.
var free = []string{"cmd/", "examples/", "tools/"}

// What Watermill's message package brings along.
var watermill = []string{
	"github.com/ThreeDotsLabs/watermill", "github.com/google/uuid", "github.com/lithammer/shortuuid/v3", "github.com/oklog/ulid",
	"github.com/pkg/errors",
}

// What the readers of an operator's input bring along, and the web console with them.
var (
	operatorInput = and(watermill, "github.com/hbollon/go-edlib", "github.com/xhit/go-str2duration/v2")
	console       = and(operatorInput, "github.com/dustin/go-humanize")
)

// What package service brings along. Package middleware stands on it.
var service = and(watermill, "github.com/cenkalti/backoff/v7", "github.com/ThreeDotsLabs/watermill-sql/v4",
	"github.com/jackc/pgpassfile", "github.com/jackc/pgservicefile", "github.com/jackc/pgx/v5", "github.com/lib/pq",
	"github.com/sony/gobreaker", "github.com/cenkalti/backoff/v5", "golang.org/x/text", "golang.org/x/time", "github.com/rabbitmq/amqp091-go")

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
	"middleware":                  service,
	"router/pubsub":               and(watermill, "github.com/cenkalti/backoff/v7"),
	"router/activemq":             and(watermill, "github.com/cenkalti/backoff/v7"),
	"router/kafka": and(watermill, "github.com/cenkalti/backoff/v7", "github.com/twmb/franz-go",
		"github.com/twmb/franz-go/pkg/kmsg", "github.com/klauspost/compress", "github.com/pierrec/lz4/v4"),
	"router/artemis": and(watermill, "github.com/cenkalti/backoff/v7", "github.com/Azure/go-amqp"),
	"router/rabbit":  and(watermill, "github.com/cenkalti/backoff/v7", "github.com/rabbitmq/amqp091-go"),
	"router/sekaliamqp": and(watermill, "github.com/cenkalti/backoff/v7", "github.com/rabbitmq/amqp091-go",
		"github.com/ThreeDotsLabs/watermill-amqp/v3", "github.com/cenkalti/backoff/v3", "github.com/hashicorp/errwrap",
		"github.com/hashicorp/go-multierror"),
	"router/service":             service,
	"router/service/protobuf":    {"google.golang.org/protobuf"},
	"router/service/servicetest": service,
	"dlq/erase": and(operatorInput, "github.com/cenkalti/backoff/v7", "github.com/ThreeDotsLabs/watermill-sql/v4",
		"github.com/jackc/pgpassfile", "github.com/jackc/pgservicefile", "github.com/jackc/pgx/v5", "github.com/lib/pq",
		"github.com/sony/gobreaker", "github.com/cenkalti/backoff/v5", "golang.org/x/text", "golang.org/x/time"),
	"dlq/replay": and(operatorInput, "github.com/cenkalti/backoff/v7", "github.com/ThreeDotsLabs/watermill-sql/v4",
		"github.com/jackc/pgpassfile", "github.com/jackc/pgservicefile", "github.com/jackc/pgx/v5", "github.com/lib/pq",
		"github.com/sony/gobreaker", "github.com/cenkalti/backoff/v5", "golang.org/x/text", "golang.org/x/time"),
	"middleware/outbox": and(watermill, "github.com/cenkalti/backoff/v7", "github.com/ThreeDotsLabs/watermill-sql/v4",
		"github.com/jackc/pgpassfile", "github.com/jackc/pgservicefile", "github.com/jackc/pgx/v5", "github.com/lib/pq",
		"github.com/sony/gobreaker", "github.com/cenkalti/backoff/v5", "golang.org/x/text"),
	"middleware/broker":            watermill,
	"middleware/endpoint":          {"github.com/cenkalti/backoff/v7"},
	"middleware/broker/brokertest": watermill,
	"middleware/broker/sqlqueue":   and(watermill, "github.com/cenkalti/backoff/v7"),
	"middleware/calls":             and(watermill, "golang.org/x/time", "github.com/cenkalti/backoff/v7"),
	"middleware/order":             and(watermill, "github.com/cenkalti/backoff/v7"),
	"middleware/sekalitest":        and(watermill, "golang.org/x/time", "github.com/cenkalti/backoff/v7", "github.com/rabbitmq/amqp091-go"),

	"dlq":         and(watermill, "golang.org/x/time", "github.com/cenkalti/backoff/v7"),
	"dlq/console": and(console, "golang.org/x/time", "github.com/cenkalti/backoff/v7"),
	"router":      and(watermill, "github.com/cenkalti/backoff/v7", "github.com/rabbitmq/amqp091-go"),
}

// light are the packages whose users link no SQL driver and no AMQP client.
var light = []string{"middleware/inbox", "middleware/inbox/driver", "middleware/inbox/inboxtest", "middleware/inbox/pginbox", "middleware/calls", "dlq", "dlq/console"}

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

	TestImports, XTestImports []string
}

// list returns this module's packages and all that they depend on, by path, as a user gets them: without the workspace.
func list(t *testing.T) map[string]listed {
	t.Helper()
	command := exec.CommandContext(t.Context(), "go", "list", "-deps", "-json=ImportPath,Imports,Deps,DepOnly,Standard,Module,TestImports,XTestImports", "./...")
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

// matches reports whether a rule names the folder. "/..." at the end of a rule stands for a package and all below it.
func matches(rules []string, name string) bool {
	return slices.ContainsFunc(rules, func(rule string) bool {
		tree, all := strings.CutSuffix(rule, "/...")
		return name == tree || all && strings.HasPrefix(name, tree+"/")
	})
}

// isFree also counts the root package, which has only the index of the packages.
func isFree(name string) bool {
	return name == module || slices.ContainsFunc(free, func(prefix string) bool { return strings.HasPrefix(name+"/", prefix) })
}

func isPublic(name string) bool {
	return !isFree(name) && !slices.Contains(strings.Split(name, "/"), "internal")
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
