package sqlstore

import (
	"strings"
	"testing"
)

func TestJoinReadsTheEffectOfAStatement(t *testing.T) {
	for query, want := range map[string]effect{
		"-- name: update\nselect count(*), 'delete' from t where a in (1);": readsOnly,
		"SELECT reserve(1)":                  mayWrite,
		`SELECT "count"(1)`:                  mayWrite,
		"SELECT 1; TRUNCATE t":               mayWrite,
		"":                                   mayWrite,
		"WITH d AS (DELETE FROM t) SELECT 1": changesData,
		"/* select */ REPLACE t VALUES (1)":  changesData,
		"rollback to a":                      movesSavepoint,
	} {
		if got := effectOf(query); got != want {
			t.Errorf("%q: effect %d, want %d", query, got, want)
		}
	}
}

func TestJoinFindsLocalSettings(t *testing.T) {
	for query, want := range map[string]string{
		`/* a */ set local ROLE ann; SET LOCAL "app.Tenant"=1`:                  "role app.tenant",
		"SELECT set_config('a.b', 'x;y', true), set_config($1::text, '', true)": "a.b c.d",
		"SELECT set_config('a.b', $1, false)":                                   "",
		"UPDATE t SET local = '; SET LOCAL a = 1'":                              "",
	} {
		if got, err := localNames(query, []any{"c.d"}); err != nil || strings.Join(got, " ") != want {
			t.Errorf("%q: %q, %v; want %q", query, got, err, want)
		}
	}

	if _, err := localNames("SELECT set_config('a.' || k, v, true) FROM t", nil); err == nil {
		t.Error("a computed name was accepted")
	}
}
