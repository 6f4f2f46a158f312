package join

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
)

// The SET LOCAL of one transaction, the Join's setter, stays in force between statements. Every other statement gets
// its own values for as long as it runs.

// setting is a run-time parameter that a transaction has changed.
type setting struct {
	name   string
	before string
	own    string // only of a transaction that is not the setter
}

var (
	errSettingName = errors.New("SET LOCAL or set_config has a computed name, so Commit could not restore the setting: " +
		"pass the name as a literal or as a string argument")

	// settingNames has the settings with a syntax of their own, by its first word.
	settingNames = map[string]string{
		"time": "timezone", "schema": "search_path", "names": "client_encoding", "session": "session_authorization",
		"xml": "xmloption",
	}
)

// assignment is a change of a setting. Its name is empty if it is computed.
type assignment struct {
	name  string
	local bool
}

func (p part) assignments() (all []assignment) {
	if p.is(0, "set") && !p.is(1, "transaction") && !p.is(1, "constraints") {
		first := 1
		if p.is(1, "local") || p.is(1, "session") && !p.is(2, "authorization") {
			first++
		}

		name := p.settingAt(first)
		all = append(all, assignment{cmp.Or(settingNames[name], name), p.is(1, "local")})
	}

	for i := range p.tokens {
		if p.is(i, "set_config", "(") {
			all = append(all, assignment{p.constant(i + 2), !p.is(p.closing(i+1)-2, ",", "false")})
		}
	}
	for _, inner := range p.inner {
		all = append(all, inner.assignments()...)
	}
	return all
}

// settingAt returns the name that begins at i, or "" if a DO block completes it with format or ||.
func (p part) settingAt(i int) string {
	last := p.lastOfPath(i)
	if !p.at(last).isName() || p.is(last+1, "%") && !p.is(i, "role") && !p.is(i, "schema") {
		return ""
	}

	var name strings.Builder
	for _, t := range p.tokens[i : last+1] {
		name.WriteString(t.text)
	}
	return name.String()
}

// constant returns the value of the argument at i if it is a literal or a string parameter, with or without a cast.
func (p part) constant(i int) string {
	if !p.is(i+1, ",") && (!p.is(i+1, ":", ":") || !p.is(i+4, ",")) {
		return ""
	}

	t := p.at(i)
	if t.kind == literal {
		return t.text
	}
	if n, err := strconv.Atoi(strings.TrimPrefix(t.text, "$")); err == nil && n >= 1 && n <= len(p.args) {
		name, _ := p.args[n-1].(string)
		return lower(name)
	}
	return ""
}

func (t *Nested) sets(name string) bool {
	return slices.ContainsFunc(t.settings, func(s setting) bool { return s.name == name })
}

// saveSettings remembers the values that a statement is about to change.
func (t *Nested) saveSettings(s *statement) error {
	j := t.join
	for _, p := range s.parts {
		for _, a := range p.assignments() {
			switch {
			case !a.local: // it outlasts the transaction
				t.settings = slices.DeleteFunc(t.settings, func(s setting) bool { return s.name == a.name })
			case a.name == "":
				return errSettingName
			case !t.sets(a.name):
				value, err := j.current(a.name)
				if err != nil {
					return err
				}
				if j.setter == nil && len(t.settings) == 0 {
					j.setter = t
				}
				t.settings = append(t.settings, setting{name: a.name, before: value})
			}
		}
	}
	return nil
}

func (j *Join) current(name string) (string, error) {
	values, err := j.conn.Strings("SELECT coalesce(current_setting($1, true), '')", name)
	if err != nil {
		return "", err
	}
	return values[0], nil
}

func (j *Join) set(name, value string) error {
	_, err := j.conn.Strings("SELECT set_config($1, $2, true)", name, value)
	return err
}

// suspend takes the settings of t out of force. t may be nil.
func (j *Join) suspend(t *Nested) (err error) {
	if t == nil {
		return nil
	}

	for i := range t.settings {
		if s := &t.settings[i]; err == nil {
			s.own, err = j.current(s.name)
		}
	}
	for _, s := range slices.Backward(t.settings) {
		if err == nil {
			err = j.set(s.name, s.before)
		}
	}
	return err
}

// resume is the reverse of suspend.
func (j *Join) resume(t *Nested) (err error) {
	for i := 0; t != nil && i < len(t.settings) && err == nil; i++ {
		err = j.set(t.settings[i].name, t.settings[i].own)
	}
	return err
}

// withSettings calls send with the settings of t, which is nil for the pool, and of no other transaction.
func (j *Join) withSettings(t *Nested, send func() error) error {
	setter := j.setter
	if t == setter || setter == nil && len(t.settings) == 0 {
		return send()
	}

	// A failed statement leaves them swapped. So does a rollback to a savepoint of the repository, which was set so.
	if j.conn.Failure() == nil {
		if err := cmp.Or(j.suspend(setter), j.resume(t)); err != nil {
			return j.Refuse(err)
		}
	}

	err := send()
	switch {
	case j.conn.Failure() != nil:
	case j.conn.Streaming():
		return j.Refuse(ErrTooLarge)
	default:
		err = cmp.Or(j.Refuse(cmp.Or(j.suspend(t), j.resume(setter))), err)
	}
	return err
}
