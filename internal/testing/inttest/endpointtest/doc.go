// Package endpointtest sends idempotent HTTP requests to a service whose database fails.
package endpointtest
