// Package console tests the operators' page with a real service, PostgreSQL and RabbitMQ: what
// attackers can do, and with the build tag long, what operators do in a real Chromium.
package console
