package memory

import (
	"context"
	"log/slog"
	"os"
	"sync"
)

// spoolLimit is the part of Limit up to which waiting bodies stay in memory. The rest is for the bodies that run.
const spoolLimit = Limit / 2

// disk is locked while a Spool writes or reads a file.
var disk sync.RWMutex

// AwaitSpools returns when no Spool waits for its disk. Call it before each read from the socket of a client library
// that buffers deliveries without limit, or a network that is faster than the disk would fill that buffer.
func AwaitSpools() {
	disk.RLock()
	disk.RUnlock() //nolint:staticcheck // it only waits
}

// Spool is a queue for the messages that a broker has sent ahead. It keeps their bodies in temporary files if they do not
// fit into memory, and gives each message its body back when it is next.
//
// A broker sends its whole prefetch at once, and there is no harmless way to refuse a part of it. A returned message
// loses its place, and comes closer to its delivery limit. A socket that is not read holds up the other queues of the
// connection, until the broker closes it. The messages are not acknowledged yet, so the files need not survive a crash.
type Spool[T any] struct {
	// Body returns the only reference to the body of a message.
	Body func(msg *T) *[]byte
	// Drop gets the messages that the spool has taken, but will not pass on. They may lack their bodies.
	Drop func(msg T)
	// Arrived sees each message as soon as the spool has it. It may be nil.
	Arrived func(msg *T)
	Logger  *slog.Logger
}

// Start takes each message from in as soon as it comes, and passes it on in the same order. The result is closed after
// the last message, when ctx ends, or when a file cannot be read.
func (s Spool[T]) Start(ctx context.Context, in <-chan T) <-chan T {
	out := make(chan T)
	go func() {
		run := &spooling[T]{Spool: s}
		err := run.pass(ctx, in, out)
		run.dropWaiting()
		close(out)

		if err != nil {
			s.Logger.ErrorContext(ctx, "a prefetched message cannot be read from its temporary file, so the broker must "+
				"deliver it again: check the disk of TMPDIR", "err", err)
			s.dropArrivals(ctx, in)
		}
	}()

	return out
}

// dropArrivals keeps the sender from waiting for a spool that has failed.
func (s Spool[T]) dropArrivals(ctx context.Context, in <-chan T) {
	for {
		select {
		case msg, open := <-in:
			if !open {
				return
			}
			s.Drop(msg)
		case <-ctx.Done():
			return
		}
	}
}

// spooling is the state of a started Spool. Only its goroutine uses it.
type spooling[T any] struct {
	Spool[T]

	waiting []spooled[T]
	account Account
	warned  bool
}

type spooled[T any] struct {
	msg     T
	file    *bodyFile // nil while msg has its body
	counted int       // the bytes in the account
}

func (s *spooling[T]) pass(ctx context.Context, in <-chan T, out chan<- T) error {
	for in != nil || len(s.waiting) > 0 {
		var next T
		var offer chan<- T // nil while nothing waits
		if len(s.waiting) > 0 {
			if err := s.load(&s.waiting[0]); err != nil {
				return err
			}
			next = s.waiting[0].msg
			offer = out
		}

		select {
		case msg, open := <-in:
			if open {
				s.add(msg)
			} else {
				in = nil
			}
		case offer <- next:
			s.removeFirst()
		case <-ctx.Done():
			return nil
		}
	}

	return nil
}

func (s *spooling[T]) add(msg T) {
	s.waiting = append(s.waiting, spooled[T]{msg: msg})
	last := &s.waiting[len(s.waiting)-1]
	if s.Arrived != nil {
		s.Arrived(&last.msg)
	}
	body := s.Body(&last.msg)

	if s.account.takeWithin(spoolLimit, len(*body)) {
		last.counted = len(*body)
		return
	}

	file, err := writeBody(*body)
	if err == nil {
		last.file = file
		*body = nil
	} else if !s.warned {
		s.warned = true
		s.Logger.Warn("large prefetched messages stay in memory, because a temporary file cannot be written: "+
			"set TMPDIR to a folder on a disk, or lower the prefetch", "err", err)
	}
}

// load gives a message its body back.
func (s *spooling[T]) load(w *spooled[T]) error {
	if w.file == nil {
		return nil
	}

	body, err := w.file.read()
	if err != nil {
		return err
	}
	*s.Body(&w.msg) = body
	w.file.remove()
	w.file = nil

	return nil
}

func (s *spooling[T]) removeFirst() {
	s.account.Release(s.waiting[0].counted)
	s.waiting[0] = spooled[T]{} // the array must not keep the body alive
	if len(s.waiting) == 1 {
		s.waiting = s.waiting[:0] // the next message reuses the array
	} else {
		s.waiting = s.waiting[1:]
	}
}

func (s *spooling[T]) dropWaiting() {
	for len(s.waiting) > 0 {
		first := s.waiting[0]
		s.removeFirst()
		if first.file != nil {
			first.file.remove()
		}
		s.Drop(first.msg)
	}
}

// bodyFile is a temporary file with one body. Except on Windows it has no name, so even a crash leaves nothing behind.
type bodyFile struct {
	file    *os.File
	size    int
	hasName bool
}

func writeBody(body []byte) (*bodyFile, error) {
	disk.Lock()
	defer disk.Unlock()

	file, err := os.CreateTemp("", "sekali-body-")
	if err != nil {
		return nil, err
	}

	f := &bodyFile{file: file, size: len(body)}
	f.hasName = os.Remove(file.Name()) != nil
	if _, err := file.Write(body); err != nil {
		f.remove()
		return nil, err
	}

	return f, nil
}

func (f *bodyFile) read() ([]byte, error) {
	disk.Lock()
	defer disk.Unlock()

	body := make([]byte, f.size)
	_, err := f.file.ReadAt(body, 0)

	return body, err
}

func (f *bodyFile) remove() {
	_ = f.file.Close() // nothing reads it again
	if f.hasName {
		_ = os.Remove(f.file.Name())
	}
}
