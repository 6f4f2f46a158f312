package testkit

import (
	"strings"
	"testing"
)

// RoleName is Name for a database user. MySQL allows 32 characters.
func RoleName(t testing.TB) string {
	t.Helper()
	return "sekali_test_" + token()
}

// PortableDump rewrites a dump of PostgreSQL 15 or MariaDB so that all supported servers restore the same tables and rows.
func PortableDump(dump []byte) string {
	return strings.NewReplacer(
		", DEFAULT, DEFAULT)", ")", // PostgreSQL 13 refuses DEFAULT for generated columns in a multi-row INSERT
		"DEFAULT utc_timestamp(6)", "DEFAULT (utc_timestamp(6))", // MariaDB omits parentheses that MySQL needs
	).Replace(string(dump))
}
