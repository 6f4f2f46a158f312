// Package move follows the manual's steps under traffic. "Move to a service, and back" of docs/reference/watermill.md runs
// on watermill-amqp and watermill-kafka, and the program in shop has both versions. The plain router beside a service, and
// "Return to plain Watermill" of docs/guides/watermill.md, run on watermill-amqp. It needs the build tag "long".
package move
