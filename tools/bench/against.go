package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// buildAgainst compiles today's benchmark in a copy of the commit $1, in the folder $2, and prints the program's path.
// The path is the same for each run, so that Go's build cache applies.
const buildAgainst = `set -euo pipefail
top=$(git rev-parse --show-toplevel)
commit=$(git rev-parse --verify --end-of-options "$1^{commit}")
mkdir -p "$2/$commit" && cd "$2/$commit"
[ -e .extracted ] || git -C "$top" archive "$commit" | tar -x
touch .extracted
rm -rf tools/bench && cp -r "$top/tools/bench" tools/bench
rm -f tools/bench/{storm,worker,manners,kafka_lanes*,backlog*,operations*}.go # no row needs them, and they follow today's interfaces
rm tools/bench/{rivals,river,dbos}.go # peers run in the checkout, and the commit's go.mod may lack their libraries
[ -e middleware/attach.go ] || rm tools/bench/attach.go
[ -d router/artemis ] || rm tools/bench/artemis.go
[ -d router/sekaliamqp ] || rm tools/bench/{conversion,sekaliamqp}.go
[ -d router/kafka ] || rm tools/bench/kafka*.go
[ -e router/rabbit/marshaler_text.go ] || sed -i.bak -e '/rabbit[.]TextHeaders/d' -e '/router.rabbit"/d' tools/bench/watermill.go
[ -e router/service/watermill_loss.go ] || sed -i.bak '/config[.]AllowLoss/d' tools/bench/watermill.go
grep -qs 'func NoLane' router/service/*.go || sed -i.bak '/service[.]NoLane/d' tools/bench/watermill.go
[ -e router/service/watermill.go ] || rm tools/bench/watermill.go
for package in $(grep -ohE 'sekali/internal/[a-z/]+' tools/bench/*.go | sort -u | cut -d/ -f2-); do # it may be in another folder
  [ -d "$package" ] || sed -i.bak "s#sekali/$package\"#sekali/$(find internal -type d -name "${package##*/}" | head -1)\"#" tools/bench/*.go
done
GOWORK=off go build -C tools/bench -buildvcs=false -o "$PWD/bench"
echo "$PWD/bench"`

// lacks reports whether a commit has no such folder or file. An unknown commit is left for the build to report.
func lacks(ctx context.Context, commit, folder string) bool {
	out, err := exec.CommandContext(ctx, "git", "ls-tree", "--full-tree", "--end-of-options", commit, folder).Output()
	return err == nil && len(out) == 0
}

// buildBaseline returns the path of this program, built with the Sekali of another commit.
func buildBaseline(ctx context.Context, t *tool, commit string) string {
	cache, err := os.UserCacheDir()
	t.must(err)
	build := exec.CommandContext(ctx, "bash", "-c", buildAgainst, "build", commit, filepath.Join(cache, "sekali", "bench"))
	build.Stderr = os.Stderr
	program, err := build.Output()
	if err != nil {
		t.Fatalf("build the benchmark against %s: %v", commit, err)
	}

	return strings.TrimSpace(string(program))
}
