package procedure

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// start is the step start. It waits until the operator has started the services that need a replay. It watches their
// relays, because the replay goes through each service's own outbox. It writes nothing.
func start(ctx context.Context, s step, in incident) error {
	replaying := in.restored.replaying()
	if len(replaying) == 0 {
		return nil
	}
	if err := in.config.startServices(ctx); err != nil {
		return err
	}

	err := s.await(ctx, "the replay waits in the outbox", func(ctx context.Context) (advice.Text, error) {
		var down databases
		for _, d := range replaying {
			relaying, err := d.store.Relaying(ctx)
			if err != nil {
				return nil, d.failed(err)
			}
			if !relaying {
				down = append(down, d)
			}
		}
		if len(down) == 0 {
			return nil, nil
		}
		return advice.Textf("Start the service of %s now, in its latest version. It gets its replay first, and "+
			"defers other messages.", down.names()), nil
	})
	if err != nil {
		return err
	}
	s.reachedf("The service of %s runs.", replaying.names())

	return nil
}
