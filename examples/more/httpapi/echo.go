package httpapi

import (
	"net/http"

	"github.com/labstack/echo/v5"
)

// EchoRoute adds the route. authenticate puts the account into the context of c.Request(), where Caller finds it.
func EchoRoute(
	e *echo.Echo, authenticate echo.MiddlewareFunc, idempotent func(http.Handler) http.Handler, create echo.HandlerFunc,
) {
	e.POST("/shops/:shop/orders", create, authenticate, Echo(idempotent))
}

// Echo adapts the middleware. Unlike echo.WrapMiddleware, it renders the handler's error before the transaction ends.
func Echo(idempotent func(http.Handler) http.Handler) echo.MiddlewareFunc {
	return func(next echo.HandlerFunc) echo.HandlerFunc {
		return func(c *echo.Context) error {
			request, response := c.Request(), c.Response()
			defer c.SetRequest(request)
			defer c.SetResponse(response)

			idempotent(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				c.SetRequest(r)
				c.SetResponse(echo.NewResponse(w, c.Logger()))
				if err := next(c); err != nil {
					c.Echo().HTTPErrorHandler(c, err)
				}
			})).ServeHTTP(response, request)

			return nil
		}
	}
}
