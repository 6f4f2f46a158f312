package sqlstore

import (
	"cmp"
	"database/sql"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// localSetting is a setting of PostgreSQL as it was before SET LOCAL. The server would keep the new value until the
// claim is committed, so an innerTx restores it.
type localSetting struct {
	name  string
	value sql.NullString
}

var (
	errForeignSettings = errors.New("SET LOCAL of an open transaction would apply to this statement, too: " +
		"send it through that transaction, or after its end")
	errSettingName = errors.New("set_config has a computed name, so Commit could not restore the setting: " +
		"pass the name as a literal or as a string argument")

	setLocal  = regexp.MustCompile(`(?i)(?:^|;)\s*SET\s+LOCAL\s+([\w."]+)`)
	setConfig = regexp.MustCompile(
		`(?i)\bset_config\s*\(\s*(?:(?:'([\w.]+)'|\$(\d+))(?:::\w+)?\s*,([^,()]*,\s*false\s*\))?)?`)

	// settingNames has the settings with a syntax of their own, by its first word.
	settingNames = map[string]string{
		"time": "timezone", "schema": "search_path", "names": "client_encoding", "session": "session_authorization",
		"xml": "xmloption",
	}
)

// localNames returns the settings that a statement changes until the end of its transaction.
func localNames(query string, args []any) (names []string, err error) {
	if lower := strings.ToLower(query); !strings.Contains(lower, "local") && !strings.Contains(lower, "set_config") {
		return nil, nil
	}

	query = quotedOrComment.ReplaceAllStringFunc(query, func(s string) string {
		if s[0] == '-' || s[0] == '/' || strings.ContainsAny(s, "(;") { // not a name, and not to be read as SQL
			return " "
		}
		return s
	})
	for _, m := range setLocal.FindAllStringSubmatch(query, -1) {
		name := strings.ToLower(strings.ReplaceAll(m[1], `"`, ""))
		names = append(names, cmp.Or(settingNames[name], name))
	}

	for _, m := range setConfig.FindAllStringSubmatch(query, -1) {
		name, forSession := m[1], m[3] != ""
		if n, err := strconv.Atoi(m[2]); err == nil && n >= 1 && n <= len(args) {
			name, _ = args[n-1].(string)
		}
		switch {
		case forSession:
		case name == "":
			return nil, errSettingName
		default:
			names = append(names, name)
		}
	}
	return names, nil
}

func (t *innerTx) saveSettings(r *request) error {
	names, err := localNames(r.query, r.args)
	if err != nil {
		return t.joined.fail(err)
	}

	h := t.joined.handle
	for _, name := range names {
		s := localSetting{name: name}
		if err := h.queryRow(h.session.ctx, nil, "SELECT current_setting($1, true)", []any{name}).Scan(&s.value); err != nil {
			return err
		}
		t.settings = append(t.settings, s)
	}
	return nil
}

func (t *innerTx) restoreSettings() error {
	for _, s := range slices.Backward(t.settings) {
		if err := t.joined.exec("SELECT set_config($1, $2, true)", s.name, s.value); err != nil {
			return err
		}
	}
	return nil
}
