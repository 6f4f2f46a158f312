package advice

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Text is prose with commands in it. The empty Text is nil.
type Text []part

// part is a command, or prose.
type part struct {
	command *Command
	prose   string

	audience Audience // reads variant instead of prose
	variant  Text
}

// Adviser is a value that Textf inserts with its commands.
type Adviser interface{ Advice() Text }

// Textf is fmt.Sprintf for advice. Advisers and errors keep their commands, and all other arguments become prose.
// A width cannot be an argument.
func Textf(format string, args ...any) Text {
	if false {
		_ = fmt.Sprintf(format, args...) // makes go vet check the callers
	}
	return compose(format, args, nil)
}

// Prose returns a Text without commands.
func Prose(text string) Text { return Text(nil).add(part{prose: text}) }

// Join is strings.Join for advice.
func Join(texts []Text, separator string) (all Text) {
	for i, text := range texts {
		if i > 0 {
			all = all.add(part{prose: separator})
		}
		all = all.add(text...)
	}
	return all
}

// directive matches the literal text of a format, or the flags, the argument index and the letter of a verb.
var directive = regexp.MustCompile(`[^%]+|(%[-+# \d.]*)(?:\[(\d+)\])?(.)`)

func compose(format string, args []any, omitted error) (t Text) {
	next := 0
	for _, match := range directive.FindAllStringSubmatch(format, -1) {
		if index, err := strconv.Atoi(match[2]); err == nil {
			next = index - 1
		}

		switch verb := match[1] + match[3]; {
		case verb == "%%":
			t = t.add(part{prose: "%"})
		case verb == "" || next >= len(args):
			t = t.add(part{prose: match[0]})
		default:
			t = t.add(argument(verb, args[next], omitted)...)
			next++
		}
	}
	return t
}

func argument(verb string, arg any, omitted error) Text {
	if verb == "%s" || verb == "%v" || verb == "%w" {
		switch arg := arg.(type) {
		case Adviser:
			return arg.Advice()
		case error:
			return Without(arg, omitted)
		}
	}
	return Prose(fmt.Sprintf(verb, arg))
}

// add appends to a Text that is not shared yet. It merges adjacent prose, so that Mask sees a secret in one piece.
func (t Text) add(parts ...part) Text {
	for _, p := range parts {
		switch {
		case p.plain() && p.prose == "":
		case p.plain() && len(t) > 0 && t[len(t)-1].plain():
			t[len(t)-1].prose += p.prose
		default:
			t = append(t, p)
		}
	}
	return t
}

func (p part) plain() bool { return p.command == nil && p.variant == nil }

// Advice implements Adviser.
func (t Text) Advice() Text { return t }

// Mask passes the prose and the commands' arguments through a func that hides secrets or control characters.
func (t Text) Mask(hide func(string) string) (masked Text) {
	each := func(words []string) (hidden []string) {
		for _, word := range words {
			hidden = append(hidden, hide(word))
		}
		return hidden
	}

	for _, p := range t {
		if c := p.command; c != nil {
			p.command = &Command{c.path, hide(c.inbox), each(c.operands), each(c.flags)}
		}
		p.prose = hide(p.prose)
		masked = masked.add(p)
	}
	return masked
}

// Lines splits the text at its line breaks.
func (t Text) Lines() []Text {
	lines := []Text{nil}
	for _, p := range t {
		for i, prose := range strings.Split(p.prose, "\n") {
			if p.prose = prose; i > 0 {
				lines = append(lines, nil)
			}
			lines[len(lines)-1] = lines[len(lines)-1].add(p)
		}
	}
	return lines
}

// Steps is Lines, but also ends a line after each command, so that the command can be pasted.
func (t Text) Steps() []Text {
	var broken Text
	for i, p := range t {
		if i > 0 && t[i-1].command != nil {
			if p.prose = strings.TrimLeft(p.prose, ".,; \n"); p.prose != "" || i < len(t)-1 {
				broken = broken.add(part{prose: "\n"})
			}
		}
		broken = broken.add(p)
	}
	return broken.Lines()
}

// Short cuts a text that has more runes than this without a Scope. A command that begins before the cut stays whole.
func (t Text) Short(runes int) (short Text) {
	if len([]rune(t.String())) <= runes {
		return t
	}

	left := runes - 1
	for i, p := range t {
		all := []rune(Text{p}.String())
		switch {
		case left <= 0 && i > 0 && t[i-1].command != nil:
			return short.add(part{prose: " …"})
		case len(all) >= left && p.command == nil:
			return short.add(part{prose: string(all[:left]) + "…"})
		}
		short, left = short.add(p), left-len(all)
	}
	return short
}

// EndsSentence reports whether the text ends with a full stop, or with the dots of Command.Why.
func (t Text) EndsSentence() bool { return strings.HasSuffix(t.String(), ".") }

// Words renders the text for a scope, split at the blanks where a line may end.
func (t Text) Words(s Scope) []string {
	if s.System != "" {
		t = t.For(NamedSystem)
	}

	all := []string{""}
	for _, p := range t {
		words := strings.Split(p.prose, " ")
		if p.command != nil {
			words = []string{p.command.render(s)}
		}
		all[len(all)-1] += words[0]
		all = append(all, words[1:]...)
	}
	return all
}

// Render renders the text for a scope.
func (t Text) Render(s Scope) string { return strings.Join(t.Words(s), " ") }

// String renders the text without a Scope, for JSON, logs and the web console.
func (t Text) String() string { return t.Render(Scope{}) }

// MarshalText implements encoding.TextMarshaler.
func (t Text) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// Format implements fmt.Formatter. A command that went through fmt.Sprintf has lost its scope, so %s marks it as fmt
// marks a wrong verb: use Textf, or String. Templates need %v, which is not marked.
func (t Text) Format(f fmt.State, verb rune) {
	if verb == 's' && slices.ContainsFunc(t, func(p part) bool { return !p.plain() }) {
		fmt.Fprintf(f, "%%!s(advice.Text=%s)", t.String())
		return
	}
	fmt.Fprintf(f, fmt.FormatString(f, verb), t.String())
}
