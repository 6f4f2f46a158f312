package histories

import (
	"flag"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// command is a parsed suggestion of the CLI.
type command struct {
	line, name string
	id         int64
	config     dlq.RedriveConfig // its Filter also serves a reopen
	edit       dlq.Edit
	bodyFile   string
}

func (h *history) next(l letters.Judged) advice.Text {
	return letters.Next(h.ctx(), h.system, l.Letter, l.Judgement)
}

// suggestions returns the commands that "dlq show" prints for a letter.
func (h *history) suggestions(l letters.Judged) (all []command) {
	for _, word := range h.next(l).Words(advice.Scope{}) { // a command is one word, with the punctuation around it
		if _, line, ok := strings.Cut(word, "sekali "); ok {
			line = strings.Replace(line, " --why ...", "", 1)
			all = append(all, h.parse(strings.TrimRight(line, ".,;:)")))
		}
	}

	// A new body is only for a message that is wrong, which repair decides.
	return slices.DeleteFunc(all, func(c command) bool { return c.bodyFile != "" })
}

// parse fails the test at a command or flag that the operator does not know. No key in a history has a blank.
func (h *history) parse(line string) command {
	if line == "calls list" {
		return command{line: line, name: line}
	}
	words := strings.Fields(strings.ReplaceAll(line, "'", ""))
	if len(words) < 3 {
		h.t.Fatalf("unknown command: %s", line)
	}

	c := command{line: line, name: words[0] + " " + words[1]}
	flags := flag.NewFlagSet(c.name, flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	switch c.name {
	case "dlq show", "dlq discard", "calls show":
	case "dlq reopen":
		flags.Func("state", "", appendTo(&c.config.Filter.States))
	case "dlq redrive":
		flags.BoolVar(&c.config.AsNew, "as-new", false, "")
		flags.BoolVar(&c.config.AcceptUnknown, "accept-unknown", false, "")
		flags.BoolVar(&c.config.TrustKey, "trust-key", false, "")
		flags.Func("verdict", "", appendTo(&c.config.Filter.Verdicts))
	case "dlq edit":
		flags.StringVar(&c.edit.Queue, "to", "", "")
		flags.StringVar(&c.bodyFile, "body", "", "")
		c.edit.Headers = make(map[string]string)
		flags.Func("set-header", "", func(pair string) error {
			name, value, _ := strings.Cut(pair, "=")
			c.edit.Headers[name] = value
			return nil
		})
	default:
		h.t.Fatalf("unknown command: %s", line)
	}

	id, err := strconv.ParseInt(words[2], 10, 64)
	if err != nil || flags.Parse(words[3:]) != nil || flags.NArg() > 0 {
		h.t.Fatalf("unknown operand or flag: %s", line)
	}
	c.id = id
	c.config.Filter.IDs = []int64{id}
	return c
}

func appendTo[T ~string](all *[]T) func(string) error {
	return func(list string) error {
		for value := range strings.SplitSeq(list, ",") {
			*all = append(*all, T(value))
		}
		return nil
	}
}

// run carries out a command. shown has the letters whose advice has led to it.
func (h *history) run(c command, shown []int64) {
	h.stepf("command", "%s", c.line)
	switch c.name {
	case "calls list":
		h.resolveCalls()
	case "calls show":
		h.sendMessageOf(c.id)
	case "dlq show":
		h.follow(c.id, shown)
	case "dlq discard":
		h.discard(c.id)
	case "dlq reopen":
		h.reopen(c.config.Filter)
	case "dlq edit":
		switch c.edit.Queue {
		case "":
			h.edit("suggested edit", c.id, c.edit)
		case h.queueName: // a postponed suggestion can name a queue that the operator has replaced since
			h.edit("suggested move", c.id, c.edit)
		}
	case "dlq redrive":
		h.redrive(c.config)
	}
}

func (h *history) followAny() {
	states := []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}
	if h.oneIn(5) {
		states = dlq.States()
	}
	if ids := h.ids(states...); len(ids) > 0 {
		h.follow(pick(h, ids), nil)
	}
}

// follow looks at a letter in the CLI or the web console, and does what that suggests: now, later, or both.
func (h *history) follow(id int64, shown []int64) {
	found := h.get(id)
	if found == nil || slices.Contains(shown, id) {
		return
	}
	l := h.judge(found)
	if h.settling || h.oneIn(2) {
		l = h.repair(l)
	}
	h.logf("look at %s", describeLetter(l))

	var act func()
	if offer, _ := letters.Offer(l); offer != "" && h.oneIn(3) {
		button := h.fillOffer(l)
		if button == nil {
			h.t.Fatalf("the page of letter %d lacks the button %q", id, offer)
		}
		act = func() { h.click(button) }
	} else {
		commands := h.choose(l, h.suggestions(l))
		if len(commands) == 0 {
			return
		}
		act = func() {
			for _, c := range commands {
				h.run(c, append(slices.Clip(shown), id))
			}
		}
	}

	h.postponed = append(h.postponed, act)
	if h.oneIn(4) {
		h.meanwhile(func() { h.follow(id, nil) })
	}
	if h.settling || !h.oneIn(5) {
		act()
	}
}

// choose decides between alternatives: an edit that comes first, a discard, or all other commands in their order.
func (h *history) choose(l letters.Judged, all []command) []command {
	if beginsWithEdit(all) {
		if len(all) == 1 || h.needsEarlierKey(l.Letter) || h.oneIn(2) {
			return all[:1]
		}
		all = all[1:]
	}

	i := slices.IndexFunc(all, func(c command) bool { return c.name == "dlq discard" })
	switch {
	case i < 0 || len(all) == 1:
		return all
	case !h.settling && h.oneIn(8):
		return all[i : i+1]
	}
	return slices.Delete(all, i, i+1)
}

func beginsWithEdit(all []command) bool { return len(all) > 0 && all[0].name == "dlq edit" }

// needsEarlierKey reports whether the letter's event can still succeed under an earlier key, without an operator's edit.
func (h *history) needsEarlierKey(l *dlq.Letter) bool {
	e := h.eventIn(l)
	queued := slices.ContainsFunc(h.queue, func(m *message.Message) bool { return h.eventOf(m) == e && valid(m) })
	return queued || valid(e.original()) || h.hasUnclaimedCall(calls.Filter{})
}

// restoreKeys takes the suggested edit of each chosen letter that needs its earlier key. It reports whether there was
// such a letter: the operator then looks again before sending anything.
func (h *history) restoreKeys(f dlq.Filter) (found bool) {
	for _, id := range h.rekeyed {
		if len(f.IDs) > 0 && !slices.Contains(f.IDs, id) {
			continue
		}
		l := h.get(id)
		if l == nil || !h.needsEarlierKey(l) {
			continue
		}
		if all := h.suggestions(h.judge(l)); beginsWithEdit(all) {
			h.run(all[0], nil)
			found = true
		}
	}
	return found
}

func (h *history) runPostponed() {
	if len(h.postponed) > 0 {
		h.stepf("late", "an earlier suggestion or page")
		pick(h, h.postponed)()
	}
}
