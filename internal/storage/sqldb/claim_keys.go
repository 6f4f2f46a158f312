package sqldb

// KeyRange is the keys from From on that sort before Below.
type KeyRange struct {
	From string
	// Below is empty if the range has no end.
	Below string
}

// KeyReader reads the keys of claims within one read-only transaction, see InboxStore.ReadKeys.
type KeyReader interface {
	// SortsByBytes reports whether keys with the same beginning are neighbours in the primary key. That is false for an
	// existing table on PostgreSQL that has the collation of a language.
	SortsByBytes() bool
	// InRanges follows the primary key, and returns the first limit keys of each range. With one range, the keys are sorted.
	InRanges(consumer string, limit int, ranges ...KeyRange) ([]string, error)
	// Containing reads all claims of a consumer, and calls visit for the keys that contain one of the texts, until it
	// returns false. SQLite ignores the case of letters.
	Containing(consumer string, texts []string, visit func(key string) (more bool)) error
}
