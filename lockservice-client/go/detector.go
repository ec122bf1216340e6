package lockservice

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	// On a fast link, a response is late after this time.
	late = 300 * time.Millisecond
	// For each address of the client. The fewer addresses it has, the more likely several replicas are behind one.
	minReconnect = 500 * time.Millisecond
	maxReconnect = 10 * time.Second
	// The interval between reconnects doubles. For an urgent probe, it is divided by this number.
	urgency     = 4
	slowConnect = time.Second
	// A client that has had no response yet may be part of a fleet that is starting, and whose handshakes are queued.
	coldReconnect = 2 * time.Second
	// Over plain HTTP, a proxy may choose another replica for each probe, so probes are at most this far apart.
	maxHTTPProbe = time.Second
)

// A failureDetector decides for all calls of a client whether a connection is dead or only slow. While calls are late
// at a silent address, it searches for a replica that responds, with one of these calls at a time as its probe. The
// first response decides whether the client leaves. docs/reference/failover.md has the rules.
type failureDetector struct {
	cell *cell
	// roundTrip is the recent response time.
	roundTrip atomic.Int64

	mutex sync.Mutex
	// suspects have not responded since an attempt there was late or failed. The value is the start of that attempt.
	suspects map[*replica]time.Time
	search   *replicaSearch
	// servedWrite is the start of the latest write that has a response.
	servedWrite, repeatedWrite time.Time
}

// A replicaSearch probes each address once, and then goes around at growing intervals, on new connections.
type replicaSearch struct {
	priority          int
	probed, connected time.Time
	// searched is the sum of the planned intervals between reconnects.
	searched time.Duration
	// asked has the last probe at each address.
	asked, firstReconnect map[*replica]time.Time
}

func (d *failureDetector) responseTime() time.Duration {
	return time.Duration(d.roundTrip.Load())
}

func (d *failureDetector) late(a *attempt) time.Duration {
	return shorter(longer(late, 2*d.responseTime()), a.timeout)
}

// overdue lets keep-alives overlap on a slow link, so that the lease is renewed more often than once in a round trip.
func (d *failureDetector) overdue(a *attempt) time.Duration {
	if a.isKeepAlive {
		return shorter(longer(a.timeout, 2*d.responseTime()), a.timeout*5/2)
	}
	return longer(a.timeout, 2*d.responseTime())
}

// repeat says when a call with so many open attempts is repeated, if its address responds to other calls.
func (d *failureDetector) repeat(latest *attempt, open int) time.Duration {
	usual := d.overdue(latest)
	if !latest.isKeepAlive {
		usual <<= open - 1
	}
	if latest.isOvertakenAtProxy() {
		return shorter(usual, longer(late, 4*d.responseTime())*time.Duration(open))
	}
	return usual
}

// admitsRepeat limits retries of writes to one per late interval, because all writes may be waiting for a disk. A
// write is exempt once a later write has received its response.
func (d *failureDetector) admitsRepeat(overdue *attempt) bool {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if !overdue.isWrite || d.servedWrite.After(overdue.started) {
		return true
	}
	isDue := since(d.repeatedWrite) >= d.late(overdue)
	if isDue {
		d.repeatedWrite = time.Now()
	}
	return isDue
}

// suspect makes the client leave the address of this attempt if a later attempt on another connection succeeds first.
func (d *failureDetector) suspect(a *attempt) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if d.suspects[a.replica].IsZero() {
		d.suspects[a.replica] = a.started
	}
}

