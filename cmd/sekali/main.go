package main

import (
	"os"

	"github.com/sekali-mq/sekali/internal/ops/cli"
)

// release is set by the linker, see .goreleaser.yaml.
var release string

func main() { os.Exit(cli.Main(release)) }
