package lockservice

import "time"

const (
	// On a quick line, an attempt is late after this time.
	late = 300 * time.Millisecond
	// A call that holds an attempt back looks this often whether that may go.
	lookAgain = 50 * time.Millisecond
)

// A pace has the times of a call. They grow while answers are slow, and shrink with a short timeout.
type pace struct {
	cell        *cell
	timeout     time.Duration
	isKeepAlive bool
}

func (p pace) slow() time.Duration {
	return 2 * time.Duration(p.cell.roundTrip.Load())
}

func (p pace) about(usual time.Duration) time.Duration {
	return longer(shorter(usual, p.timeout/6), shorter(p.slow(), p.timeout/2))
}

// late is the time until a hedge.
func (p pace) late() time.Duration {
	return longer(shorter(late, p.timeout/12), shorter(p.slow(), p.timeout/6))
}

// moment is the time for an answer that is in no hurry.
func (p pace) moment() time.Duration {
	return p.about(time.Second)
}

// overdue is the time until a hedge if the replica answers other calls.
func (p pace) overdue() time.Duration {
	if p.isKeepAlive {
		return p.moment()
	}
	return longer(p.moment(), shorter(3*time.Second, p.timeout/3))
}

// again is the time until a call asks a silent address again. A client with few addresses has little else to try.
func (p pace) again(addresses int) time.Duration {
	if p.isKeepAlive {
		return shorter(p.about(time.Duration(addresses)*time.Second/2), p.timeout/4)
	}
	return p.about(time.Duration(addresses) * time.Second)
}

// pause is how long an attempt waits for an empty budget. The timeout of a keep-alive is the lease.
func (p pace) pause() time.Duration {
	if p.isKeepAlive {
		return p.timeout/24 + upTo(p.timeout/12)
	}
	quarter := shorter(p.timeout, 10*time.Second) / 4
	return quarter + upTo(quarter)
}
