//go:build 39ef692b

package writer

import "github.com/sekali-mq/sekali/internal/storage/history"

// recorderOf is a part of package inboxlink since format 6.
var recorderOf = history.Of
