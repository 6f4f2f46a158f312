package httpapi

import (
	"maps"
	"net/http"

	"github.com/gin-gonic/gin"

	"github.com/sekali-mq/sekali/middleware/endpoint"
)

// GinRoute adds the route. authenticate puts the account into the context of c.Request, where Caller finds it.
func GinRoute(engine *gin.Engine, idempotent func(http.Handler) http.Handler, authenticate, create gin.HandlerFunc) {
	engine.POST("/shops/:shop/orders", authenticate, Gin(engine, idempotent, create))
}

// Gin runs handler inside the middleware. It takes a handler, because Gin cannot repeat c.Next after a deadlock.
func Gin(engine *gin.Engine, idempotent func(http.Handler) http.Handler, handler gin.HandlerFunc) gin.HandlerFunc {
	return func(c *gin.Context) {
		idempotent(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			run := gin.CreateTestContextOnly(w, engine) // Gin has no other way to make a Context for a writer
			run.Request, run.Params, run.Keys = r, c.Params, maps.Clone(c.Keys)
			handler(run)

			// If your middleware renders c.Errors, do that here. A response that is written already decides by itself.
			if err := run.Errors.Last(); err != nil && !run.Writer.Written() {
				endpoint.Rollback(r.Context(), err)
				if run.Writer.Status() < http.StatusBadRequest {
					run.Status(http.StatusInternalServerError)
				}
			}
			run.Writer.WriteHeaderNow()
		})).ServeHTTP(c.Writer, c.Request)
	}
}
