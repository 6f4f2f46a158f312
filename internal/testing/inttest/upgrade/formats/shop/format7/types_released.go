//go:build 37dab8ea

package format7

import "github.com/sekali-mq/sekali/router/service"

// declareTypes does nothing, because the release of format 7 has no service.DeclareTypes.
func declareTypes(*service.App) {}
