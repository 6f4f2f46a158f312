package sqldb

import "sync"

// Mutex is a lock that may be held during a database request. Its zero value is unlocked.
//
// In a testing/synctest bubble, time does not advance while a goroutine waits for a sync.Mutex, so the owner's request
// would never end. A goroutine that waits for this lock lets time advance.
type Mutex struct {
	mu       sync.Mutex
	unlocked sync.Cond
	locked   bool
}

// Lock waits until m is free, and locks it.
func (m *Mutex) Lock() {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.unlocked.L == nil {
		m.unlocked.L = &m.mu
	}
	for m.locked {
		m.unlocked.Wait()
	}
	m.locked = true
}

// Unlock frees m.
func (m *Mutex) Unlock() {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.locked = false
	m.unlocked.Signal()
}
