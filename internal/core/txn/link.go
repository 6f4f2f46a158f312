package txn

// Link is embedded in an inbox. It shows our packages the isolation level of the store, and adds no exported name.
type Link struct{ isolation string }

// LinkTo returns the Link for the name of an isolation level.
func LinkTo(isolation string) Link { return Link{isolation} }

func (l Link) isolationName() string { return l.isolation }

// Linked is an *inbox.Inbox.
type Linked interface{ isolationName() string }

// IsolationOf names the level that the repositories of an inbox get, for the log.
func IsolationOf(inbox Linked) string { return inbox.isolationName() }
