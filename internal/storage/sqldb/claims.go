package sqldb

// ClaimsTable describes the table of claims, which the user may have made and may still use.
type ClaimsTable struct {
	*Dialect

	// Name is in lower case, without its schema. Quoted is the table in a statement.
	Name, Quoted string
	// Schema also has the registry and the actions. It is quoted, with a dot behind it, or empty.
	Schema string
	// Fingerprint and Content report that it has the columns fingerprint and content_print.
	Fingerprint, Content bool
	// Lanes reports that it has the columns sekali_lane and sekali_type.
	Lanes bool
}
