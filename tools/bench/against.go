package main

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

func init() {
	commands["bench-worker"] = command{"", benchWorker}
}

// buildAgainst compiles today's benchmark in a copy of the commit $1, in the folder $2, and prints the program's path.
// The path is the same for each run, so that Go's build cache applies.
const buildAgainst = `set -euo pipefail
top=$(git rev-parse --show-toplevel)
commit=$(git rev-parse --verify --end-of-options "$1^{commit}")
mkdir -p "$2/$commit" && cd "$2/$commit"
git -C "$top" archive "$commit" | tar -x
rm -r tools/bench && cp -r "$top/tools/bench" tools/bench
[ -d router/artemis ] || rm tools/bench/artemis.go
[ -d router/kafka ] || rm tools/bench/kafka*.go
[ -d internal/transport/mill ] || rm tools/bench/watermill.go
[ -d internal/core ] || sed -i.bak -E 's#(sekali/internal/)[a-z/]+/#\1#' tools/bench/*.go # its packages have no layers
GOWORK=off go build -C tools/bench -buildvcs=false -o "$PWD/bench"
echo "$PWD/bench"`

// lacks reports whether a commit has no such folder. An unknown commit is left for the build to report.
func lacks(ctx context.Context, commit, folder string) bool {
	out, err := exec.CommandContext(ctx, "git", "ls-tree", "--full-tree", "--end-of-options", commit, folder).Output()
	return err == nil && len(out) == 0
}

// baseline is this benchmark, built with the Sekali of another commit. It has its own process, databases and queues,
// and is idle while the checkout is measured.
type baseline struct {
	*child

	commit string
}

// measurement asks a baseline for one trial.
type measurement struct {
	System, Place string
	Messages      int
}

func startBaseline(ctx context.Context, t *tool, commit string, trip time.Duration) baseline {
	cache, err := os.UserCacheDir()
	t.must(err)
	build := exec.CommandContext(ctx, "bash", "-c", buildAgainst, "build", commit, filepath.Join(cache, "sekali", "bench"))
	build.Stderr = os.Stderr
	program, err := build.Output()
	if err != nil {
		t.Fatalf("build the benchmark against %s: %v", commit, err)
	}

	c, err := startProgram(strings.TrimSpace(string(program)), os.Stderr, "bench-worker", "-json", "-trip", trip.String())
	t.must(err)
	t.Cleanup(func() { _ = c.end.Close(); _ = c.Wait() }) // it drops its databases

	return baseline{c, commit}
}

// benchWorker measures what its parent asks for, and answers when it has. Its report follows at the end of the input.
func benchWorker(ctx context.Context, t *tool) {
	trip := t.flags.Duration("trip", 0, "as for bench")
	t.parse()

	r, in, out := newRig(t, *trip), json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for m := (measurement{}); in.Decode(&m) == nil; {
		i := slices.IndexFunc(systems, func(s system) bool { return s.name == m.System })
		r.run(ctx, t, trial{systems[i], m.Place}, m.Messages)
		t.must(out.Encode(m))
	}
}

func (b baseline) run(t *tool, c trial, messages int) {
	m := measurement{c.name, c.place, messages}
	t.must(b.in.Encode(m))
	if err := b.out.Decode(&m); err != nil {
		t.Fatalf("%s has not measured %s: %v", b.commit, c.name, err)
	}
}

// compare ends the baseline, and leads the report with the ratios of each round. The rate decides; processor time and
// allocations vary less, and tell a loss from noise.
func (b baseline) compare(t *tool, all []trial) {
	var then, ratios report
	t.must(b.end.Close())
	t.must(b.out.Decode(&then))
	for _, fault := range then.Faults {
		t.faultf("%s: %s", b.commit, fault)
	}

	for _, kind := range []string{"", ", processor time", ", allocations"} {
		for _, c := range all {
			name := c.label(c.name) + kind
			for round, value := range t.figure(name).Rounds {
				ratios.add("ratio, "+name+" to "+b.commit, value/then.figure(name).Rounds[round], "")
			}
		}
	}

	for _, f := range then.Figures {
		f.Name = b.commit + ", " + f.Name
	}
	t.Figures = slices.Concat(ratios.Figures, t.Figures, then.Figures)
}
