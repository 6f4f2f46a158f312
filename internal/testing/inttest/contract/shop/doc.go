// Package shop runs examples/shop as processes on PostgreSQL and each broker, under kills and cut connections. It also
// follows docs/guides/tutorial.md step by step.
package shop
