package archtest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"
	"testing"
)

// maxLinks must not rise.
const maxLinks = 9

// links lists each hidden link, with the released declaration that has no room for what the link carries. A hidden link
// is a private method of an exported type that an interface names: it reaches into a public value past its API.
var links = map[string]struct{ in, declaration, carries string }{
	"internal/core/inboxlink.inboxParts": {
		"router", "func New(url string, b *inbox.Inbox, c Config)", "the inbox's store, history and crash marks",
	},
	"internal/core/outboxlink.outboxParts": {
		"router", "Outbox middleware.Outbox", "the recovery's tables, and the relay's topics and setbacks",
	},
	"internal/core/settle.settleLink": {
		"middleware", "func NewStack(b *inbox.Inbox, letters Confirmed, c StackConfig)",
		"the router's ledger of crashes, and a fingerprint that can fail",
	},
	"internal/core/message/letter.letterAccounts": {
		"dlq/console", "func New(l *dlq.Letters, c Config)", "the keys of dead letters, and their move with a consumer",
	},
	"internal/storage/format/numbering.linkedGroups": {
		"dlq/console", "Order []*order.Store", "bulk reads and moves of ordered groups",
	},
	"internal/operate/visit.enter": {
		"dlq/console", "func (*Handler) ServeHTTP(w http.ResponseWriter, r *http.Request)", "the CLI's system and login",
	},
	"router/internal/startup.startupPlan": {
		"router", "func (*Router) Run(ctx context.Context) error", "how a service starts its router",
	},
	"router/internal/dropin.dropinLink": {
		"router/rabbit", "Topology *Topology", "the declarations and client settings of a watermill-amqp configuration",
	},
	"router/internal/direct.directHandlers": {
		"router/rabbit", "func (*Subscriber) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error)",
		"the func that takes messages in place of the channel, and the probe of a paused consumer",
	},
}

// localMethods look like links, but only choose between implementations inside their package.
var localMethods = []string{
	"router/service.messageType", "router/service.read", "router/service.write", // of codecs
	"internal/testing/faults.restartAlways",
}

func TestEachHiddenLinkIsListed(t *testing.T) {
	var finder linkFinder
	eachProductNode(t, finder.visit)
	found := slices.DeleteFunc(finder.links(), func(name string) bool { return slices.Contains(localMethods, name) })

	for _, name := range found {
		if _, listed := links[name]; !listed {
			t.Errorf("%s is a new hidden link: pass an argument, or add a field to an existing link", name)
		}
	}
	for name := range links {
		if !slices.Contains(found, name) {
			t.Errorf("%s is no hidden link any more: take it off the list", name)
		}
	}
	if len(found) > maxLinks {
		t.Errorf("there are %d hidden links, want at most %d", len(found), maxLinks)
	}
}

func TestEachHiddenLinkNamesAReleasedDeclaration(t *testing.T) {
	released := read(t, "internal/testing/apicheck/released/37dab8ea.txt")

	for name, link := range links {
		_, api, _ := strings.Cut(released, "-- "+path.Join(module, link.in)+" --")
		api, _, _ = strings.Cut(api, "\n-- ")
		if !strings.Contains(strings.Join(strings.Fields(api), " "), link.declaration) {
			t.Errorf("%s: %s has not released %q: change it to carry %s", name, link.in, link.declaration, link.carries)
		}
	}
}

func TestAHiddenLinkIsFoundInEachSpelling(t *testing.T) {
	const source = `package p
		type one interface{ short() int }
		type several interface {
			Close() error
			long(a, b int)
		}
		func Of(v any) { v.(interface{ unnamed() }).unnamed() }
		func (Link) short() (n int)
		func (*Link) long(int, int)
		func (Topic[T]) unnamed()
		func (Link) Close() error

		type local interface{ next() }
		func (walker) next()
		func (Link) next(other int)`
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	var finder linkFinder
	for node := range ast.Preorder(file) {
		finder.visit("p/p.go", node)
	}
	want := []string{"p.long", "p.short", "p.unnamed"}
	if got := finder.links(); !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}

// linkFinder collects private methods.
type linkFinder struct{ ofInterfaces, ofExportedTypes []privateMethod }

type privateMethod struct{ name, signature string }

func (f *linkFinder) visit(file string, node ast.Node) {
	switch node := node.(type) {
	case *ast.InterfaceType:
		for _, m := range node.Methods.List {
			if signature, ok := m.Type.(*ast.FuncType); ok && !m.Names[0].IsExported() {
				f.ofInterfaces = append(f.ofInterfaces, newPrivateMethod(file, m.Names[0], signature))
			}
		}
	case *ast.FuncDecl:
		if node.Recv == nil || node.Name.IsExported() {
			return
		}
		if receiver := strings.TrimPrefix(fieldTypes(node.Recv)[0], "*"); token.IsExported(receiver) {
			f.ofExportedTypes = append(f.ofExportedTypes, newPrivateMethod(file, node.Name, node.Type))
		}
	}
}

func (f *linkFinder) links() (names []string) {
	for _, m := range f.ofInterfaces {
		if slices.Contains(f.ofExportedTypes, m) {
			names = append(names, m.name)
		}
	}
	slices.Sort(names)

	return slices.Compact(names)
}

func newPrivateMethod(file string, name *ast.Ident, f *ast.FuncType) privateMethod {
	return privateMethod{path.Dir(file) + "." + name.Name, fmt.Sprint(fieldTypes(f.Params), fieldTypes(f.Results))}
}

// fieldTypes returns one type for each parameter or result. fields may be nil.
func fieldTypes(fields *ast.FieldList) (all []string) {
	if fields == nil {
		return nil
	}
	for _, field := range fields.List {
		for range max(1, len(field.Names)) {
			all = append(all, types.ExprString(field.Type))
		}
	}

	return all
}
