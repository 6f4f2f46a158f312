package redrive

import "slices"

// Move names letters that have not followed their consumer to its new queue, see Judgement.MoveTo.
type Move struct {
	From string `json:"from"` // From is their queue, and To is for Edit.Queue.
	To   string `json:"to"`
	// Stayed is how many of them the redrive does not send because their verdict is Unknown.
	Stayed int64 `json:"stayed"`
}

// addMove counts a letter whose judgement has MoveTo.
func (p *Plan) addMove(from, to string, stays bool) {
	i := slices.IndexFunc(p.Moves, func(m Move) bool { return m.From == from && m.To == to })
	if i < 0 {
		i = len(p.Moves)
		p.Moves = append(p.Moves, Move{From: from, To: to})
	}
	if stays {
		p.Moves[i].Stayed++
	}
}
