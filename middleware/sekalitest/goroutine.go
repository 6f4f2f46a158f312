package sekalitest

import (
	"fmt"
	"runtime/pprof"
	"strconv"
	"strings"
	"time"
)

// label marks the goroutines of a handler. Those that it starts inherit the mark.
const label = "sekalitest"

// mark is the value of the label in one test.
func (w *wire) mark() string { return fmt.Sprintf("%p", w) }

const (
	// patience limits the wait for goroutines that a handler left behind. One of them may wait for a lock.
	patience = lockWait + time.Second
	// quiet is the wait if the handler has goroutines that never end.
	quiet = 3 * lateBy
)

// wait returns when no goroutine of the handler runs any more, or after a while.
func (w *wire) wait() {
	limit := patience
	if w.lasting.Load() {
		limit = quiet
	}
	for end := time.Now().Add(limit); ; {
		began := time.Now()
		if len(w.goroutines("")) == 0 {
			return
		}
		if time.Now().After(end) {
			w.lasting.Store(true)
			return
		}
		// A look stops all tests of the process for a moment. But the Deadline of the handler runs meanwhile.
		time.Sleep(min(10*time.Since(began), time.Until(end), 5*lateBy))
	}
}

// sender finds out which line of a handler waits for pgx. It is the inbox if there is none.
func (w *wire) sender() site {
	if all := w.goroutines("/pgconn."); len(all) > 0 {
		return all[0]
	}
	return site{}
}

// goroutines returns where goroutines of the handler are that run code of the user, and a func whose
// name contains inside.
func (w *wire) goroutines(inside string) (all []site) {
	var profile strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&profile, 1)
	for group := range strings.SplitSeq(profile.String(), "\n\n") {
		if !strings.Contains(group, strconv.Quote(label)+":"+strconv.Quote(w.mark())) || !strings.Contains(group, inside) {
			continue
		}
		if s, ok := siteIn(group); ok {
			all = append(all, s)
		}
	}
	return all
}

// siteIn reads one stack of a goroutine profile. Goroutines that run only dependencies are left out: drivers and pools
// start some that outlive a handler.
func siteIn(stack string) (s site, ok bool) {
	var t trace
	for line := range strings.Lines(stack) {
		// #	0x4a	shop.handle.func1+0x2a	/home/me/shop/stock.go:31
		f := strings.FieldsFunc(strings.TrimSpace(line), func(r rune) bool { return r == '\t' })
		if len(f) < 4 || f[0] != "#" {
			continue
		}

		function, at := f[2], f[len(f)-1]
		switch {
		case strings.HasPrefix(function, kit+"call"):
			return t.inHandler(), true
		case strings.HasPrefix(function, kit+"Once"): // which makes the handler
			return t.user, t.user.file != ""
		}
		t.add(function, at)
	}

	s = t.user
	s.goroutine = true
	return s, s.file != "" || strings.Contains(stack, "database/sql.(*DB).Exec") // as in: go db.Exec(...)
}
