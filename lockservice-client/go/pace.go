package lockservice

import "time"

// On a quick line, an attempt is late after this time.
const late = 300 * time.Millisecond

// A pace has the times of a call. They grow while answers are slow, and shrink with a short timeout.
type pace struct {
	cell        *cell
	timeout     time.Duration
	isKeepAlive bool
}

func (p pace) slow() time.Duration {
	return 2 * time.Duration(p.cell.roundTrip.Load())
}

// late is the time until a hedge.
func (p pace) late() time.Duration {
	return longer(shorter(late, p.timeout/12), shorter(p.slow(), p.timeout/6))
}

// moment is the time for an answer that is in no hurry.
func (p pace) moment() time.Duration {
	return longer(shorter(time.Second, p.timeout/6), shorter(p.slow(), p.timeout/2))
}

// overdue is the time until a hedge if the replica answers other calls.
func (p pace) overdue() time.Duration {
	if p.isKeepAlive {
		return longer(p.moment(), shorter(2*time.Second, p.timeout/6))
	}
	return longer(p.moment(), shorter(3*time.Second, p.timeout/3))
}

// again is the time until a call asks a silent address again. A client with few addresses has little else to try.
func (p pace) again(addresses int) time.Duration {
	usual := shorter(time.Duration(addresses*addresses)*time.Second, 6*time.Second)
	if p.isKeepAlive {
		return shorter(longer(usual/2, p.slow()), p.timeout/4)
	}
	return longer(shorter(usual, p.timeout/3), shorter(p.slow(), p.timeout/2))
}

// spacing is the least time between two replacements of a silent connection. Only a lease is worth many handshakes.
func (p pace) spacing() time.Duration {
	if p.isKeepAlive {
		return 400 * time.Millisecond
	}
	return p.overdue()
}

// look is the time until a call looks again whether an attempt may go. It grows, because many calls may be late.
func (p pace) look(last time.Duration) time.Duration {
	return shorter(longer(2*last, p.late()/4), shorter(p.timeout/24, time.Second/2))
}

// pause is how long an attempt waits for an empty budget. The timeout of a keep-alive is the lease.
func (p pace) pause() time.Duration {
	if p.isKeepAlive {
		return p.timeout/24 + upTo(p.timeout/12)
	}
	quarter := shorter(p.timeout, 10*time.Second) / 4
	return quarter + upTo(quarter)
}
