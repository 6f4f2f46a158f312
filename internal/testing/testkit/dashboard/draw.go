package dashboard

import (
	"cmp"
	"context"
	"fmt"
	"html"
	"io"
	"math"
	"slices"
	"strings"
	"time"
)

const (
	column, row   = 52.0, 30.0 // pixels of one unit of Grafana's grid
	gap           = 8.0
	legendEntries = 5
)

var colours = []string{"#3274d9", "#e0752d", "#299c46", "#a352cc", "#e02f44", "#b8860b", "#17a2b8", "#7f7f7f"}

// Draw asks all queries of the panels and draws the answers as one SVG picture.
func (p *Prometheus) Draw(ctx context.Context, w io.Writer, panels []Panel, from, to time.Time) error {
	var picture strings.Builder
	height := 0.0
	for _, panel := range panels {
		x, y := panel.GridPos.X*column, panel.GridPos.Y*row
		width, high := panel.GridPos.W*column-gap, panel.GridPos.H*row-gap
		height = max(height, y+high+gap)
		fmt.Fprintf(&picture, `<g transform="translate(%.0f %.0f)"><rect width="%.0f" height="%.0f" rx="3" fill="#fff" stroke="#ccd"/><text x="10" y="20" font-weight="bold">%s</text>`+"\n",
			x, y, width, high, html.EscapeString(panel.Title))
		draw := p.lines
		if panel.Type == "stat" {
			draw = p.number
		}
		if err := draw(ctx, &picture, panel, width, high, from, to); err != nil {
			return err
		}
		picture.WriteString("</g>\n")
	}
	_, err := fmt.Fprintf(w, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="-8 -8 %.0f %.0f" font-family="sans-serif" font-size="12" fill="#223"><rect x="-8" y="-8" width="100%%" height="100%%" fill="#f4f5f8"/>`+"\n%s</svg>\n",
		24*column+gap, height+gap, picture.String())
	return err
}

func (p *Prometheus) number(ctx context.Context, w io.Writer, panel Panel, width, height float64, _, _ time.Time) error {
	answer, err := p.Query(ctx, panel.Targets[0].Expr)
	if err != nil {
		return err
	}
	text, colour := "no data", "#889"
	if len(answer) > 0 {
		value := answer[0].Values[0]
		text, colour = format(value, panel.FieldConfig.Defaults.Unit), "#299c46"
		for _, step := range panel.FieldConfig.Defaults.Thresholds.Steps {
			if step.Value != nil && value >= *step.Value {
				colour = "#e02f44"
			}
		}
	}
	fmt.Fprintf(w, `<text x="%.0f" y="%.0f" font-size="34" text-anchor="middle" fill="%s">%s</text>`+"\n", width/2, height/2+22, colour, text)
	return nil
}

func (p *Prometheus) lines(ctx context.Context, w io.Writer, panel Panel, width, height float64, from, to time.Time) error {
	type line struct {
		Series

		name    string
		highest float64
	}
	var all []line
	for _, target := range panel.Targets {
		answer, err := p.Range(ctx, target.Expr, from, to, to.Sub(from)/100)
		if err != nil {
			return err
		}
		for _, s := range answer {
			l := line{Series: s, name: legend(target.LegendFormat, s)}
			for _, v := range s.Values {
				if !math.IsNaN(v) {
					l.highest = max(l.highest, v)
				}
			}
			all = append(all, l)
		}
	}
	slices.SortStableFunc(all, func(a, b line) int {
		return cmp.Or(cmp.Compare(b.highest, a.highest), strings.Compare(a.name, b.name))
	})
	unit, top, left, right, bottom := panel.FieldConfig.Defaults.Unit, 34.0, 52.0, width-10, height-44
	scale := 1.0
	if len(all) > 0 && all[0].highest > 0 {
		scale = all[0].highest
	}
	fmt.Fprintf(w, `<path d="M%.0f %.0fH%.0fM%.0f %.0fH%.0f" stroke="#dde"/><g text-anchor="end" fill="#667"><text x="%.0f" y="%.0f">%s</text><text x="%.0f" y="%.0f">0</text></g>`+"\n",
		left, top, right, left, bottom, right, left-6, top+4, format(scale, unit), left-6, bottom+4)
	for i, l := range slices.Backward(all) {
		path, pen := "", "M"
		for n, v := range l.Values {
			if math.IsNaN(v) { // nothing was measured
				pen = "M"
				continue
			}
			at := (l.Times[n] - float64(from.UnixMilli())/1000) / to.Sub(from).Seconds()
			path += fmt.Sprintf("%s%.1f %.1f", pen, left+at*(right-left), bottom-v/scale*(bottom-top))
			pen = "L"
		}
		fmt.Fprintf(w, `<path d="%s" fill="none" stroke="%s" stroke-width="1.5"/>`+"\n", path, colours[i%len(colours)])
	}
	x, y := 10.0, height-22
	for i, l := range all {
		if rest := len(all) - i; i == legendEntries || l.highest == 0 {
			text := fmt.Sprintf("%d more", rest)
			if l.highest == 0 {
				text = fmt.Sprintf("0 in %d series", rest)
			}
			fmt.Fprintf(w, `<text x="%.0f" y="%.0f" fill="#667">%s</text>`+"\n", x, y, text)
			break
		}
		if needed := 7 * float64(len(l.name)+3); x > 10 && x+needed > width-70 {
			x, y = 10, y+15
		}
		fmt.Fprintf(w, `<text x="%.0f" y="%.0f" fill="%s">■ %s</text>`+"\n", x, y, colours[i%len(colours)], html.EscapeString(l.name))
		x += 7 * float64(len(l.name)+3)
	}
	return nil
}

// format writes a value with its unit.
func format(v float64, unit string) string {
	switch {
	case unit == "s" && v < 1:
		return fmt.Sprintf("%.3g ms", v*1000)
	case unit == "s":
		return fmt.Sprintf("%.3g s", v)
	case unit == "ops":
		return fmt.Sprintf("%.3g/s", v)
	}
	return fmt.Sprintf("%.4g", v)
}
