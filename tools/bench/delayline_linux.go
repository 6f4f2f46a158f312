package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"strconv"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// delayLine forwards the packets of all connections on one thread. A delay counts from the kernel's receive timestamp,
// so a busy machine does not add to it. Go's timers are too coarse, and a sleeping thread for each connection would
// take the processors from what is measured.
type delayLine struct {
	delay time.Duration
	cut   int
	epoll int

	mu      sync.Mutex
	lanes   map[int32]*lane // by the socket that they read
	early   time.Duration   // makes up for the mean lateness of the thread
	held    [2]time.Duration
	packets [2]int
	trips   int

	buffer  [1 << 16]byte
	control [64]byte
}

// lane is one direction of a connection.
type lane struct {
	from, to  int
	direction int
	waiting   []packet
	asked     *bool // shared by both lanes: the last packet came from the client
}

// packet ends its connection if it has no data.
type packet struct {
	data    []byte
	arrived time.Time
}

func newDelayLine(delay time.Duration, cut int) (*delayLine, error) {
	epoll, err := unix.EpollCreate1(0)
	return &delayLine{delay: delay, cut: cut, epoll: epoll, lanes: make(map[int32]*lane)}, err
}

// join takes over both connections.
func (d *delayLine) join(client, server net.Conn) error {
	a, aErr := takeSocket(client)
	b, bErr := takeSocket(server)
	err := errors.Join(aErr, bErr)

	d.mu.Lock()
	defer d.mu.Unlock()
	asked := new(bool)
	for _, l := range []*lane{{from: a, to: b, asked: asked}, {from: b, to: a, direction: 1, asked: asked}} {
		d.lanes[int32(l.from)] = l
		err = errors.Join(err,
			unix.SetsockoptInt(l.from, unix.SOL_SOCKET, unix.SO_TIMESTAMPNS_NEW, 1),
			unix.EpollCtl(d.epoll, unix.EPOLL_CTL_ADD, l.from, &unix.EpollEvent{Events: unix.EPOLLIN, Fd: int32(l.from)}))
	}
	return err
}

// takeSocket removes a socket from Go's poller. It stays non-blocking.
func takeSocket(conn net.Conn) (socket int, err error) {
	defer conn.Close()
	raw, err := conn.(syscall.Conn).SyscallConn() //nolint:forcetypeassert // it is TCP
	if err != nil {
		return 0, err
	}
	failed := raw.Control(func(fd uintptr) { socket, err = unix.Dup(int(fd)) })
	return socket, errors.Join(failed, err)
}

// run looks at the sockets twice within a delay, and sends the packets that are due.
func (d *delayLine) run() {
	runtime.LockOSThread()
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, 1, 0, 0, 0)
	if d.delay > 0 {
		raisePriority()
	}

	tick := max(d.delay/2, 50*time.Microsecond)
	events := make([]unix.EpollEvent, 256)
	for timeout := -1; ; {
		n, _ := unix.EpollWait(d.epoll, events, timeout)
		began := time.Now()

		d.mu.Lock()
		for _, event := range events[:max(n, 0)] {
			d.receive(d.lanes[event.Fd])
		}
		timeout = -1
		arrivedBy := time.Now().Add(d.early - d.delay)
		for _, l := range d.lanes {
			if d.send(l, arrivedBy); len(l.waiting) > 0 {
				timeout = 0
			}
		}
		d.mu.Unlock()

		if rest := tick - time.Since(began); timeout == 0 && rest > 0 {
			sleep := unix.NsecToTimespec(int64(rest)) // a raw call, so that Go does not hand the processor over
			_, _, _ = unix.RawSyscall(unix.SYS_NANOSLEEP, uintptr(unsafe.Pointer(&sleep)), 0, 0)
		}
	}
}

// raisePriority asks for real-time priority; without the permission, checkLatency decides. All threads need it, because
// Go's scheduler and collector make one wait for another.
func raisePriority() {
	threads, _ := os.ReadDir("/proc/self/task")
	for _, thread := range threads {
		if id, err := strconv.Atoi(thread.Name()); err == nil {
			_ = unix.SchedSetAttr(id, &unix.SchedAttr{Policy: unix.SCHED_RR, Priority: 1}, 0)
		}
	}
}

func (d *delayLine) receive(l *lane) {
	n, stamped, _, _, err := unix.Recvmsg(l.from, d.buffer[:], d.control[:], 0)
	if errors.Is(err, unix.EAGAIN) || errors.Is(err, unix.EINTR) {
		return
	}

	p := packet{arrived: time.Now()}
	if stamp := d.control[unix.CmsgLen(0):]; stamped > 0 {
		p.arrived = time.Unix(int64(binary.NativeEndian.Uint64(stamp)), int64(binary.NativeEndian.Uint64(stamp[8:])))
	}
	if n > 0 && (d.cut == 0 || rand.IntN(d.cut) > 0) {
		p.data = bytes.Clone(d.buffer[:n])
		d.countTrip(l)
	} else {
		_ = unix.EpollCtl(d.epoll, unix.EPOLL_CTL_DEL, l.from, nil)
	}
	l.waiting = append(l.waiting, p)
}

// countTrip counts the first packet of each answer.
func (d *delayLine) countTrip(l *lane) {
	fromClient := l.direction == 0
	if *l.asked && !fromClient {
		d.trips++
	}
	*l.asked = fromClient
}

func (d *delayLine) send(l *lane, arrivedBy time.Time) {
	for len(l.waiting) > 0 && l.waiting[0].arrived.Before(arrivedBy) {
		p := &l.waiting[0]
		held := time.Since(p.arrived)
		n, err := unix.Write(l.to, p.data)
		switch {
		case errors.Is(err, unix.EAGAIN), errors.Is(err, unix.EINTR):
			return
		case err != nil, p.data == nil:
			d.close(l)
		case n < len(p.data):
			p.data = p.data[n:]
		default:
			d.early = min(d.early+(held-d.delay)/32, d.delay*3/4)
			d.held[l.direction] += held
			d.packets[l.direction]++
			l.waiting = l.waiting[1:]
		}
	}
}

func (d *delayLine) close(l *lane) {
	l.waiting = nil
	for _, socket := range []int{l.from, l.to} {
		delete(d.lanes, int32(socket))
		_ = unix.Close(socket)
	}
}

// takeUsage starts a new count. The added latency is how long a packet was held on average, summed over both directions.
func (d *delayLine) takeUsage() (usage linkUsage) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for direction, held := range d.held {
		usage.Added += held / time.Duration(max(1, d.packets[direction]))
	}
	usage.RoundTrips = d.trips

	d.held = [2]time.Duration{}
	d.packets = [2]int{}
	d.trips = 0
	return usage
}
