package lockservice

import (
	"math"
	"time"
)

// A Tick says which tick of a job [Client.Once] completes, and within which limits. Create it with [Every] or
// [TickNumber]. Its methods return a modified copy.
type Tick struct {
	request tickRequest
	wait    *time.Duration
}

// A tickRequest is the body of all requests that ask for a tick. The cell has defaults for the missing fields.
type tickRequest struct {
	Tick        *int64 `json:"tick,omitempty"`
	TimeMs      *int64 `json:"timeMs,omitempty"`
	EveryMs     *int64 `json:"everyMs,omitempty"`
	MaxAttempts *int   `json:"maxAttempts,omitempty"`
	OverdueMs   *int64 `json:"overdueMs,omitempty"`
}

// Every is the current tick of a schedule with this period, which is at least a second. The cell derives the tick from
// the time at which [Client.Once] is called.
func Every(period time.Duration) Tick {
	return Tick{}.NextIn(period)
}

// TickNumber is the tick with this number, which must be larger for each later tick.
func TickNumber(number int64) Tick {
	return Tick{request: tickRequest{Tick: &number}}
}

// NextIn says when the tick after a [TickNumber] is due. It has the role of the period in the defaults of
// [Tick.WaitAtMost] and [Tick.OverdueAfter].
func (t Tick) NextIn(period time.Duration) Tick {
	t.request.EveryMs = pointerTo(period.Milliseconds())
	return t
}

// MaxAttempts sets how many runs of the tick may begin on all hosts together. The default is 3.
func (t Tick) MaxAttempts(count int) Tick {
	t.request.MaxAttempts = &count
	return t
}

// OverdueAfter sets how long after its last success the job is overdue. The default is 1.5 periods.
func (t Tick) OverdueAfter(limit time.Duration) Tick {
	t.request.OverdueMs = pointerTo(limit.Milliseconds())
	return t
}

// WaitAtMost sets how long the call waits for other hosts and through outages. The default is the period, or else no
// limit. Unlike the deadline of a context, this limit never interrupts a run.
func (t Tick) WaitAtMost(limit time.Duration) Tick {
	t.wait = pointerTo(longer(0, limit))
	return t
}

func (t Tick) waitLimit() time.Duration {
	switch {
	case t.wait != nil:
		return *t.wait
	case t.request.EveryMs != nil:
		return time.Duration(*t.request.EveryMs) * time.Millisecond
	}
	return math.MaxInt64
}

func pointerTo[T any](value T) *T {
	return &value
}
