//go:build !long

package contract

import "testing"

func startNATS(t *testing.T) *server {
	t.Skip("the NATS server needs the tag long: it takes a minute to compile")
	return nil
}
