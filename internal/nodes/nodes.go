// Package nodes connects to a node of a RabbitMQ cluster that answers.
package nodes

import "github.com/sekali-mq/sekali/internal/hostlist"

// Split is hostlist.Split.
func Split(list string) []string { return hostlist.Split(list) }
