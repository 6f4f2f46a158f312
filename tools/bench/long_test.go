//go:build long

package main

func init() {
	runs = append(runs,
		"bench -rounds 1 -messages 200 -turn 64 -only . -tolerance inf",
		"bench -messages 640 -only ^pgx$ -trip 500us -tolerance inf",
		"purge -claims 5000", "redrive -ramp -messages 200 -kills 2", "soak -for 4s",
		"bench -messages 640 -only ^pgx$ -against HEAD",
		"growth -claims 30000 -rounds 1 -messages 500", "keep -rounds 1 -messages 200",
		"backlog -small 200 -large 2000 -for 2s",
		"storm -for 10s -store pginbox", "storm -for 10s -store pginbox-pgx", "storm -for 10s -store mysqlinbox",
		"storm -for 5s -store sqliteinbox",
		"storm -for 5s -store pgxinbox", "storm -for 5s -store pgxinbox-queue", "redrive -messages 200 -kills 2")
}
