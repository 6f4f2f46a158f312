//go:build long && released

package main

import (
	"context"
	"errors"
)

func (*shop) runService(context.Context) error { return errors.ErrUnsupported }
