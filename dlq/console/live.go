package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

const (
	// maxStreams limits how many people watch redrives at once. Others see the same by reload.
	maxStreams = 100
	// streamFor limits a stream; the browser then opens another one.
	streamFor = 5 * time.Minute
	// tick is how often a stream looks for progress.
	tick = 500 * time.Millisecond
	// slowest is how long a reader may take for one message.
	slowest = 5 * time.Second
)

// live gives the overview and the progress of redrives to any number of readers. The database is asked once for all.
type live struct {
	snapshots map[extent]*snapshots
	streams   chan struct{}

	mu   sync.Mutex
	seen map[string]*progress
}

func newLive() *live {
	return &live{snapshots: newSnapshots(), streams: make(chan struct{}, maxStreams), seen: make(map[string]*progress)}
}

// progress of one run.
type progress struct {
	dlq.Run

	Kind    *dlq.Kind // of its letters; nil if they are gone
	Waiting int64     // letters of this kind
	// Rest is what it has left of its letters. It is read when the run has stopped.
	Rest letters.Rest
	// ShownRest binds the form that redrives the Rest.
	ShownRest string
	// Consumer that they are sent to, if it does not run.
	Consumer *dlq.Status
	// Unregistered says that its letters have no known consumer, so no result will show.
	Unregistered bool
	// Unprovable are the sent letters whose success will never show.
	Unprovable []letters.Unprovable
	// StillWaiting counts the letters of its queues, if it has stopped before it was done.
	StillWaiting string

	at   time.Time
	took time.Duration // to read it
}

// Quiet reports that its process may have ended.
func (p *progress) Quiet() bool {
	return p.State == dlq.Running && !p.Stale && !p.Delegated && p.Silent > 10*time.Second
}

// Abandoned reports that its process is gone, and that no other continues it by itself.
func (p *progress) Abandoned() bool { return p.Stale && !p.Delegated }

// Cause returns why it paused.
func (p *progress) Cause() string {
	return errortext.RunReason(p.Reason).WithoutAdvice()
}

// NewestError returns the kind of its letters, or nil. An error that calls a result unknown is left out unless letters
// have failed again: such letters are redriven once an operator has found out the result.
func (p *progress) NewestError() *dlq.Kind {
	if p.Kind == nil || (p.Back == 0 && errortext.Failure(p.Kind.Error).Uncertain()) {
		return nil
	}

	return p.Kind
}

// Results returns how many letters have one.
func (p *progress) Results() int64 { return p.Processed + p.Back }

// Left returns how many letters wait, without those that came back.
func (p *progress) Left() int64 { return max(0, cmp.Or(p.Rest.Count, p.Waiting)-p.Back) }

// Part returns how much of the whole width belongs to n letters, in permille.
func (p *progress) Part(n int64) int64 { return n * 1000 / max(1, p.Sent+p.Left()) }

// progress returns what a run has done until just now.
func (h *Handler) progress(ctx context.Context, id string) (*progress, error) {
	key := h.table + " " + id // a database can be a copy of another
	h.live.mu.Lock()
	defer h.live.mu.Unlock()
	if p := h.live.seen[key]; p != nil && time.Since(p.at) < max(tick, 10*p.took) { // at most a tenth of one connection
		return p, nil
	}
	begin := time.Now()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	run, err := h.letters.Run(ctx, id)
	if err != nil {
		return nil, err
	}
	p := &progress{Run: run}
	for l, err := range h.letters.Each(ctx, dlq.Filter{Run: id, Limit: 1}, dlq.NewestFirst) {
		if err != nil {
			return nil, err
		}
		shape := cmp.Or(errorkind.WithCodes(l.Error, l.Key), l.Shape)
		p.Kind = &dlq.Kind{ID: l.Kind, Queue: l.Queue, Reason: l.Reason, Shape: shape, Error: l.Error}
		if p.Waiting, err = h.letters.Count(ctx, dlq.Filter{Kind: l.Kind, States: []dlq.State{dlq.Waiting}}); err != nil {
			return nil, err
		}
		p.Unregistered = l.Consumer == ""
		if p.Consumer, err = h.stopped(ctx, l.Consumer); err != nil {
			return nil, err
		}
	}
	if run.State != dlq.Running || run.Stale {
		if p.StillWaiting, err = letters.StillWaiting(ctx, h.system, run); err != nil {
			return nil, err
		}
		if p.Rest, err = letters.RestOf(ctx, h.system, run); err != nil {
			return nil, err
		}
		if p.Rest.Filter != nil {
			rest, err := h.selectShown(ctx, *p.Rest.Filter)
			if err != nil {
				return nil, err
			}
			p.Rest.Count = rest.Found
			p.ShownRest = rest.Token()
		}
		if p.Unprovable, err = letters.Unprovables(ctx, h.system, run); err != nil {
			return nil, err
		}
	}
	for id, old := range h.live.seen {
		if time.Since(old.at) > time.Minute {
			delete(h.live.seen, id)
		}
	}
	p.at, p.took = time.Now(), time.Since(begin)
	h.live.seen[key] = p
	return p, nil
}

// events streams the progress of a run as HTML.
func (h *Handler) events(w http.ResponseWriter, r *http.Request) {
	select {
	case h.live.streams <- struct{}{}:
		defer func() { <-h.live.streams }()
	default:
		h.fail(w, r, http.StatusServiceUnavailable, errors.New("too many tabs are watching redrives: reload the page instead"))
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), streamFor)
	defer cancel()
	stop := context.AfterFunc(h.ctx, cancel)
	defer stop()
	control := http.NewResponseController(w)
	w.Header().Set("Content-Type", "text/event-stream")
	one, err := h.ofRun(ctx, r)
	if err != nil {
		return
	}
	w.Header().Set("Connection", "close") // its time limit must not reach another request
	ticks := time.NewTicker(tick)
	defer ticks.Stop()
	for sent := ""; ; {
		p, err := one.progress(ctx, r.FormValue("id"))
		var html strings.Builder
		if err == nil {
			err = templates.ExecuteTemplate(&html, "progress", p)
		}
		if err != nil {
			return
		}
		event := ""
		if text := "data: " + strings.ReplaceAll(html.String(), "\n", "\ndata: ") + "\n\n"; text != sent {
			sent, event = text, text
		}
		done := p.State != dlq.Running || p.Abandoned()
		if done {
			event += "event: done\ndata:\n\n"
		}
		if event == "" {
			event = ":\n\n" // finds out whether the reader is gone
		}
		_ = control.SetWriteDeadline(time.Now().Add(slowest)) // tests have connections without one
		if _, err := fmt.Fprint(w, event); err != nil || control.Flush() != nil || done {
			return
		}
		select {
		case <-ticks.C:
		case <-ctx.Done():
			return
		}
	}
}
