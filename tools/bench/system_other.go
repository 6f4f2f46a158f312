//go:build !linux

package main

import (
	"errors"
	"net"
	"syscall"
	"time"
)

// dieWithParent only keeps Ctrl-C from a child. The child notices the end of its parent by the end of its input.
func dieWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// processTime measures the calling process. No other is asked for, because findServer needs Linux's /proc.
func processTime(int) time.Duration {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used) // fails only for wrong arguments

	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// traffic counts nothing, so a report has no round trips.
type traffic struct{}

func readTraffic(int) traffic                  { return traffic{} }
func (traffic) roundTripsSince(traffic) uint64 { return 0 }

var errNoDelayLine = errors.New("added latency and cut connections need Linux: leave -trip out, or choose other rows with -only")

// delayLine cannot be made, because it needs epoll and the kernel's receive timestamps.
type delayLine struct{}

func newDelayLine(time.Duration, int) (*delayLine, error) { return nil, errNoDelayLine }
func (*delayLine) join(_, _ net.Conn) error               { return errNoDelayLine }
func (*delayLine) run()                                   {}
func (*delayLine) takeUsage() linkUsage                   { return linkUsage{} }
