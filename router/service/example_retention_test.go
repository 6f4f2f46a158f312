package service_test

import (
	"fmt"

	"github.com/sekali-mq/sekali/router/service"
)

// The service creates and upgrades its own tables, and recognises duplicates for 30 days.
func ExampleConfig_retention() {
	config := service.Config{Name: "shop", Concurrency: 1, Migrate: true, Keep: 30 * service.Day}

	fmt.Println(config.Keep)
	// Output: 720h0m0s
}
