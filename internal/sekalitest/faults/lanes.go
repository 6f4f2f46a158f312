package faults

import "slices"

// lane names the messages of one queue that have the same value of service.Options.Lane. In production, they run one at a
// time and in order, on any number of instances. So the test neither races them nor lets one pass another.
type lane struct{ queue, value string }

// laneOf returns the lane of a job's first message. A producer has none.
func (a *App) laneOf(j job) (l lane, has bool) {
	c := a.consumerOf(j)
	if c.Lane == nil {
		return lane{}, false
	}

	value := c.Lane(j.posts[0].msg)
	return lane{c.Topic, value}, value != ""
}

// inOneLane reports whether the later of two jobs must wait for the earlier one.
func (a *App) inOneLane(one, other job) bool {
	first, has := a.laneOf(one)
	second, _ := a.laneOf(other)

	return has && first == second
}

// waitsInLane reports whether one of the earlier jobs holds j back.
func (a *App) waitsInLane(j job, earlier []job) bool {
	return slices.ContainsFunc(earlier, func(e job) bool { return a.inOneLane(e, j) })
}

// firstOfEachLane returns the jobs that can run now, in their order.
func (a *App) firstOfEachLane(queue []job) (runnable []job) {
	for i, j := range queue {
		if !a.waitsInLane(j, queue[:i]) {
			runnable = append(runnable, j)
		}
	}

	return runnable
}

// splitAtFirst separates the first job and the rest of its lane, which wait together after a failure, from all other jobs.
func (a *App) splitAtFirst(queue []job) (ofFirst, unrelated []job) {
	ofFirst = []job{queue[0]}
	for _, j := range queue[1:] {
		if a.inOneLane(queue[0], j) {
			ofFirst = append(ofFirst, j)
		} else {
			unrelated = append(unrelated, j)
		}
	}

	return ofFirst, unrelated
}
