// Package move follows the steps of "Move to a service, and back" in docs/reference/watermill.md, under traffic, on
// watermill-amqp and watermill-kafka. The program in shop has both versions. It needs the build tag "long".
package move
