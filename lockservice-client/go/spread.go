package lockservice

import (
	"context"
	"encoding/binary"
	"sort"
	"time"
)

const (
	// A voter is as near as the nearest if TCP connects to it at most this much later.
	equallyNear = 5 * time.Millisecond
	// A busy machine can make a voter seem far, so it gets several chances.
	chances = 3
)

// A spreader gives each client its own order of the voters, so that a fleet does not fill its first address. Only the
// goroutine that follows the members uses it.
type spreader struct {
	ranks     map[string]uint32
	seemedFar map[string]int
	nearest   time.Duration
}

func newSpreader() *spreader {
	return &spreader{ranks: map[string]uint32{}, seemedFar: map[string]int{}, nearest: time.Second}
}

func (s *spreader) rank(of *replica) uint32 {
	if s.ranks[of.address] == 0 {
		s.ranks[of.address] = binary.BigEndian.Uint32(randomBytes(4))
	}
	return s.ranks[of.address]
}

// preferredTo returns those that come before the current one in this client's order.
func (s *spreader) preferredTo(current *replica, equals []*replica) (preferred []*replica) {
	for _, each := range equals {
		if s.rank(each) < s.rank(current) && s.seemedFar[each.address] < chances {
			preferred = append(preferred, each)
		}
	}
	sort.Slice(preferred, func(a, b int) bool { return s.rank(preferred[a]) < s.rank(preferred[b]) })
	return preferred
}

func (s *spreader) isNear(ctx context.Context, other, current *replica) bool {
	distance, err := s.measure(ctx, other)
	if err == nil && distance > equallyNear {
		_, err = s.measure(ctx, current)
	}
	if err != nil {
		return false
	}
	if s.seemedFar[other.address]++; distance <= s.nearest+equallyNear {
		s.seemedFar[other.address] = 0
	}
	return s.seemedFar[other.address] == 0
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
