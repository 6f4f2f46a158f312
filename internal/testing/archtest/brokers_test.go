package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// knowBrokers are the transports with their protocols, the choice of a URL's scheme, and the mapping of older rows.
var knowBrokers = slices.Concat(
	in("router", "activemq", "artemis", "kafka", "pubsub", "rabbit"),
	in("internal/transport", "amqpdial", "inprocess", "stomp", "scheme"),
	in("router/internal", "amqpraw", "jmsmeta"),
	[]string{"internal/storage/format/traits"},
)

// notAKind lists by package the findings that do not depend on a broker's kind. Each entry allows one occurrence.
var notAKind = map[string][]string{
	// A flag or a column has this name.
	"dlq/internal/collect":        {`"amqp"`, `"amqp"`},
	"dlq/internal/store":          {`"amqp"`},
	"internal/ops/cli":            {`"amqp"`},
	"internal/ops/cli/brokers":    {`"amqp"`, `a.Flags.Broker != ""`, `a.Flags.Broker != ""`},
	"internal/ops/cli/invocation": {`"amqp"`, `"amqp"`},

	// A live broker or a Delivery may lack a name. RabbitMQ has one there: its virtual host.
	"dlq/console":             {`own == ""`},
	"dlq/internal/dead":       {`on.Broker != ""`},
	"internal/delivery/stack": {`on.Broker != ""`, `on.Broker != ""`},
	"router/service":          {`a.broker.Name() == ""`},
	"internal/transport/port": {
		`b.Name() == ""`, `name != ""`, `name != ""`, `r.broker == ""`,
		`b.(broker.Counter)`, // b is a dlq.Broker
	},

	// Subscriptions and sent messages store that live name.
	"internal/ops/restore/procedure": {`sub.Broker != ""`},
	"internal/ops/restore/reconcile": {`c.Broker == ""`, `c.Broker == ""`, `broker == ""`, `t.Broker == ""`, `t.Broker == ""`},

	// A name is printed, or is part of a queue's name.
	"internal/ops/letters": {`k.Broker != ""`},
	"internal/ops/queues":  {`broker == ""`},
}

var (
	// productText matches a quoted product or scheme, or a part of its queue names. It matches no sentence.
	productText = regexp.MustCompile(`(?i)^.[/^]?((rabbit(mq)?|activemq|artemis|kafka|amqps?|stomp|nats)(\+ssl)?(:|://|/)?|` +
		`(activemq|artemis|kafka):\w+|(queue|topic)://|\.?VirtualTopic\.?|(?-i:Consumer)\.|::).$`)
	// productTest matches an identifier such as OnKafka.
	productTest = regexp.MustCompile(`^(?i:is|on|not|uses)(Rabbit|ActiveMQ|Artemis|Kafka|JMS)`)
	// brokerName matches an expression that, as a string, is the name of a broker.
	brokerName = regexp.MustCompile(`(?i)(broker(Name)?|product|BrokerOf\(.*\)|(broker|port|\bb|\bon)\.Name\(\))$`)
	// brokerType matches the types that only broker.As finds behind a wrapper.
	brokerType = regexp.MustCompile(`^\*\w+\.Broker$|^(broker|transport)\.(Capable|Connector|Counter|Declarer|Delayer)$`)
)

// kindFinder collects the expressions of one declaration that depend on a broker's kind. It reads only syntax.
type kindFinder struct {
	copies []string // variables that were assigned a broker's name
	found  []string
}

func findKinds(decl ast.Decl) []string {
	var f kindFinder
	for node := range ast.Preorder(decl) {
		f.visit(node)
	}

	return f.found
}

func (f *kindFinder) visit(node ast.Node) {
	switch n := node.(type) {
	case *ast.BasicLit:
		f.addIf(productText.MatchString(n.Value), n)
	case *ast.Ident:
		f.addIf(productTest.MatchString(n.Name), n)
	case *ast.AssignStmt:
		f.noteCopies(n)
	case *ast.BinaryExpr:
		compares := n.Op.Precedence() == token.EQL.Precedence()
		f.addIf(compares && (f.testsName(n.X, n.Y) || f.testsName(n.Y, n.X)), n)
	case *ast.SwitchStmt:
		if init, ok := n.Init.(*ast.AssignStmt); ok {
			f.noteCopies(init)
		}
		f.addIf(n.Tag != nil && f.isName(n.Tag), n.Tag)
	case *ast.CallExpr:
		f.addIf(len(n.Args) == 2 && strings.HasPrefix(types.ExprString(n.Fun), "strings.") && f.isName(n.Args[0]), n)
	case *ast.TypeAssertExpr:
		f.addIf(n.Type != nil && brokerType.MatchString(types.ExprString(n.Type)), n)
	case *ast.CaseClause:
		for _, e := range n.List {
			f.addIf(brokerType.MatchString(types.ExprString(e)), e)
		}
	}
}

