package faults

import (
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/harness"
)

// issued is an ID that Topic.EventID gave to a value.
type issued struct {
	*harness.EventID

	topic, id string
	at        time.Time
}

func issue(topic string, f *harness.EventID) *issued {
	id, _ := f.Get()
	return &issued{EventID: f, topic: topic, id: id, at: time.Now()}
}

// check asks for the ID again. A value that is new in each run may have a new ID, but one value must keep its own.
func (i *issued) check() error {
	again, ok := i.Get()
	if !ok || again == i.id {
		return nil
	}

	pc := reflect.ValueOf(i.Func).Pointer()
	file, line := runtime.FuncForPC(pc).FileLine(pc)
	f := finding{
		headline: fmt.Sprintf("%s: the EventID of %q gives one value two IDs: %q, then %q.",
			short(file+":"+strconv.Itoa(line)), i.topic, i.id, again),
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
