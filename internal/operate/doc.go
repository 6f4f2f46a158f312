// Package operate has no code. The packages below it have the rules for operators, by subject, and its tests cover
// several of them together. The rules work on a system.System and return data, which the CLI and the web console
// render. They link no SQL driver and no AMQP client.
package operate
