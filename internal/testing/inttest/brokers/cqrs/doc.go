// Package cqrs tests Watermill's cqrs processors on the router of a service, with an in-process Pub/Sub. The tests also
// show what the processors' settings do that hide errors.
package cqrs
