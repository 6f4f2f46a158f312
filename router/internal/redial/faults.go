// Package redial keeps a transport connected, and knows which of its connections do not work.
package redial

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Faults are the faults of all connections to one broker. It is safe for concurrent use.
type Faults struct {
	// Product names the broker in logs and errors.
	Product string
	Logger  *slog.Logger

	mu    sync.Mutex
	texts map[*Fault]string
	// inDatabase has the keys of texts that are no fault of the broker.
	inDatabase map[*Fault]bool
}

// Err returns the present faults, or nil.
func (f *Faults) Err() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.texts) == 0 {
		return nil
	}

	err := errors.New(strings.Join(slices.Sorted(maps.Values(f.texts)), "\n"))
	if len(f.inDatabase) == len(f.texts) {
		return history.InDatabase(err)
	}

	return err
}

// Fault is the state of one connection. It logs changes. One goroutine at a time may use it.
type Fault struct {
	Of *Faults
	// What is the purpose of the connection, as in "publishing events".
	What string
	// Minor keeps the fault out of Faults.Err.
	Minor bool

	last string
}

// Set records why the connection does not work.
func (f *Fault) Set(err error) {
	if text := fmt.Sprintf("%s, %s: %v", f.Of.Product, f.What, err); text != f.last {
		f.Of.Logger.Warn("the connection to "+f.Of.Product+" does not work, and is made again", "for", f.What, "err", err)
		f.Tell(text)
	}
}

// IsSet reports whether there is a fault.
func (f *Fault) IsSet() bool { return f.last != "" }

// Recovered removes the fault.
func (f *Fault) Recovered() {
	if f.IsSet() {
		f.Of.Logger.Info("connected to "+f.Of.Product+" again", "for", f.What)
		f.Tell("")
	}
}

// Tell replaces the fault without a log line. An empty text removes it.
func (f *Fault) Tell(text string) { f.tell(text, false) }

// TellCause is Tell for a fault whose cause may be marked by history.InDatabase.
func (f *Fault) TellCause(text string, cause error) { f.tell(text, history.IsInDatabase(cause)) }

func (f *Fault) tell(text string, inDatabase bool) {
	f.Of.mu.Lock()
	defer f.Of.mu.Unlock()

	if f.Of.texts == nil {
		f.Of.texts = make(map[*Fault]string)
		f.Of.inDatabase = make(map[*Fault]bool)
	}
	delete(f.Of.inDatabase, f)
	if f.last = text; text == "" || f.Minor {
		delete(f.Of.texts, f)
	} else {
		f.Of.texts[f] = text
		if inDatabase {
			f.Of.inDatabase[f] = true
		}
	}
}
