// Package selector evaluates a JMS message selector on the metadata of an event that Sekali has sent, so that a replay
// leaves out the events of a queue's other readers. It knows only tests of text: all properties of such an event are
// text, and brokers differ in how they compare text with a number.
package selector

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// truth is SQL's three-valued logic: AND is the minimum, OR the maximum, and NOT the negation.
type truth int

const (
	no truth = iota - 1
	unknown
	yes
)

type condition func(metadata map[string]string) truth

var (
	token      = regexp.MustCompile(`'(?:[^']|'')*'|[\pL\pN_$]+|<>|\S`)
	identifier = regexp.MustCompile(`^[\pL_$]`)
	wildcards  = strings.NewReplacer("%", ".*", "_", ".")

	// fields has the metadata of the JMS header fields that do not depend on the broker.
	fields = map[string]string{"JMSType": "amqp-type", "JMSCorrelationID": "amqp-correlation-id"}
)

// Parse returns the test of a selector. An empty selector matches every event.
func Parse(text string) (matches func(metadata map[string]string) bool, err error) {
	p := &parser{tokens: token.FindAllString(text, -1)}
	if len(p.tokens) == 0 {
		return func(map[string]string) bool { return true }, nil
	}

	c := p.or()
	if p.expect(len(p.tokens) == 0); p.err != nil {
		return nil, p.err
	}

	return func(metadata map[string]string) bool { return c(metadata) == yes }, nil
}

type parser struct {
	tokens []string // that are left
	err    error
}

// expect ends the parsing with an error, unless ok.
func (p *parser) expect(ok bool) {
	if !ok && p.err == nil {
		p.tokens, p.err = nil, fmt.Errorf("only the broker can evaluate the selector at %q", strings.Join(p.tokens, " "))
	}
}

func (p *parser) peek() string {
	if len(p.tokens) == 0 {
		return ""
	}

	return p.tokens[0]
}

// take consumes the next token if it is the word.
func (p *parser) take(word string) bool {
	found := len(p.tokens) > 0 && strings.EqualFold(p.tokens[0], word)
	if found {
		p.tokens = p.tokens[1:]
	}

	return found
}

func (p *parser) or() condition {
	left := p.and()
	if !p.take("OR") {
		return left
	}
	right := p.or()

	return func(m map[string]string) truth { return max(left(m), right(m)) }
}

func (p *parser) and() condition {
	left := p.term()
	if !p.take("AND") {
		return left
	}
	right := p.and()

	return func(m map[string]string) truth { return min(left(m), right(m)) }
}

func (p *parser) term() condition {
	switch {
	case p.take("TRUE"):
		return func(map[string]string) truth { return yes }
	case p.take("NOT"):
		p.expect(p.peek() == "(") // brokers bind NOT more tightly than SQL does
		inner := p.term()
		return func(m map[string]string) truth { return -inner(m) }
	case p.take("("):
		inner := p.or()
		p.expect(p.take(")"))
		return inner
	}

	name := p.property()
	test, ifAbsent, sign := p.comparison()

	return func(m map[string]string) truth {
		switch value, present := m[name]; {
		case !present:
			return sign * ifAbsent
		case test(value):
			return sign
		}

		return -sign
	}
}

// comparison reads what follows a property. sign is no if the comparison is negated.
func (p *parser) comparison() (test func(value string) bool, ifAbsent, sign truth) {
	isNull, differs := p.take("IS"), p.take("<>")
	if sign = yes; differs || p.take("NOT") {
		sign = no
	}

	var values []string
	switch {
	case isNull:
		p.expect(p.take("NULL"))
		ifAbsent = yes
	case differs, p.take("="):
		values = []string{p.literal()}
	case p.take("LIKE"):
		pattern, err := regexp.Compile("(?s)^" + wildcards.Replace(regexp.QuoteMeta(p.literal())) + "$")
		p.expect(err == nil)
		return pattern.MatchString, unknown, sign
	default:
		p.expect(p.take("IN") && p.take("("))
		for more := true; more; more = p.take(",") {
			values = append(values, p.literal())
		}
		p.expect(p.take(")"))
	}

	return func(value string) bool { return slices.Contains(values, value) }, ifAbsent, sign
}

// property returns the name of the metadata that an identifier stands for.
func (p *parser) property() string {
	name := p.peek()
	field, isField := fields[name]
	ofBroker := strings.HasPrefix(name, "JMS") || strings.HasPrefix(name, "AMQ") || strings.HasPrefix(name, "_AMQ")
	if p.expect((isField || identifier.MatchString(name) && !ofBroker) && p.take(name)); isField {
		return field
	}

	return name
}

func (p *parser) literal() string {
	quoted := p.peek()
	if p.expect(len(quoted) > 1 && quoted[0] == '\'' && p.take(quoted)); p.err != nil {
		return ""
	}

	return strings.ReplaceAll(quoted[1:len(quoted)-1], "''", "'")
}
