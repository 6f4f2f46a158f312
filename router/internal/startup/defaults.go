package startup

import "time"

// These are the defaults of router.Config, which a service without a broker imitates.
const (
	DefaultConcurrency  = 32
	DefaultCloseTimeout = 25 * time.Second
)
