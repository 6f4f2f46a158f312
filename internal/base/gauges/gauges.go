// Package gauges defines the metrics of a system's health, and writes them in Prometheus's text format.
//
// The modules sekaliprom and sekaliotel import it, and can be older than this module: only add to it.
package gauges

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Family is one metric. All are gauges.
type Family struct {
	// Name and Unit as in OpenTelemetry.
	Name, Unit string
	Help       string
	Labels     []string
}

// PrometheusName is what OpenTelemetry's exporter makes of Name and Unit.
func (f *Family) PrometheusName() string {
	name := strings.ReplaceAll(f.Name, ".", "_")
	if f.Unit == seconds {
		name += "_seconds"
	}

	return name
}

// Sample is the value of one series. Labels has a value for each label of its Family.
type Sample struct {
	Family *Family
	Labels []string
	Value  float64
}

// Set collects samples. The zero value is ready.
type Set struct {
	Samples []Sample

	index map[string]int
}

// Add adds a sample. Prometheus refuses a series that occurs twice, so such counts are added up, and the larger of
// such ages stays.
func (s *Set) Add(f *Family, value float64, labels ...string) {
	labels = slices.Clone(labels)
	for i, label := range labels {
		labels[i] = strings.ToValidUTF8(label, "\uFFFD")
	}
	if s.index == nil {
		s.index = make(map[string]int)
	}

	key := f.Name + strings.Join(labels, "\xff")
	switch i, ok := s.index[key]; {
	case !ok:
		s.index[key], s.Samples = len(s.Samples), append(s.Samples, Sample{f, labels, value})
	case f.Unit == seconds:
		s.Samples[i].Value = max(s.Samples[i].Value, value)
	default:
		s.Samples[i].Value += value
	}
}

// ContentType is that of Text.
const ContentType = "text/plain; version=0.0.4; charset=utf-8"

var escape = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// Text returns the samples in Prometheus's text format.
func Text(samples []Sample) string {
	var text strings.Builder
	for _, f := range Families {
		name, described := f.PrometheusName(), false
		for _, s := range samples {
			if s.Family != f {
				continue
			}
			if !described {
				fmt.Fprintf(&text, "# HELP %s %s\n# TYPE %[1]s gauge\n", name, f.Help)
				described = true
			}
			fmt.Fprintf(&text, "%s{%s} %s\n", name, s.labelText(), strconv.FormatFloat(s.Value, 'f', -1, 64))
		}
	}

	return text.String()
}

// labelText leaves out empty labels, as Prometheus does.
func (s Sample) labelText() string {
	var pairs []string
	for i, value := range s.Labels {
		if value != "" {
			pairs = append(pairs, s.Family.Labels[i]+`="`+escape.Replace(value)+`"`)
		}
	}

	return strings.Join(pairs, ",")
}
