package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/queues"
)

func (a *app) offsetsHandBack() *cobra.Command {
	return &cobra.Command{
		Use:   "hand-back CONSUMER --why TEXT",
		Short: "Stop at exact offsets, to roll back to a program without Sekali",
		Long: `Asks the running service to finish all records that it may have started, to
commit those offsets, and to leave its group. It never drops a retry or a dead
letter: finish them, and start the old program only when sekali status says
"handed back, and nothing is left".

This lasts through restarts, until sekali offsets take-over.`,
		Example: `  sekali offsets hand-back orders.stock --why "rollback"`,
		Args:    exactly("CONSUMER"),
		RunE:    func(c *cobra.Command, args []string) error { return a.setHandBack(c.Context(), args[0], true) },
	}
}

func (a *app) offsetsTakeOver() *cobra.Command {
	return &cobra.Command{
		Use:   "take-over CONSUMER --why TEXT",
		Short: "Read again after a hand-back",
		Long: `Ends or cancels a hand-back, the return of a topic to a program without Sekali. The service waits until the old program has left
the group, and goes on at the group's offsets. So you can run this before the
deploy. It never moves a position back. The first take-over needs no command.`,
		Example: `  sekali offsets take-over orders.stock --why "second attempt"`,
		Args:    exactly("CONSUMER"),
		RunE:    func(c *cobra.Command, args []string) error { return a.setHandBack(c.Context(), args[0], false) },
	}
}

// handBackOut is an operator's request in JSON.
type handBackOut struct {
	Inbox     string `json:"inbox"`
	Consumer  string `json:"consumer"`
	HandsBack bool   `json:"hands_back"`
}

func (a *app) setHandBack(ctx context.Context, name string, on bool) error {
	note, err := a.note()
	if err != nil {
		return err
	}
	o, consumer, err := a.consumer(ctx, name)
	if err != nil {
		return err
	}
	d, all, err := a.partitions(ctx, o)
	if err != nil {
		return err
	}
	changed, err := queues.SetHandBack(ctx, d, all, consumer.Name, on, note)
	if err != nil {
		return err
	}

	a.out.Object(handBackOut{o.name, consumer.Name, on}, func() {
		switch {
		case changed && on:
			a.out.Linef("Requested: %s stops reading. Do not start the old consumer yet.", consumer.Name)
		case changed:
			a.out.Linef("Requested: %s reads again when the old consumer has left.", consumer.Name)
		case on:
			a.out.Linef("The hand-back of %s was requested before.", consumer.Name)
		default:
			a.out.Linef("%s has no hand-back to end.", consumer.Name)
		}
	})
	if consumer.Paused() {
		a.out.Linef("It is paused, so it finishes no record: %s", advice.Resume.With(consumer.Name).Why())
	}
	a.out.Linef("Next: %s", advice.Status)

	return nil
}
