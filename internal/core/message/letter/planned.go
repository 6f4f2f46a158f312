package letter

// Route is the way of redriven letters to a RabbitMQ queue whose consumer has no Sekali.
type Route struct {
	Queue string
	// RoutingKey is the key with which they first reached a queue, unless KeyUnknown is set.
	RoutingKey string
	KeyUnknown bool
}

// Planned is embedded in dlq.Plan, to which it adds no exported name.
type Planned struct{ routes map[Route]int64 }

// PlannedWith returns the value to embed.
func PlannedWith(routes map[Route]int64) Planned { return Planned{routes} }

func (p Planned) plannedRoutes() map[Route]int64 { return p.routes }

// RoutesOf counts the letters of a dlq.Plan that would be sent to consumers without Sekali.
func RoutesOf(plan interface{ plannedRoutes() map[Route]int64 }) map[Route]int64 {
	return plan.plannedRoutes()
}
