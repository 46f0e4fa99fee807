package main

import (
	"math"
	"sort"
	"sync"
	"time"
)

// report is the LoadReport of src/generators/load.ts.
type report struct {
	Operations   int                `json:"operations"`
	Seconds      float64            `json:"seconds"`
	Errors       map[string]int     `json:"errors"`
	LongestGapMs float64            `json:"longestGapMs"`
	Latencies    map[string]float64 `json:"latencies"`
}

// recorder counts the calls that succeed between start and end, and all that fail after start.
type recorder struct {
	start, end   time.Time
	mutex        sync.Mutex
	latenciesMs  []float64
	errors       map[string]int
	lastSuccess  []time.Duration // by caller, since start
	longestGapMs float64
}

func newRecorder(callers int, start time.Time, length time.Duration) *recorder {
	return &recorder{start: start, end: start.Add(length), errors: map[string]int{}, lastSuccess: make([]time.Duration, callers)}
}

func (r *recorder) record(caller int, sent time.Time, err error) {
	now := time.Now()
	if now.Before(r.start) {
		return
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if err != nil {
		r.errors[err.Error()]++
	} else if now.Before(r.end) {
		r.latenciesMs = append(r.latenciesMs, 1000*now.Sub(sent).Seconds())
		r.endGap(caller, now)
	}
}

func (r *recorder) endGap(caller int, now time.Time) {
	elapsed := now.Sub(r.start)
	r.longestGapMs = math.Max(r.longestGapMs, 1000*(elapsed-r.lastSuccess[caller]).Seconds())
	r.lastSuccess[caller] = elapsed
}

// finish must be called after all callers have returned.
func (r *recorder) finish() report {
	for caller := range r.lastSuccess {
		r.endGap(caller, r.end)
	}
	sort.Float64s(r.latenciesMs)
	count := len(r.latenciesMs)
	latencies := map[string]float64{"meanMs": 0}
	for _, ms := range r.latenciesMs {
		latencies["meanMs"] += ms / float64(count)
	}
	for name, percent := range map[string]int{"p50Ms": 50, "p90Ms": 90, "p99Ms": 99, "maxMs": 100} {
		latencies[name] = 0
		if count > 0 {
			latencies[name] = r.latenciesMs[(count*percent-1)/100]
		}
	}
	return report{count, r.end.Sub(r.start).Seconds(), r.errors, r.longestGapMs, latencies}
}
