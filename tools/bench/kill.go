package main

import (
	"context"
	"encoding/json"
	"io"
	"os"
)

func init() { commands["bench-victim"] = command{"", consumeUntilKilled} }

// afterKill returns the system as it runs in the minutes after another instance was killed. Its peer stays the same,
// because a hand-written consumer keeps no record of crashes.
func (s system) afterKill() system {
	s.name += ", after a kill"
	s.killed = true

	return s
}

// victimConfig is the input of the process that is killed.
type victimConfig struct{ System, Database, Broker, Queue string }

// killConsumer lets another process handle the first messages of the backlog, and kills it while it holds the next ones.
func (v *variant) killConsumer(ctx context.Context) {
	t := v.t
	victim, err := start(os.Stderr, "bench-victim")
	t.must(err)
	t.Cleanup(func() { _ = victim.Process.Kill() })

	t.must(victim.in.Encode(victimConfig{v.system.name, v.work.Database, v.work.Broker, v.work.Queue}))
	t.must(victim.out.Decode(new(clientUsage)))
	t.must(victim.Process.Kill())
	_ = victim.Wait() // reports the signal

	t.must(v.database.db.QueryRowContext(ctx, "SELECT sum(n) FROM effects").Scan(&v.taken))
}

// consumeUntilKilled answers after one turn. Its consumer then waits at the gate, with messages that it has not acknowledged.
func consumeUntilKilled(ctx context.Context, t *tool) {
	var config victimConfig
	t.must(json.NewDecoder(os.Stdin).Decode(&config))

	s := systemNamed(config.System)
	v := &variant{t: t, system: s, work: s.newWork(config.Database)}
	v.work.Broker = config.Broker
	v.work.Queue = config.Queue

	running, _ := v.start(ctx)
	t.must(json.NewEncoder(os.Stdout).Encode(v.turn(running, workers)))
	_, _ = io.Copy(io.Discard, os.Stdin)
}
