package ctxkey

import "context"

// Suspects is the key under which a handler's context has a SuspectList.
type Suspects struct{}

// SuspectList collects the tables of ours that may be the reason if a run fails.
type SuspectList interface {
	Suspect(table Prober)
}

// Prober is one of our tables. Its values must be comparable.
type Prober interface {
	// Probe returns nil if the table accepts rows. It needs a connection, so it is called after the rollback.
	Probe(ctx context.Context) error
}
