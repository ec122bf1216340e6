package lockservice

import (
	"context"
	"sort"
	"time"
)

const (
	// A voter is as near as the nearest if TCP connects to it at most this much later.
	equallyNear = 5 * time.Millisecond
	// A busy machine can make a voter seem far, so it gets several chances.
	chances = 3
)

// inOwnOrder sorts the replicas in this client's own random order, so that a fleet does not fill its first address.
// Those that seemed far come last.
func inOwnOrder(replicas []*replica) []*replica {
	key := func(of *replica) int64 { return int64(of.seemedFar.Load())<<32 + int64(of.rank) }
	sort.Slice(replicas, func(a, b int) bool { return key(replicas[a]) < key(replicas[b]) })
	return replicas
}

// A spreader measures which voters are near. Only the goroutine that follows the members uses it.
type spreader struct {
	nearest time.Duration
}

func (s *spreader) isNear(ctx context.Context, other, current *replica) bool {
	distance, err := s.measure(ctx, other)
	if err == nil && distance > equallyNear {
		_, err = s.measure(ctx, current)
	}
	if err != nil {
		return false
	}
	if distance > s.nearest+equallyNear {
		other.seemedFar.Add(1)
		return false
	}
	other.seemedFar.Store(0)
	return true
}

// measure makes no handshake. The kernel answers, so the replica's load does not count.
func (s *spreader) measure(ctx context.Context, to *replica) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	conn, took, err := to.dialer.connect(ctx)
	if err == nil {
		conn.Close()
		s.nearest = shorter(s.nearest, took)
	}
	return took, err
}
