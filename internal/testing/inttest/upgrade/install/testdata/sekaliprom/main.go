// This program uses only the Prometheus plug-in, and prints its metrics.
package main

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/sekali-mq/sekali/middleware/sekaliprom"
)

func main() {
	descriptions := make(chan *prometheus.Desc)
	go func() {
		sekaliprom.New().Describe(descriptions)
		close(descriptions)
	}()

	for description := range descriptions {
		fmt.Println(description)
	}
}
