package service

import "context"

// reportStandbyRetries warns if a queue lets only one instance work, and the service cannot keep that promise. Every
// instance runs the retries in the database, and RabbitMQ does not tell an instance whether it is the active consumer.
// A lane closes that gap, because its messages wait behind its retries on all instances.
//
// Without any Config.Lane, the start is refused.
func (a *App) reportStandbyRetries(ctx context.Context) {
	if !isNoLane(a.config.Lane) {
		return
	}

	var consumers []string
	for _, c := range a.hostedConsumers() {
		if c.ReadsAlone() && !a.config.hasKeyLanes(c.Name) && a.config.concurrencyOf(c.Name) <= 1 {
			consumers = append(consumers, c.Name)
		}
	}
	if len(consumers) > 0 {
		a.config.Logger.WarnContext(ctx, "a queue has a single active or an exclusive consumer, but with NoLane, a standby "+
			"instance runs retries beside the active one: if its messages must run one at a time, "+
			"set Config.Lane to service.OneLane", "consumers", consumers)
	}
}
