package console

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// overflows lists the texts that cross the edge of their figure, their card's cell, or their column of a history.
const overflows = `[...document.querySelectorAll(".tiles > div, .cards td, .services td, .history li > :first-child")].flatMap((part) => {
	const texts = document.createTreeWalker(part, NodeFilter.SHOW_TEXT);
	const next = part.matches(".history *") && part.nextElementSibling.getBoundingClientRect();
	const own = part.getBoundingClientRect();
	const edge = next && next.left > own.left ? next.left - 16 : Math.min(own.right, part.parentElement.getBoundingClientRect().right);

	const found = [];
	while (texts.nextNode()) {
		const range = document.createRange();
		range.selectNodeContents(texts.currentNode);
		const parent = texts.currentNode.parentElement;
		if (texts.currentNode.data.trim() && parent.checkVisibility() && !parent.closest("svg") && range.getBoundingClientRect().right > edge + 1)
			found.push(texts.currentNode.data);
	}
	return found;
})`

func TestNoTextRunsIntoItsNeighbourWhateverItsSize(t *testing.T) {
	ctx := browser(t)
	w := troubledWarehouse(t)
	b := &tab{ctx: ctx, shop: w.shop, name: "ada"}
	s := newShop(t)
	s.die(1, "broken", "{}", nil)

	for _, page := range []string{w.url, w.url + "key?key=order-4711", w.url + "missing", w.url + "actions", s.page("ada").URL + "letter?id=1"} {
		b.do("open "+page, chromedp.Navigate(page))
		for _, screen := range []struct{ width, fontSize int64 }{{1400, 16}, {390, 16}, {390, 24}, {360, 32}} {
			b.do("resize", chromedp.EmulateViewport(screen.width, 800),
				chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`document.documentElement.style.fontSize = "%dpx"`, screen.fontSize)))
			if texts := evaluate[[]string](b, overflows); len(texts) > 0 {
				t.Errorf("%s, %+v: these texts cross their edge: %q", page, screen, texts)
			}
		}
	}
}
