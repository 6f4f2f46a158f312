// Package reconcile compares the producers' kept messages with a consumer's tables.
package reconcile
