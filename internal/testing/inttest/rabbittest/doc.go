// Package rabbittest has tests of router/rabbit that need modules which the published module
// does not link: Watermill's suite, watermill-amqp, and a proxy that breaks the network.
package rabbittest
