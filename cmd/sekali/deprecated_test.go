package main

import (
	"strings"
	"testing"
)

func TestCommandsOfTheFirstReleaseStillWork(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	old := func(line string, exit int, says ...string) result {
		t.Helper()
		return d.call(strings.Fields(line+" --json --why x")...).wants(exit, append(says, "deprecated")...)
	}

	d.dead(1)
	old("dlq collect orders.stock.dlq --until-empty --concurrency 1", exitDone, `"collected":1`).line()
	old("dlq history 1", exitDone, `"what":"collected"`).line()
	old("dlq redrive 1 --cap -1", exitUsage, "must not be negative")
	old("dlq redrive 1 --batch 1 --ramp", exitLeft, `"sent":1`)
	old("dlq redrive 1 --cap 1 --dry-run", exitDone, `"parked":1`)

	d.publish(d.queue, "old", "x")
	d.publish(d.queue, "young", "x")
	d.processed("old", "young")
	d.exec(d.place.aged)
	old("hold orders.stock", exitDone, `"paused_by":"ada"`).line()
	old("inbox audit --limit 1", exitDone, `"act":"pause"`, `"inbox":"stock"`).line()
	old("inbox purge orders.stock --keep 24h --batch 1 --pause 1ms", exitDone, `"deleted":1`).line()
	old("inbox show orders.stock old young", exitDone, `"key":"old","found":false`, `"key":"young","found":true`)
	old("inbox rename orders.stock stock --deadline 1h --lock-wait 20m", exitFailed, "try again in 3h")

	if help := d.call("--help").out + d.call("dlq", "redrive", "--help").out; strings.Contains(help, "  hold ") ||
		strings.Contains(help, "--cap") {
		t.Errorf("the help shows deprecated names:\n%s", help)
	}
}
