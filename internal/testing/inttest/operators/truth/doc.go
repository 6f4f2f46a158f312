// Package truth sets up systems whose state it knows, and compares with that state what "sekali status", both web
// consoles and the health metrics tell an operator.
package truth
