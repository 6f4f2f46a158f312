package pgxinbox

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
)

// setting is the value of a run-time parameter before SET LOCAL. A released savepoint would keep the new one.
type setting struct {
	name  string
	value *string
}

var (
	setLocal  = regexp.MustCompile(`(?i)(?:^|[;\n]|\*/)\s*SET\s+LOCAL\s+(TIME\s+ZONE|SESSION\s+AUTHORIZATION|[\w."]+)`)
	setConfig = regexp.MustCompile(`(?i)\bset_config\s*\(\s*(?:(?:'([\w.]+)'|\$(\d+))(?:::text)?\s*,)?([^()]*,\s*false\s*\))?`)

	parameterOf = map[string]string{
		"time zone": "timezone", "session authorization": "session_authorization",
		"schema": "search_path", "names": "client_encoding",
	}

	errUnknownSetting = errors.New("set_config cannot be undone at Commit: pass the name as a literal or as a string argument")
	errForeignSetting = errors.New("the SET LOCAL of an open transaction would apply to this statement: " +
		"send it through that transaction, or after its Commit")
)

// localSettings returns the parameters that a statement sets until the end of its transaction.
func localSettings(q *pgx.QueuedQuery) (names []string, err error) {
	text := strings.ToLower(q.SQL)
	if !strings.Contains(text, "local") && !strings.Contains(text, "set_config") {
		return nil, nil
	}

	for _, match := range setLocal.FindAllStringSubmatch(text, -1) {
		name := strings.Join(strings.Fields(strings.ReplaceAll(match[1], `"`, "")), " ")
		names = append(names, cmp.Or(parameterOf[name], name))
	}
	for _, match := range setConfig.FindAllStringSubmatch(text, -1) {
		name := match[1]
		if n, _ := strconv.Atoi(match[2]); n > 0 && n <= len(q.Arguments) {
			name, _ = q.Arguments[n-1].(string)
		}
		switch {
		case match[3] != "": // for the session
		case name == "":
			return nil, errUnknownSetting
		default:
			names = append(names, name)
		}
	}
	return names, nil
}

// withSettings calls send, and limits what its statements set to the transaction that they would have on a pool.
func (m member) withSettings(statements []*pgx.QueuedQuery, send func() error) error {
	s := m.session
	for _, t := range s.joined.stack {
		if len(t.settings) > 0 && t.open() && !t.contains(m.tx) {
			return s.joined.spoil(errForeignSetting)
		}
	}

	var before []setting
	for _, q := range statements {
		names, err := localSettings(q)
		if err != nil {
			return s.joined.spoil(err)
		}
		for _, name := range names {
			old := setting{name: name}
			if err := s.conn.QueryRow(s.own, "SELECT current_setting($1, true)", name).Scan(&old.value); err != nil {
				return s.sent(false, err)
			}
			before = append(before, old)
		}
	}

	if err := send(); err != nil {
		return err
	}
	if m.tx == nil {
		return s.restore(before)
	}

	outermost := m.tx
	for outermost.parent != nil {
		outermost = outermost.parent
	}
	outermost.settings = append(outermost.settings, before...)
	return nil
}

// restore undoes settings, the latest first. The caller holds mu.
func (s *session) restore(settings []setting) error {
	for _, old := range slices.Backward(settings) {
		if _, err := s.conn.Exec(s.own, "SELECT set_config($1, $2, true)", old.name, old.value); err != nil {
			return s.sent(false, err)
		}
	}
	return nil
}
