package history

import (
	"fmt"
	"os"
)

// ProcessName returns the name under which operators see this process.
func ProcessName() string {
	host, _ := os.Hostname()
	return fmt.Sprintf("%.150s/%d", host, os.Getpid())
}
