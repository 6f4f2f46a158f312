// Package sdktest makes payments with real SDKs at a local provider that fails. Everything else in this module has the
// build tag long, so that "make test" does not compile the SDKs.
package sdktest
