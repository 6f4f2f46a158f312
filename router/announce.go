package router

import "github.com/sekali-mq/sekali/internal/startup"

// announce says that every handler has its subscription.
func (r *Router) announce() {
	if started := startup.PlanOf(r).Started; started != nil {
		started()
	}
}
