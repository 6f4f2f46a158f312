package sqldb

import (
	"database/sql"
	"errors"
)

// Guard is a condition without arguments that must hold while a statement reads its rows. The statement selects
// Guard.Column, and scans it into Guard.Check, so the condition costs no round trip. The empty Guard always holds.
type Guard string

// ErrGuard is the error of a statement whose Guard does not hold. DB.Write does not repeat the transaction.
var ErrGuard = errors.New("the database has changed since this process has checked whether it is a copy")

// Column returns the expression to select.
func (g Guard) Column() string {
	if g == "" {
		return "TRUE"
	}

	return "(" + string(g) + ") IS TRUE"
}

// Check returns the target for the column. It fails the scan with ErrGuard.
func (Guard) Check() sql.Scanner { return guardCheck{} }

type guardCheck struct{}

func (guardCheck) Scan(value any) error {
	var holds sql.NullBool
	if err := holds.Scan(value); err != nil {
		return err
	}
	if !holds.Bool {
		return ErrGuard
	}

	return nil
}
