package shop

import (
	"go/build"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const folder = "../../../../../examples/shop"

func TestTheShopNeedsNeitherTheRouterNorWatermill(t *testing.T) {
	const router = "github.com/sekali-mq/sekali/router"

	shop, err := build.ImportDir(folder, 0)
	testkit.Must(t, err)
	if !slices.Contains(shop.Imports, router+"/service") {
		t.Errorf("the shop imports only %q", shop.Imports)
	}

	for _, path := range slices.Concat(shop.Imports, shop.TestImports) {
		if strings.Contains(path, "/watermill") || strings.HasPrefix(path, router) && !strings.HasPrefix(path, router+"/service") {
			t.Errorf("the shop imports %s", path)
		}
	}
}
