package lockservice

import (
	"context"
	"sync/atomic"
	"time"
)

// An instant is a time that goroutines share. While it is unset, it is long ago.
type instant struct{ at atomic.Pointer[time.Time] }

func (i *instant) stamp() {
	i.set(time.Now())
}

func (i *instant) set(at time.Time) {
	i.at.Store(&at)
}

func (i *instant) unset() {
	i.at.Store(nil)
}

func (i *instant) get() time.Time {
	if at := i.at.Load(); at != nil {
		return *at
	}
	return time.Time{}
}

// since counts on the monotonic clock. That stops while the machine is suspended, so the wall clock may add to it.
func since(start time.Time) time.Duration {
	now := time.Now()
	monotonic, wall := now.Sub(start), now.Round(0).Sub(start.Round(0))
	if wall > monotonic {
		return wall
	}
	return monotonic
}

func shorter(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}

func longer(a, b time.Duration) time.Duration {
	return -shorter(-a, -b)
}

const firstPause = 50 * time.Millisecond

// backoff is the pause after so many failures in a row. It varies, so that clients do not return all at once.
func backoff(failures int) time.Duration {
	return doubled(firstPause, 2*time.Second, failures)
}

func doubled(first, limit time.Duration, failures int) time.Duration {
	longest := limit
	if failures < 10 {
		longest = shorter(first<<failures/2, limit)
	}
	return longest/2 + upTo(longest/2)
}

// spread is the longest pause after a broken poll. All clients of a replica lose it at the same moment.
const spread = time.Second

func upTo(longest time.Duration) time.Duration {
	// Before Go 1.20, math/rand gives every program the same numbers.
	return longest * time.Duration(time.Now().UnixMicro()%100) / 100
}

// sleep returns false if the context has ended.
func sleep(ctx context.Context, pause time.Duration) bool {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// either returns a context with the values of the first one, which ends with any of the two.
func either(first, second context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(first)
	go func() {
		select {
		case <-second.Done():
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}
