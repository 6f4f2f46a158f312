package faults

import (
	"reflect"
	"runtime"
	"runtime/pprof"
	"strconv"
	"strings"
)

// This file reads stack traces, see ADR 19.

// here finds the user's line on the stack of this goroutine.
func here() site {
	var pcs [128]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])])
	var t trace
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		switch {
		case strings.HasPrefix(f.Function, kit+"call"): // the handler was called here
			return t.inHandler()
		case isEntry(f.Function), t.user.file == "" && isOwnSender(f.Function):
			return site{} // the inbox
		}
		t.add(f.Function, f.File+":"+strconv.Itoa(f.Line))
	}
	if t.user.file == "" { // as in: go db.Exec(...)
		t.add(creator())
	}
	return t.onGoroutine()
}

// isEntry reports whether a func is where a test enters the kit. The frames beyond it are not the handler's.
func isEntry(function string) bool {
	name, ok := strings.CutPrefix(function, kit)
	return ok && (strings.HasPrefix(name, "Once") || strings.HasPrefix(name, "(*App)") || strings.HasPrefix(name, "(*Place)"))
}

// isOwnSender reports whether a func sends statements of Sekali's own: the ledger, which records a request of the handler,
// and the stack, which runs on a goroutine of Watermill.
func isOwnSender(function string) bool {
	return strings.HasPrefix(function, module+"middleware/calls.") || strings.HasPrefix(function, module+"internal/delivery/stack.")
}

// creator returns the func that started this goroutine, and its line.
func creator() (function, at string) {
	stack := make([]byte, 64<<10)
	_, last, ok := strings.Cut(string(stack[:runtime.Stack(stack, false)]), "\ncreated by ")
	if !ok {
		return "", ""
	}
	function, at, _ = strings.Cut(last, "\n\t")
	function, _, _ = strings.Cut(function, " in goroutine")
	at, _, _ = strings.Cut(at, " +0x")
	return function, strings.TrimSpace(at)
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
		if s, ok := siteIn(group, inside != ""); ok {
			all = append(all, s)
		}
	}
	return all
}

// siteIn reads one stack of a goroutine profile. Goroutines that run only dependencies are left out: drivers and pools
// start some that outlive a handler.
// If it is a stack that sends a statement, so are those of Sekali's own.
func siteIn(stack string, sends bool) (s site, ok bool) {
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
		case isEntry(function): // which makes the handler
			return t.user, t.user.file != ""
		case sends && t.user.file == "" && isOwnSender(function):
			return site{}, false
		}
		t.add(function, at)
	}

	s = t.user
	s.goroutine = true
	return s, s.file != "" || strings.Contains(stack, "database/sql.(*DB).Exec") // as in: go db.Exec(...)
}

// standardFolder holds the standard library. It is empty in a binary that was built with -trimpath.
var standardFolder = func() string {
	f, _ := runtime.CallersFrames([]uintptr{reflect.ValueOf(strings.ToLower).Pointer() + 1}).Next()
	return strings.TrimSuffix(f.File, "strings/strings.go")
}()
