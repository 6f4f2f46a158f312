package main

import (
	"errors"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// idsHelp is a paragraph for the help of each group whose commands take several IDs.
const idsHelp = `A command that changes something takes its IDs as 1 2 3, as 1,2,3, or as a range such as 1-3 or mail:1-3.
It skips the IDs of a range that do not exist. The ranges of one command can have 1000 IDs.`

// ref is an id as an operator gives it: 7, or mail:7 with the name of its table or database.
type ref struct {
	in      string
	id      int64
	inRange bool // see input.ID
}

func (r ref) String() string { return system.Ref(r.in, r.id) }

// parseIDs reads IDs and ranges of a noun, which the command list prints.
func parseIDs(noun string, list advice.Command, texts ...string) ([]input.ID, error) {
	ids, err := input.ParseIDs(texts...)
	if e, ok := errors.AsType[input.NoIDError](err); ok {
		return nil, notAnID(e.Text, noun, list)
	}
	if err != nil {
		return nil, usagef("%w", err)
	}

	return ids, nil
}

func notAnID(text, noun string, list advice.Command) error {
	return usagef("%.100q is not the id of a %s: ids are in the first column of %s", text, noun, list)
}

// parseRefs is parseIDs for letters, calls and the messages of an outbox.
func parseRefs(noun string, list advice.Command, texts ...string) (all []ref, err error) {
	ids, err := parseIDs(noun, list, texts...)
	for _, typed := range ids {
		in, id, ok := letters.ParseRef(typed.Text)
		if !ok {
			return nil, notAnID(typed.Text, noun, list)
		}
		all = append(all, ref{in: in, id: id, inRange: typed.InRange})
	}

	return all, err
}

// parseRef is parseRefs for a command that shows one thing.
func parseRef(noun string, list advice.Command, text string) (ref, error) {
	refs, err := parseRefs(noun, list, text)
	if err != nil {
		return ref{}, err
	}
	refs[0].inRange = false

	return refs[0], onlyOne(len(refs), noun)
}

func onlyOne(ids int, noun string) error {
	if ids > 1 {
		return usagef("this command shows one %s, and these are %d ids: run it once for each", noun, ids)
	}

	return nil
}

// reportGaps says how many of the typed IDs were skipped, because their range has gaps. It fails if those are all.
func (a *app) reportGaps(gaps, typed int, noun string, list advice.Command) error {
	if gaps == 0 {
		return nil
	}
	if gaps == typed {
		return failf("no %s has an id in this range: see %s", noun, list)
	}

	a.stderr.Linef("sekali: skipped %s of the range that no %s has", plural(gaps, "id"), noun)

	return nil
}
