//go:build long

package keys

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os/exec"
	"strconv"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestEachEventRunsOnceBesideTheRelease(t *testing.T) {
	program := release.Build(t, release.Previous, "testdata/consumer")

	everyStore(t, func(s *store) {
		boxes := map[string]*inbox.Inbox{"claims": s.box}
		if s.kind != "redis" {
			s.must(calls.Migrate(s.Context(), s.db))
			ledger, err := calls.Open(s.Context(), s.db)
			s.must(err)
			boxes["calls"], err = ledger.Inbox(s.box, nil, "", calls.Config{})
			s.must(err)
		}

		previous := startRelease(s, program)
		for kind, box := range boxes {
			run := func(name string, scenario func(*rig)) {
				s.Run(kind+"/"+name, func(t *testing.T) {
					r := newRig(t, box)
					r.sendPrevious = func(m sent) error { return previous.send(r, kind == "calls", m) }
					scenario(r)
				})
			}

			for name, scenario := range collisions {
				if name != "copies" { // it needs the claim of an alias, which no release after format 8 writes
					run(name, scenario)
				}
			}
			run("deploy and rollback", deployAndRollBack)
			run("at once", copiesOnBoth)
			run("drawn", func(r *rig) { drawn(r, r.sendPrevious) })
			if kind == "claims" {
				run("forget", forgetOne)
			}
		}
	})
}

// instance is a process of the release. It handles one message at a time.
type instance struct {
	input   *json.Encoder
	results *bufio.Scanner
}

func startRelease(s *store, program string) instance {
	cmd := exec.CommandContext(s.Context(), program, s.kind, s.address, rule)
	cmd.Stderr = s.Output()
	input, err := cmd.StdinPipe()
	s.must(err)
	output, err := cmd.StdoutPipe()
	s.must(err)

	s.must(cmd.Start())
	s.Cleanup(func() { _ = cmd.Wait() }) // the end of the test's context kills it
	return instance{json.NewEncoder(input), bufio.NewScanner(output)}
}

func (in instance) send(r *rig, makesCalls bool, s sent) error {
	d := map[string]any{"Consumer": r.name, "Calls": makesCalls, "ID": s.ID, "Headers": s.Headers, "Body": s.Body}
	if err := in.input.Encode(d); err != nil {
		return err
	}

	in.results.Scan()
	switch result := in.results.Text(); result {
	case "ran":
		r.runs.Add(1)
	case "duplicate":
	case "conflict":
		return inbox.ErrConflict
	case "later":
		return &inbox.Error{Class: driver.Transient, Err: driver.ErrBusy}
	default:
		return fmt.Errorf("the release says %q", result)
	}
	return nil
}

func deployAndRollBack(r *rig) {
	for _, s := range forms(r.t, "up") {
		r.ran(1, r.sendPrevious(s), r.send(s))
	}

	for _, s := range append(forms(r.t, "down"), knative("/north", "16")) {
		r.ran(1, r.send(s), r.sendPrevious(s), r.send(s))
	}

	// Only a message whose key is in its headers keeps that key with another body.
	for _, s := range []sent{forms(r.t, "down")[0], knative("/north", "16")} {
		s.Body = []byte("other")
		r.refused(inbox.ErrConflict, r.sendPrevious(s))
	}

	// Events of different sources share their alias.
	north, south, east := knative("/north", "17"), knative("/south", "17"), knative("/east", "17")
	r.ran(1, r.sendPrevious(north), r.send(north))
	r.ran(1, r.send(south), r.sendPrevious(south))
	r.ran(1, r.sendPrevious(east), r.send(east))

	// An alias is the key of another event with the same body.
	r.ran(2, r.send(upper("2", "3")), r.sendPrevious(upper("1", "2")))
	r.ran(0, r.send(upper("1", "2")), r.sendPrevious(upper("2", "3")))

	// Both take the same spare.
	r.ran(2, r.sendPrevious(zipped("5", "6")), r.send(plain("6", "m")), r.sendPrevious(plain("6", "m")))
	r.ran(2, r.sendPrevious(zipped("7", "8")), r.sendPrevious(plain("8", "n")), r.send(plain("8", "n")))
}

// copiesOnBoth gives both releases a copy at the same time: of a new message, and of one that needs a spare.
func copiesOnBoth(r *rig) {
	for i := range 40 {
		n := strconv.Itoa(i)
		first := upper([]string{"a", "z"}[i%2]+n, "m"+n) // the key sorts before or after its alias

		for _, s := range []sent{first, upper("m"+n, "other"+n)} {
			var both sync.WaitGroup
			var errs [2]error
			both.Go(func() { errs[0] = settled(r.send, s) })
			both.Go(func() { errs[1] = settled(r.sendPrevious, s) })
			both.Wait()
			r.ran(1, errs[:]...)
		}
	}
}
