//go:build long

package main

import "testing"

func TestTwentyKillsBehindPgBouncer(t *testing.T) {
	for _, driver := range []string{"postgres", "pgx"} {
		t.Run(driver, func(t *testing.T) { sellBehindPgBouncer(t, driver, 1000, 20) })
	}
}
