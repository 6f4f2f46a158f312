//go:build !37dab8ea

package format7

import "github.com/sekali-mq/sekali/router/service"

func declareTypes(app *service.App) {
	service.DeclareTypes[any](app, Billing, marshaler, Paid{}, Refunded{})
}
