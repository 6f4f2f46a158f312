//go:build !long && !against

package contract

import "testing"

// Only the manual needs the paths of examples/brokers here. Their clients take long to compile.
var (
	onKafkaRecipe, onNATSRecipe, onSQLRecipe          func(*testing.T, site) *server
	enterKafkaRecipe, enterNATSRecipe, enterSQLRecipe entry
)
