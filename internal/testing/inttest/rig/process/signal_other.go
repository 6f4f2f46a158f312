//go:build !unix

package process

import (
	"os/exec"
	"syscall"
)

func send(cmd *exec.Cmd, s syscall.Signal) error { return cmd.Process.Signal(s) }
