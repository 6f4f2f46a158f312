package system

// DefaultName is the name of a database that the operator has not named.
const DefaultName = "inbox"

// NameOr returns the name of a database, or the fallback if the operator has given it none.
func NameOr(name, fallback string) string {
	if name == "" || name == DefaultName {
		return fallback
	}

	return name
}

// Named returns "outbox shop", or only the noun if the operator has not named the database.
func Named(noun, name string) string {
	if NameOr(name, "") == "" {
		return noun
	}

	return noun + " " + name
}
