// Package tools applies the files of "sekali migrate --print" with goose and golang-migrate, and runs services with
// only the printed grants. Package contract/shop does that for the tutorial.
package tools
