// Package httpapi has the recipes of the [guide]: signed webhooks, and one authenticated, idempotent route in chi, Gin
// and Echo. Copy the file that you need.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/http.md
package httpapi
