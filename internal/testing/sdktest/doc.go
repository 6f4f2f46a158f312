// Package sdktest makes payments with real SDKs at a local provider that fails. Everything else in this module has the
// build tag long, so that "make test" does not compile the SDKs.
//
// The provider follows the rules that the real ones document, and the service runs on PostgreSQL and RabbitMQ. Each SDK
// makes 1,000 payments through lost answers, broken keep-alive connections, the statuses 429 and 500, and 20 kills. The test
// resolves the uncertain calls, and checks that each payment is charged once and that no call stays open:
//
//	scripts/services run -- go -C internal/testing/sdktest test -tags long -count=1 -v .
package sdktest
