// Package poison restarts a real service whose handler kills the process on some messages. Only these messages may
// become dead letters, and all others must take effect.
package poison
