package history

import (
	"context"
	"slices"
	"time"
)

// EraseErrors deletes the recorded errors of all consumers, and keeps their counts. An error can name a customer without
// quotes, and nothing says which messages it came from. One that still occurs is back after the next heartbeat.
//
// The rows remember the time, because running instances have up to a heartbeat of errors that are not written yet.
func (r *Recorder) EraseErrors(ctx context.Context) error {
	if r.store == nil {
		return ErrNoStore
	}
	stored, err := r.store.ReadHistory(ctx)
	if err != nil {
		return err
	}

	var consumers []string
	for _, running := range stored.Running {
		consumers = append(consumers, running...)
	}
	for _, row := range stored.Rows {
		if rec, err := decode(row); len(rec.errors) > 0 || err != nil {
			consumers = append(consumers, row.Consumer)
		}
	}
	if len(consumers) == 0 {
		return nil
	}
	slices.Sort(consumers)

	return r.store.UpdateHistory(ctx, slices.Compact(consumers), func(now time.Time, rows []Row) InstanceRow {
		for i, row := range rows {
			rec, _ := decode(row) // a damaged row starts anew
			rec.errors = nil
			rec.backlog.ErasedAt = now.UTC()
			rows[i] = rec.encode(row.Consumer)
		}

		return InstanceRow{}
	})
}
