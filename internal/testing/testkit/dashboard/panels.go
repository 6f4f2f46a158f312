package dashboard

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
)

// Panel is one panel of the dashboard.
type Panel struct {
	Title, Type string
	Description string
	GridPos     struct{ X, Y, W, H float64 }
	Targets     []struct{ Expr, LegendFormat string }
	FieldConfig struct {
		Defaults struct {
			Unit       string
			Thresholds struct{ Steps []struct{ Value *float64 } }
		}
	}
}

// Panels reads a dashboard of Grafana. interval stands for $__rate_interval, which Grafana chooses.
func Panels(file, interval string) ([]Panel, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var board struct{ Panels []Panel }
	err = json.Unmarshal([]byte(strings.ReplaceAll(string(text), "$__rate_interval", interval)), &board) //nolint:musttag // the names differ only in case
	return board.Panels, err
}

var placeholder = regexp.MustCompile(`{{(\w+)}}`)

// legend names a series as Grafana does.
func legend(format string, s Series) string {
	return placeholder.ReplaceAllStringFunc(format, func(label string) string { return s.Labels[strings.Trim(label, "{}")] })
}
