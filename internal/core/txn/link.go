package txn

// Link is embedded in an inbox. It shows our packages the isolation level of the store, and adds no exported name.
type Link struct{ isolation, missing string }

// LinkTo returns the Link with the results of IsolationOf and MissingIsolation.
func LinkTo(isolation, missing string) Link { return Link{isolation, missing} }

func (l Link) isolationLink() Link { return l }

// Linked is an *inbox.Inbox.
type Linked interface{ isolationLink() Link }

// IsolationOf names the level that the repositories of an inbox get, for the log.
func IsolationOf(inbox Linked) string { return inbox.isolationLink().isolation }

// MissingIsolation returns the code that makes the store of an inbox SERIALIZABLE, or "" if it needs no declaration.
func MissingIsolation(inbox Linked) string { return inbox.isolationLink().missing }
