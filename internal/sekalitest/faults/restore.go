package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// trigger has the statements that turn a trigger off and on. It could forbid a restore, or change its rows.
type trigger struct{ off, on string }

func (d *database) listTriggers(ctx context.Context) error {
	found, err := d.query(ctx, d.triggers)
	if err != nil {
		return err
	}

	for _, row := range found.rows {
		name, tr := row[0], trigger{off: row[1], on: row[2]}
		if strings.HasPrefix(tr.on, "SHOW ") { // only this has the exact text on MySQL
			shown, err := d.query(ctx, tr.on)
			if err != nil {
				return err
			}
			tr.on = shown.rows[0][2]
		}
		if i := slices.IndexFunc(d.tables, func(t *table) bool { return t.name == name }); i >= 0 {
			d.tables[i].triggers = append(d.tables[i].triggers, tr)
		}
	}
	return nil
}

// startTest removes what an earlier test left, and forgets which tables it touched.
func (d *database) startTest(ctx context.Context) error {
	if !d.used {
		d.used = true
		return nil
	}

	for more := true; more; {
		err := d.reset(ctx)
		if err == nil {
			more, err = d.findTouched(ctx)
		}
		if err != nil {
			return err
		}
	}
	for _, t := range d.tables {
		t.touched = false
	}
	return nil
}

// reset makes the touched tables as they were after the seed. Sequences go on, as they do after a rollback. A
// restore may cascade to other tables, so they are compared again.
func (d *database) reset(ctx context.Context) error {
	for range len(d.tables) {
		now, err := d.read(ctx)
		if err != nil {
			return err
		}

		changed := slices.DeleteFunc(slices.Clone(d.tables), func(t *table) bool { return now[t.plain].equal(d.seed[t.plain]) })
		if len(changed) == 0 {
			break
		}
		if err := d.restoreWithoutTriggers(ctx, changed); err != nil {
			return fmt.Errorf("restore the tables after a run: %w", err)
		}
	}
	return nil
}

func (d *database) restoreWithoutTriggers(ctx context.Context, changed []*table) (err error) {
	var off []trigger
	defer func() {
		for _, tr := range off {
			_, failed := d.direct.ExecContext(ctx, tr.on)
			err = errors.Join(err, failed)
		}
	}()

	for _, t := range changed {
		for _, tr := range t.triggers {
			if _, err := d.direct.ExecContext(ctx, tr.off); err != nil {
				return err
			}
			off = append(off, tr)
		}
	}
	return d.restoreAll(ctx, changed)
}

func (d *database) restoreAll(ctx context.Context, changed []*table) error {
	tx, err := d.direct.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }()
	if _, err := tx.ExecContext(ctx, d.restore); err != nil {
		return err
	}
	for _, t := range changed {
		if _, err := tx.ExecContext(ctx, "DELETE FROM "+t.from); err != nil {
			return err
		}
	}
	for _, t := range changed {
		if t.copy == "" {
			continue
		}
		columns := strings.Join(t.columns, ", ")
		if _, err := tx.ExecContext(ctx, "INSERT INTO "+t.name+" ("+columns+")"+d.insert+" SELECT "+columns+" FROM "+t.copy); err != nil {
			return err
		}
	}
	return tx.Commit()
}
