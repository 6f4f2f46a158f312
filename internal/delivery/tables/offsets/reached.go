package offsets

import "database/sql"

// Reached says that the log had all offsets below Until, and that no leader after Epoch had written any of them. If
// Kafka says that a later epoch begins below Until, the log was truncated, however far it has grown since.
//
// It is a fact about the log, so it stays true when the position moves within that log. The zero value says nothing.
type Reached struct {
	Epoch int32
	Until int64
}

// With adds a further fact about the same log. A negative epoch, as from a server without epochs, adds nothing.
func (r Reached) With(epoch int32, until int64) Reached {
	if epoch < 0 || until == 0 {
		return r
	}

	return Reached{Epoch: max(r.Epoch, epoch), Until: max(r.Until, until)}
}

// DisprovedBy reports whether a record has replaced one of the records that r describes.
func (r Reached) DisprovedBy(offset int64, epoch int32) bool {
	return offset < r.Until && epoch > r.Epoch
}

const reachedColumns = "leader_epoch, epoch_until, epoch_version"

// storedReached has the values of reachedColumns.
type storedReached struct {
	epoch          sql.NullInt32
	until, version sql.NullInt64
}

// at returns the zero value unless the columns were written with this version of the row. An older release changes a row
// without knowing them, perhaps to accept another log.
func (s storedReached) at(version int64) Reached {
	if s.version.Int64 != version {
		return Reached{}
	}

	return Reached{Epoch: s.epoch.Int32, Until: s.until.Int64}
}
