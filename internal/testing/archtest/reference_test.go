package archtest

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"strings"
	"testing"
)

// configurations are the structs of the reference, in its order.
var configurations = []struct{ file, name string }{
	{"router/service/config.go", "Config"},
	{"router/service/handle.go", "Options"},
	{"router/config.go", "Config"},
	{"internal/delivery/stack/config.go", "Settings"},
	{"internal/delivery/stack/config.go", "Config"},
	{"middleware/inbox/inbox.go", "Config"},
	{"middleware/inbox/pgxinbox/open.go", "Config"},
	{"middleware/inbox/pginbox/open.go", "Config"},
	{"middleware/inbox/mysqlinbox/open.go", "Config"},
	{"middleware/inbox/sqliteinbox/open.go", "Config"},
	{"middleware/inbox/redisinbox/open.go", "Config"},
	{"middleware/outbox/open.go", "Config"},
	{"middleware/calls/calls.go", "Config"},
	{"middleware/order/config.go", "Config"},
	{"middleware/endpoint/config.go", "Config"},
	{"router/rabbit/connection.go", "ConnectionConfig"},
	{"router/rabbit/subscriber.go", "SubscriberConfig"},
	{"router/rabbit/publisher.go", "PublisherConfig"},
	{"router/rabbit/topology.go", "Topology"},
	{"router/pubsub/broker.go", "Config"},
	{"middleware/inbox/purge.go", "PurgeOptions"},
	{"dlq/open.go", "Config"},
	{"dlq/collect.go", "CollectorConfig"},
	{"dlq/internal/redrive/redrive.go", "Config"},
	{"dlq/console/console.go", "Config"},
}

// publicNames are the aliases by which users know the internal ones among them.
var publicNames = map[string]string{
	"stack.Settings": "middleware.StackConfig", "stack.Config": "middleware.Config", "redrive.Config": "dlq.RedriveConfig",
}

func TestConfigurationReferenceIsCurrent(t *testing.T) {
	const (
		page       = "docs/reference/configuration.md"
		regenerate = "SEKALI_DOCS=write go test ./internal/testing/archtest -run Reference"
	)

	var want strings.Builder
	fmt.Fprintf(&want, "# Configuration reference\n\n<!-- Generated: %s -->\n\n", regenerate)
	want.WriteString("The options of a service, in short. Each heading links to the full comments.\n")
	for _, config := range configurations {
		file, err := parser.ParseFile(token.NewFileSet(), config.file, read(t, config.file), parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}

		name := file.Name.Name + "." + config.name
		fmt.Fprintf(&want, "\n## [%s](../../%s)\n\n", cmp.Or(publicNames[name], name), config.file)
		want.WriteString("| field | meaning | default |\n| --- | --- | --- |\n")
		for _, field := range structFields(t, file, config.name) {
			want.WriteString(fieldRow(field))
		}
	}

	if os.Getenv("SEKALI_DOCS") == "write" {
		if err := os.WriteFile("../../../"+page, []byte(want.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if read(t, page) != want.String() {
		t.Errorf("%s is stale: run %s", page, regenerate)
	}
}

func structFields(t *testing.T, file *ast.File, name string) []*ast.Field {
	t.Helper()

	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.TypeSpec); ok && spec.Name.Name == name {
			if found, isStruct := spec.Type.(*ast.StructType); isStruct {
				return found.Fields.List
			}
		}
	}
	t.Fatalf("struct %s.%s has moved: correct its file in configurations", file.Name, name)

	return nil
}

var defaultsTo = regexp.MustCompile(`[Dd]efaults? to (.*)\.$`)

// fieldRow has the first sentence of a field's comment, and its default. It is empty for fields that users do not set.
func fieldRow(field *ast.Field) string {
	var names []string
	for _, name := range field.Names {
		names = append(names, name.Name)
	}

	if len(names) == 0 {
		if local, ok := field.Type.(*ast.Ident); ok && !local.IsExported() {
			return ""
		}
		embedded := fmt.Sprint(field.Type)
		if other, ok := field.Type.(*ast.SelectorExpr); ok {
			embedded = fmt.Sprintf("%v.%v", other.X, other.Sel)
		}
		return fmt.Sprintf("| `%s` | embedded, with all its fields | |\n", embedded)
	}

	text := strings.NewReplacer("|", `\|`, "<", `\<`).Replace(strings.Join(strings.Fields(field.Doc.Text()), " "))
	if !ast.IsExported(names[0]) {
		return ""
	}

	preset := ""
	if found := defaultsTo.FindStringSubmatch(text); found != nil {
		text, preset = strings.TrimSuffix(text, found[0]), found[1]
	}
	meaning, _, _ := strings.Cut(text, ". ")

	return fmt.Sprintf("| `%s` | %s | %s |\n", strings.Join(names, "`, `"), strings.TrimRight(meaning, ". "), preset)
}

func TestTablesReferenceHasEveryTable(t *testing.T) {
	_, page, _ := strings.Cut(read(t, "docs/reference/messages.md"), "\n## Tables\n")
	create := regexp.MustCompile(`CREATE TABLE IF NOT EXISTS (\w+)`)

	for _, name := range files(t, ".sql") {
		if !strings.Contains(name, "/schema/postgres/") && !strings.Contains(name, "/postgres/schema/") {
			continue
		}
		for _, found := range create.FindAllStringSubmatch(read(t, name), -1) {
			if !strings.Contains(page, "`"+found[1]+"`") {
				t.Errorf("docs/reference/messages.md#tables does not name %s of %s", found[1], name)
			}
		}
	}
}
