package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/middleware/calls"
)

var note = dlq.Note{Who: "operator", Why: "simulation"}

// operate resolves calls and redrives dead letters. Like the web console, it works through an instance, and shares the
// instance's faults.
func (s *scenario) operate(d *deployment) {
	r := seeded(s.seed, "operator", d.config.Name)
	for s.sleep(r.between(time.Second, 4*time.Second)) {
		if until := d.resumed(); until != nil {
			<-until
		} else if in := d.anyInstance(r); in != nil && countRows(d, openLetters) > 0 {
			s.resolveCalls(in)
			s.redrive(in, d.config.Name)
		}
	}
}

func (s *scenario) redrive(in *instance, service string) {
	letters, all := in.app.Letters(), dlq.Filter{All: true}
	letters.Reopen(in.ctx, all, note)
	queues := s.broker.connect(in.process, service).ToQueues()
	config := dlq.RedriveConfig{Filter: all, Note: note, Lease: 5 * time.Second}
	run, err := letters.Redrive(in.ctx, queues, config)
	s.count("operator: redrive")
	s.tracef(in.name, "REDRIVE %+v: %v", run.Counts, err)
	if run.Stayed[dlq.Unknown] == 0 {
		return
	}

	// A message that died before its first attempt has no proof that it is new. Any other letter must not need force.
	for _, letter := range in.letters(dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending}}, dlq.OldestFirst) {
		if letter.Attempts == 0 {
			config.Filter, config.AcceptUnknown = dlq.Filter{IDs: []int64{letter.ID}}, true
			_, err := letters.Redrive(in.ctx, queues, config)
			s.tracef(in.name, "REDRIVE of letter %d with AcceptUnknown: %v", letter.ID, err)
		}
	}
}

// letters returns the dead letters that could be read.
func (in *instance) letters(f dlq.Filter, o dlq.Order) (all []*dlq.Letter) {
	for letter, err := range in.app.Letters().Each(in.ctx, f, o) {
		if err == nil {
			all = append(all, letter)
		}
	}

	return all
}

// resolveCalls asks the provider about each uncertain call. The call's dead letter names the order.
func (s *scenario) resolveCalls(in *instance) {
	ctx, app := in.ctx, in.app
	uncertain, _ := app.Calls().List(ctx, calls.Filter{State: "uncertain"})
	for _, call := range uncertain {
		if time.Now().Before(call.Until) { // the last request can still take effect
			continue
		}
		letters := in.letters(dlq.Filter{Consumer: call.Consumer, Key: call.Key, Limit: 1}, dlq.NewestFirst)
		if len(letters) == 0 {
			continue
		}
		letter, err := app.Letters().Get(ctx, letters[0].ID)
		if err != nil {
			continue
		}

		var e event
		check(json.Unmarshal(letter.Message.Body, &e))
		made := s.provider.charged(e.ID, 0)
		if made {
			err = app.Calls().ResolveMade(ctx, call.ID, must(json.Marshal(receipt{e.ID})), note)
		} else {
			err = app.Calls().ResolveNotMade(ctx, call.ID, note)
		}
		s.count("operator: resolve a call")
		s.tracef(in.name, "RESOLVE %s, made %t: %v", e.ID, made, err)
	}
}

// cli runs fn in a process of its own, with the databases of all services.
func (w *world) cli(fn func(context.Context, replay.Config, []replay.Service) error) error {
	p := w.newProcess(fmt.Sprint("cli.", w.commands.Add(1)))
	defer p.kill()

	var all []replay.Service
	for _, d := range w.deployments {
		in, err := d.open(p)
		if err != nil {
			return err
		}
		defer in.app.Close()
		all = append(all, replay.Service{Name: d.config.Name, DB: in.pool, Inbox: in.app.Inbox()})
	}

	return fn(p.ctx, replay.Config{Broker: w.broker.connect(p, "cli"), Logger: p.logger}, all)
}

// runRecover repeats "sekali recover" until it succeeds.
func (s *scenario) runRecover(recovery replay.Recovery) {
	recovery.Wait = time.Minute
	for end := time.Now().Add(drainLimit); !s.failed() && s.sleep(s.rand("recover").between(time.Second, 5*time.Second)); {
		err := s.cli(func(ctx context.Context, c replay.Config, all []replay.Service) error {
			return replay.Recover(ctx, c, recovery, note, all...)
		})
		s.count("operator: recover")
		s.tracef("operator", "RECOVER: %v", err)
		if err == nil {
			return
		}
		if strings.Contains(err.Error(), "A later time is safe") { // the backup is so recent that At looks like its time
			recovery.At = time.Now()
		}
		if countRows(s.billing, "sekali_actions WHERE action = 'replay-overtaken'") > 0 { // only posted depends on order
			recovery.Skip = []string{"overtaken"}
		}
		if time.Now().After(end) {
			s.failf("recover never succeeds: %v", err)
		}
	}
}
