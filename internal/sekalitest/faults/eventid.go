package faults

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/encodetrace"
)

// issued is an ID that Topic.EventID gave to a value.
type issued struct {
	event encodetrace.Event
	value []byte // a snapshot, when it was encoded
	id    string
	at    time.Time
}

func issue(e encodetrace.Event) *issued {
	return &issued{event: e, value: snapshotOfValue(e.Value), id: e.EventID(), at: time.Now()}
}

func snapshotOfValue(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		return fmt.Append(nil, v)
	}

	return text
}

// check asks for the ID again. A value that is new in each run may have a new ID, but one value must keep its own.
func (i *issued) check() error {
	if !bytes.Equal(snapshotOfValue(i.event.Value), i.value) { // it was changed through a pointer, a slice or a map
		return nil
	}
	again := i.event.EventID()
	if again == i.id {
		return nil
	}

	pc := i.event.EventIDAt
	file, line := runtime.FuncForPC(pc).FileLine(pc)
	f := finding{
		headline: fmt.Sprintf("%s: the EventID of %q gives one value two IDs: %q, then %q.",
			short(file+":"+strconv.Itoa(line)), i.event.Topic, i.id, again),
		advice: "If the value is published again, consumers take it for a new event. Derive the ID from the value alone, " +
			"without a time, a counter or a random number. Or remove EventID, if each Publish is a new event.",
	}

	return errors.New("\n" + f.String())
}

// checkIDs checks IDs now, and keeps them for checkIDsLater.
func (a *App) checkIDs(ids []*issued) error {
	a.ids = append(a.ids, ids...)
	for _, i := range ids {
		if err := i.check(); err != nil {
			return err
		}
	}

	return nil
}

// checkIDsLater checks the IDs in another second than that of their first use, because they may have the Unix time.
func (a *App) checkIDsLater() error {
	ids := a.ids
	a.ids = nil
	for _, i := range ids {
		time.Sleep(time.Until(i.at.Truncate(time.Second).Add(time.Second)))
		if err := i.check(); err != nil {
			return err
		}
	}

	return nil
}
