package order

import "github.com/sekali-mq/sekali/internal/delivery/letter"

func encode(h letter.Held) ([]byte, error) { return h.Encode() }

func decode(raw []byte) (letter.Held, error) {
	h, err := letter.DecodeHeld(raw)
	return h, wrap("read a held message", err)
}