func (f *kindFinder) addIf(dependsOnKind bool, e ast.Expr) {
	if dependsOnKind {
		f.found = append(f.found, types.ExprString(e))
	}
}

func (f *kindFinder) noteCopies(s *ast.AssignStmt) {
	for i, value := range s.Rhs {
		if f.isName(value) {
			f.copies = append(f.copies, types.ExprString(s.Lhs[i]))
		}
	}
}

func (f *kindFinder) isName(e ast.Expr) bool {
	switch e.(type) {
	case *ast.Ident, *ast.SelectorExpr, *ast.CallExpr:
		text := types.ExprString(e)
		return brokerName.MatchString(text) || slices.Contains(f.copies, text)
	}

	return false
}

// testsName reports whether a comparison holds a broker's name, or its length, against a literal.
func (f *kindFinder) testsName(operand, other ast.Expr) bool {
	literal, ok := other.(*ast.BasicLit)
	if !ok {
		return false
	}
	if call, ok := operand.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "len" {
		return f.isName(call.Args[0])
	}

	return literal.Kind == token.STRING && f.isName(operand)
}

func TestNoCodeBranchesOnTheKindOfABroker(t *testing.T) {
	unused := make(map[string][]string)
	for dir, allowed := range notAKind {
		unused[dir] = slices.Clone(allowed)
	}

	eachProductNode(t, func(name string, node ast.Node) {
		file, ok := node.(*ast.File)
		if !ok || matches(knowBrokers, path.Dir(name)) {
			return
		}

		dir := path.Dir(name)
		for _, decl := range file.Decls {
			for _, found := range findKinds(decl) {
				if i := slices.Index(unused[dir], found); i >= 0 {
					unused[dir] = slices.Delete(unused[dir], i, i+1)
					continue
				}
				t.Errorf("%s: %s: ask for a trait, or use broker.As", name, found)
			}
		}
	})

	for dir, left := range unused {
		if len(left) > 0 {
			t.Errorf("%s no longer has %q: take that out of notAKind", dir, left)
		}
	}
}

func TestNoPageBranchesOnTheKindOfABroker(t *testing.T) {
	branch := regexp.MustCompile(`\{\{-? ?(else )?(if|with) [^}]*(?i:BrokerName|rabbit|activemq|artemis|kafka)[^}]*`)
	for _, sample := range []string{`{{else if .BrokerName}}`, `{{- with .Unasked.OnRabbitMQ}}`} {
		if !branch.MatchString(sample) {
			t.Errorf("%s is not found", sample)
		}
	}

	for _, name := range files(t, ".html") {
		if found := branch.FindString(read(t, name)); found != "" {
			t.Errorf("%s: %s: ask for a trait", name, found)
		}
	}
}

func TestEachFormOfABranchOnABrokerIsFound(t *testing.T) {
	for code, want := range map[string]bool{
		`_ = kind(x) != "kafka"`:                        true,
		`const own = "Artemis"`:                         true,
		`_ = map[string]bool{"activemq": true}[x]`:      true,
		`_ = strings.HasPrefix(url, "stomp+ssl://")`:    true,
		`_ = strings.HasPrefix(queue, "/kafka/")`:       true,
		`_ = strings.Contains(queue, ".VirtualTopic.")`: true,
		`_ = strings.TrimPrefix(topic, "queue://")`:     true,
		`_ = queues.OnKafka(q)`:                         true,
		`_ = t.Broker == "pulsar"`:                      true,
		`_ = t.Broker == ""`:                            true,
		`_ = "" != s.BrokerName`:                        true,
		`_ = len(t.Broker) > 0`:                         true,
		`_ = a.broker.Name() == ""`:                     true,
		`_ = port.BrokerOf(p) == ""`:                    true,
		`former := all[c].Broker; use(former != "")`:    true,
		`switch name := t.Broker; name { case "": }`:    true,
		`x, _, _ := strings.Cut(t.Broker, ":")`:         true,
		`_, ok := b.(*rabbit.Broker)`:                   true,
		`_, ok := b.(broker.Counter)`:                   true,
		`switch b.(type) { case *tablequeue.Broker: }`:  true,

		`_ = t.Broker == b.Name()`:              false,
		`_ = s.Broker == nil`:                   false,
		`_ = c.Name == ""`:                      false,
		`_ = traits.Recorded(t).Log`:            false,
		`_, ok := broker.As[broker.Counter](b)`: false,
		`print("Kafka is unavailable")`:         false,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func f() {"+code+"}", parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		if found := findKinds(file.Decls[0]); (len(found) > 0) != want {
			t.Errorf("%s: found %q", code, found)
		}
	}
}
