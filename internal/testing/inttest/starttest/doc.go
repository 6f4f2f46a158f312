// Package starttest tests Start and Stop of package service, on real brokers behind a proxy that makes outages.
package starttest
