package main

import (
	"math"
	"time"
)

// The times of a turn, as the report names them.
const (
	elapsedTime  = "elapsed time"
	totalTime    = "total time"
	clientTime   = "client time"
	databaseTime = "database time"
	brokerTime   = "broker time"
)

var processorTimes = []string{totalTime, clientTime, databaseTime, brokerTime}

// costs has the microseconds for a message in each turn, by kind of time. A kind that was not measured is absent.
type costs map[string][]float64

func (c costs) add(kind string, used time.Duration, messages int) {
	c[kind] = append(c[kind], 1e6*used.Seconds()/float64(messages))
}

// addCosts reports means, because a median would hide periodic work.
func (r *report) addCosts(label string, c costs) {
	r.add(label+", rate", 1e6/mean(c[elapsedTime]), "messages/s")
	for _, kind := range processorTimes {
		if c[kind] != nil {
			r.add(label+", "+kind, mean(c[kind]), "µs a message")
		}
	}
}

// addRatios divides the rate and the processor times of one variant by another's.
func (r *report) addRatios(label string, own, other costs) {
	r.addRatio("ratio, "+label+", rate", other[elapsedTime], own[elapsedTime])
	for _, kind := range processorTimes {
		if own[kind] != nil && other[kind] != nil {
			r.addRatio("ratio, "+label+", "+kind, own[kind], other[kind])
		}
	}
}

// addRatio divides the means of paired turns. A load that slows both turns of a pair does not widen the margin.
func (r *report) addRatio(name string, dividends, divisors []float64) {
	ratio := mean(dividends) / mean(divisors)
	r.add(name, ratio, "")

	var squares float64
	for i, dividend := range dividends {
		residual := dividend - ratio*divisors[i]
		squares += residual * residual
	}
	if turns := float64(len(dividends)); turns > 1 {
		r.figure(name).Margin = 2 * math.Sqrt(squares/(turns-1)/turns) / mean(divisors)
	}
}

func mean(values []float64) float64 {
	var sum float64
	for _, value := range values {
		sum += value
	}

	return sum / float64(len(values))
}
