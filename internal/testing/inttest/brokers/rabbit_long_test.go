//go:build long && !race

package brokers

// With the race detector there is no restart, because the suite's TestReconnect has a race.
func init() { restart = true }
