package lockservice

import (
	"math"
	"sync"
	"time"
)

// These numbers count attempts.
const (
	fullBudget = 6
	// Only keep-alives take the last ones.
	reserve       = 3
	forEachAnswer = 0.1
	forEachSecond = 0.2
)

// A budget pays for the hedged and repeated attempts of a client, so that late answers do not multiply the load.
type budget struct {
	mutex   sync.Mutex
	spent   float64
	counted time.Time
}

// take returns false if nothing is left for such an attempt.
func (b *budget) take(isKeepAlive bool) bool {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.spent, b.counted = math.Max(0, b.spent-forEachSecond*time.Since(b.counted).Seconds()), time.Now()
	if left := fullBudget - b.spent; left < 1 || !isKeepAlive && left < 1+reserve {
		return false
	}
	b.spent++
	return true
}

func (b *budget) add(attempts float64) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.spent = math.Max(0, b.spent-attempts)
}
