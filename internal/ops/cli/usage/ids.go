package usage

import (
	"errors"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// IDsHelp is a paragraph for the help of each group whose commands take several IDs.
const IDsHelp = `A command that changes something takes its IDs as 1 2 3, as 1,2,3, or as a range such as 1-3 or mail:1-3.
It skips the IDs of a range that do not exist. The ranges of one command can have 1000 IDs.`

// Ref is an id as an operator gives it: 7, or mail:7 with the name of its table or database.
type Ref struct {
	In      string
	ID      int64
	InRange bool // see input.ID
}

func (r Ref) String() string { return system.Ref(r.In, r.ID) }

// ParseIDs reads IDs and ranges of a noun, which the command list prints.
func ParseIDs(noun string, list advice.Command, texts ...string) ([]input.ID, error) {
	ids, err := input.ParseIDs(texts...)
	if e, ok := errors.AsType[input.NoIDError](err); ok {
		return nil, notAnID(e.Text, noun, list)
	}
	if err != nil {
		return nil, exit.Usagef("%w", err)
	}

	return ids, nil
}

func notAnID(text, noun string, list advice.Command) error {
	return exit.Usagef("%.100q is not the id of a %s: ids are in the first column of %s", text, noun, list)
}

// ParseRefs is ParseIDs for letters, calls and the messages of an outbox.
func ParseRefs(noun string, list advice.Command, texts ...string) (all []Ref, err error) {
	ids, err := ParseIDs(noun, list, texts...)
	for _, typed := range ids {
		in, id, ok := letters.ParseRef(typed.Text)
		if !ok {
			return nil, notAnID(typed.Text, noun, list)
		}
		all = append(all, Ref{In: in, ID: id, InRange: typed.InRange})
	}

	return all, err
}

// ParseRef is ParseRefs for a command that shows one thing.
func ParseRef(noun string, list advice.Command, text string) (Ref, error) {
	refs, err := ParseRefs(noun, list, text)
	if err != nil {
		return Ref{}, err
	}
	refs[0].InRange = false

	return refs[0], OnlyOne(len(refs), noun)
}

// OnlyOne refuses several ids for a command that shows one thing.
func OnlyOne(ids int, noun string) error {
	if ids > 1 {
		return exit.Usagef("this command shows one %s, and these are %d ids: run it once for each", noun, ids)
	}

	return nil
}
