package sqlstore

// The joining pool of pgxinbox applies the same rules through these functions.

// MayWrite reports whether a statement can do more than read.
func MayWrite(query string) bool { return effectOf(query) != readsOnly }

// MovesSavepoint reports whether a statement is SAVEPOINT, RELEASE or ROLLBACK.
func MovesSavepoint(query string) bool { return effectOf(query) == movesSavepoint }

// LocalSettings returns the settings that a statement changes until the end of its transaction.
func LocalSettings(query string, args []any) ([]string, error) { return localNames(query, args) }

// Goroutine identifies the calling goroutine.
func Goroutine() string { return goroutineID() }