// probe returns where to send the call of this attempt as the next probe, or nil if no probe is due. A call with a
// higher priority takes the search over. hasFailed is set if the replica has responded that it has no leader.
func (d *failureDetector) probe(a *attempt, hasFailed bool) *replica {
	if since(a.replica.heard.get()) < d.late(a) {
		return nil
	}
	d.suspect(a)
	order, isBalanced := d.cell.inOrder(), a.isHTTPAtProxy()
	d.mutex.Lock()
	defer d.mutex.Unlock()
	now, s := time.Now(), d.search
	if s == nil || since(s.probed) > maxReconnect {
		start := now.Add(-d.late(a))
		if hasFailed {
			start = now.Add(-minReconnect)
		} else if a.wait > 0 {
			// A long poll is late only after an extra delay, which counts toward the first reconnect.
			start = start.Add(a.wait - a.hold)
		}
		s = &replicaSearch{a.priority(), start, start, 0, map[*replica]time.Time{}, map[*replica]time.Time{}}
		d.search = s
	}
	if a.priority() > s.priority {
		s.priority, s.asked = a.priority(), map[*replica]time.Time{}
	}
	if s.asked[a.replica].IsZero() {
		s.asked[a.replica] = a.started
	}
	next := order[0]
	for _, each := range order {
		if s.asked[each].Before(s.asked[next]) {
			next = each
		}
	}
	// The interval grows, so that a fleet does not keep a slow cell busy with handshakes.
	least, grown := minReconnect*time.Duration(len(order)), s.searched
	isConnecting := !a.isSent.Load()
	// A keep-alive is urgent because its lease may expire. In the other cases, the cause is probably not a slow cell.
	if a.isKeepAlive || hasFailed || isConnecting && since(a.started) >= slowConnect {
		grown /= urgency
	}
	grown = longer(least, shorter(grown, maxReconnect))
	reconnect := grown
	if s.searched == 0 {
		reconnect = longer(least, d.firstReconnect(a))
	} else if isConnecting && d.responseTime() == 0 {
		reconnect = longer(grown, coldReconnect)
	}
	isFirstRound, interval := s.asked[next].IsZero(), shorter(reconnect, d.overdue(a))
	if isBalanced {
		interval = shorter(interval, longer(maxHTTPProbe, 2*d.responseTime()))
	}
	if s.priority != a.priority() {
		interval = d.overdue(a)
	} else if isFirstRound {
		interval = d.late(a)
	}
	if now.Sub(s.probed) < interval {
		return nil
	}
	if s.probed, s.asked[next] = now, now; isFirstRound {
		s.connected = now
	} else if now.Sub(s.connected) >= reconnect {
		if s.connected, s.searched = now, s.searched+grown; s.firstReconnect[next].IsZero() {
			s.firstReconnect[next] = now
		}
		// A second handshake beside a slow one helps only if it may reach another replica.
		next.reconnect(len(order) == 1 || a.isKeepAlive && !d.cell.members.lists(next))
	}
	return next
}

// firstReconnect is delayed by slow responses, but not so long that the search expires. A keep-alive has a higher
// minimum, so that idle clients do not all reconnect after a brief pause.
func (d *failureDetector) firstReconnect(a *attempt) time.Duration {
	usual := d.responseTime() * 5 / 2
	if a.isKeepAlive {
		usual = longer(usual, late+minReconnect)
	}
	return shorter(shorter(usual, d.overdue(a)), maxReconnect/2)
}

// responded takes note of a final response, and leaves the replicas that this attempt has overtaken.
func (d *failureDetector) responded(a *attempt) {
	d.mutex.Lock()
	if a.isWrite && a.started.After(d.servedWrite) {
		d.servedWrite = a.started
	}
	d.mutex.Unlock()
	if took := since(a.started) - a.wait; took >= 0 {
		// The estimate falls slowly, so that a few fast responses do not make the next usual one late.
		d.roundTrip.Store(int64(longer(took, (d.responseTime()+took)/2)))
	} else {
		// A wait that a change has ended gives only an upper bound. A follower may get no other responses.
		d.roundTrip.Store(int64(shorter(d.responseTime(), since(a.started))))
	}
	if overtaken := d.overtakenBy(a); len(overtaken) > 0 {
		d.cell.leave(a.replica, func(each *attempt) bool { return overtaken[each.replica] && !each.sharesConnection(a) })
	}
}

func (d *failureDetector) overtakenBy(a *attempt) map[*replica]bool {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	s, overtaken := d.search, map[*replica]bool{}
	for each, suspected := range d.suspects {
		if each != a.replica && suspected.Before(a.started) {
			if delete(d.suspects, each); each.heard.get().Before(a.started) {
				overtaken[each] = true
			}
		}
	}
	if !a.isStale {
		delete(d.suspects, a.replica)
	}
	if s != nil && !s.firstReconnect[a.replica].IsZero() && !a.started.Before(s.firstReconnect[a.replica]) {
		overtaken[a.replica] = true
	}
	if len(overtaken) > 0 {
		d.search = nil
	} else if s != nil && !a.isStale && !s.asked[a.replica].IsZero() {
		d.search, d.suspects = nil, map[*replica]time.Time{}
	}
	return overtaken
}
