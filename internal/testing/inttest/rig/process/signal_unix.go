//go:build unix

package process

import (
	"os/exec"
	"syscall"
)

func send(cmd *exec.Cmd, s syscall.Signal) error {
	if cmd.SysProcAttr != nil && cmd.SysProcAttr.Setpgid {
		return syscall.Kill(-cmd.Process.Pid, s)
	}

	return cmd.Process.Signal(s)
}
