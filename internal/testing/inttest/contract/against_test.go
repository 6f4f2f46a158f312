//go:build against

package contract

import "testing"

// The program of the flag -against has no Watermill application, which would not compile against each release.

func onStock(string) func(*testing.T, site) *server { return nil }

func watermillOn(string) entry { return nil }

// startNATS is never called in the program, and its server takes a minute to compile.
func startNATS(*testing.T) *server { return nil }

func (settings) shortenTimers() {}
