package lockservice

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"lockservice.invalid/lockservice/internal/count"
)

const (
	// A body gets the time that it needs on a thin line. Copies would only slow it down.
	bytesASecond = 8_000
	// The cell remembers an idempotency key for ten minutes.
	repeatable = 9 * time.Minute
)

// A call outlasts the failure of replicas, and runs only once. An attempt that is late goes on beside the next, so a
// slow line only costs its own time. docs/reference/failover.md has the rules.
type call struct {
	Request
	cell *cell
	// allowed ends when Close ends this call.
	allowed  context.Context
	template *http.Request
	started  time.Time
	pace     pace
	// look is the last pause before the call has looked again.
	look time.Duration
	// These times count from the start.
	due, pausedUntil, deadline time.Duration

	order  []*replica
	open   map[*attempt]bool
	lastAt map[*replica]*attempt
	// awaited is the latest attempt, until any fails. While there is one, the next attempt is a hedge.
	awaited *attempt
	// failed is the last attempt that has failed, and paid how many the budget has paid for.
	failed *attempt
	paid   float64

	ended                    chan *attempt
	over                     chan struct{}
	isWrite, mayBeDone, asks bool
	failures                 int
	last, refusal            error
}

func (c *cell) do(ctx context.Context, r Request) (*Response, error) {
	template, err := prepare(r)
	if err != nil {
		return nil, err
	}
	orDefault(&r.timeout, c.options.Timeout)
	r.timeout = shorter(r.timeout, repeatable)
	k := &call{Request: r, cell: c, template: template, started: time.Now(), asks: true}
	k.lastAt, k.open = map[*replica]*attempt{}, map[*attempt]bool{}
	k.ended, k.over = make(chan *attempt), make(chan struct{})
	if k.allowed = c.serving; r.isRelease {
		k.allowed = c.sending
	}
	if k.allowed.Err() != nil {
		return nil, ErrClosed
	}
	if k.order = c.members.from(c.current.Load()); r.at != nil {
		k.order = []*replica{r.at}
	}
	k.isWrite = template.Method != "GET" && template.Method != "HEAD" && !r.isKeepAlive
	k.mayBeDone = k.isWrite && template.Header.Get("Idempotency-Key") != ""
	if k.isWrite && !k.mayBeDone {
		key := make([]byte, 16)
		if _, err := rand.Read(key); err != nil {
			return nil, err
		}
		template.Header.Set("Idempotency-Key", hex.EncodeToString(key))
	}
	k.plan(ctx)
	if r.Wait == 0 && !r.isKeepAlive && r.at == nil {
		for !c.calls.take(ctx, k.left()) {
			if k.isOver(ctx) {
				k.last = fmt.Errorf("%d earlier calls have taken all the time of this one", mostAtOnce)
				return nil, k.failure(ctx)
			}
		}
		defer c.calls.giveBack()
	}
	return k.run(ctx)
}

func (k *call) plan(ctx context.Context) {
	k.deadline = shorter(k.timeout+k.Wait, repeatable)
	if deadline, ok := ctx.Deadline(); ok {
		k.timeout = longer(time.Millisecond, shorter(k.timeout, time.Until(deadline)))
	}
	k.pace = pace{k.cell, k.timeout, k.isKeepAlive}
	if k.at != nil {
		k.deadline = k.pace.moment()
	}
}

func (k *call) left() time.Duration {
	return k.cell.within(k.limit, k.deadline-since(k.started))
}

func (k *call) isOver(ctx context.Context) bool {
	return k.left() <= 0 || ctx.Err() != nil || k.allowed.Err() != nil
}

func (k *call) run(ctx context.Context) (*Response, error) {
	defer close(k.over)
	count.Calls.Add(1)
	for (k.asks || len(k.open) > 0) && !k.isOver(ctx) {
		until := k.deadline
		if k.asks && since(k.started) >= k.due {
			k.ask()
		}
		if k.asks {
			until = shorter(until, k.due)
		}
		timer := time.NewTimer(shorter(until-since(k.started), k.left()))
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
		case <-k.allowed.Done():
			timer.Stop()
		case a := <-k.ended:
			timer.Stop()
			if k.isFinal(a) {
				for other := range k.open {
					other.isNeedless.Store(true)
				}
				if k.withdraw(false); k.sent != nil {
					*k.sent = a.started
				}
				return a.response, a.err
			}
		}
	}
	return nil, k.failure(ctx)
}

// withdraw lets the attempts that were sent end by themselves, because cancelling one destroys an HTTP connection.
func (k *call) withdraw(all bool) {
	for a := range k.open {
		if all || !a.isSent.Load() {
			a.cancel()
		}
	}
}

func (k *call) start(at *replica, isInDoubt bool) *attempt {
	if k.isPoll && k.Wait > 0 && len(k.lastAt) > 0 {
		// The wait is over, so a hedge asks for an answer at once.
		k.Wait = 0
		k.template, _ = prepare(k.Request)
	}
	hold := k.Wait + shorter(time.Duration(k.template.ContentLength)*time.Second/bytesASecond, k.timeout/2)
	left := k.deadline - since(k.started)
	if k.at != nil {
		left, k.asks = k.timeout, false
	}
	limit := left + time.Second
	for earlier := range k.open {
		// The first attempt at an address is the first to be answered. Its copies must not use up sockets in an outage.
		if earlier.replica == at && k.isKeepAlive {
			limit = shorter(limit, hold+2*k.pace.moment())
		} else if earlier.replica == at {
			limit = shorter(limit, hold+longer(2*k.pace.moment(), since(k.started)))
		}
	}
	ctx, cancel := context.WithTimeout(k.allowed, limit)
	request := k.template.Clone(ctx)
	// A replica without a leader must say so before the call ends.
	serverMs := longer(time.Millisecond, shorter(shorter(left, k.timeout)*3/4, time.Minute)).Milliseconds()
	request.Header.Set("Lockservice-Timeout-Ms", strconv.FormatInt(serverMs, 10))
	a := &attempt{replica: at, started: time.Now(), wait: k.Wait, hold: hold, cancel: cancel, isInDoubt: isInDoubt}
	k.open[a] = true
	count.Attempts.Add(1)
	go func() {
		a.send(request)
		cancel()
		select {
		case k.ended <- a:
		case <-k.over:
		}
	}()
	return a
}

// isFinal says whether the attempt has the result of the call. After a failure, it plans the next attempt.
func (k *call) isFinal(a *attempt) bool {
	delete(k.open, a)
	refusal, _ := a.err.(*Error)
	pause, isRejected := time.Duration(0), false
	if a.response != nil {
		k.last = a.err
	} else if !a.isTimedOut() {
		// A timeout tells less than any other failure, and must not look like the end of the caller's context.
		k.last = fmt.Errorf("%s: %w", a.replica.address, a.err)
	}
	switch {
	case a.response == nil:
		if k.mayBeDone = k.mayBeDone || k.isWrite && a.isSent.Load(); a.isTimedOut() && len(k.open) > 0 {
			// That is no news, so it changes no plan.
			return false
		}
		isRejected = errors.As(a.err, &x509.UnknownAuthorityError{}) || errors.As(a.err, &x509.HostnameError{})
	case a.response.Status == http.StatusUnauthorized:
		isRejected = true
		k.mayBeDone = k.mayBeDone || k.isWrite && a.response.Header.Get("Lockservice-Outcome") != ""
	case a.isRefusedAs("overloaded") || a.isRefusedAs("rate-limited"):
		seconds, _ := strconv.Atoi(a.response.Header.Get("Retry-After"))
		pause = time.Duration(seconds) * time.Second
	case a.response.Status >= 500 && a.response.Status != http.StatusInsufficientStorage:
		k.mayBeDone = k.mayBeDone || k.isWrite
	default:
		k.overtake(a)
		k.cell.served(a)
		if !k.isKeepAlive {
			k.cell.lastCall.stamp()
		}
		// Only a change ends a wait early.
		if k.isWrite || k.isKeepAlive || since(a.started) < a.wait {
			k.cell.lastProgress.stamp()
		}
		if refusal == nil || !k.isWrite || !isOfOneAttempt(a.response.Status, refusal.Code) {
			return true
		}
		k.refusal = refusal
		k.stop()
		return false
	}
	k.retry(a, pause, isRejected)
	return false
}

// stop gives the open attempts a moment more, because they may settle the outcome.
func (k *call) stop() {
	k.asks, k.deadline = false, shorter(k.deadline, since(k.started)+k.pace.moment())
}

func (k *call) retry(failed *attempt, pause time.Duration, isRejected bool) {
	k.cell.failed(failed.replica)
	k.awaited, k.failed, k.asks = nil, failed, k.asks && !(k.isPoll && k.Wait > 0)
	if k.failures++; k.failures >= len(k.order) {
		// Credentials that have worked may be renewed in a moment. Others are wrong.
		if isRejected && !k.cell.wasAccepted.Load() {
			k.stop()
		}
		pause = longer(pause, k.cell.own.pause(backoff(k.failures-len(k.order))))
	}
	if k.isKeepAlive {
		pause = shorter(pause, k.timeout/24)
	}
	left := k.deadline - since(k.started)
	k.due, k.asks = since(k.started)+shorter(pause, left/2), k.asks && left >= 50*time.Millisecond
}

func (k *call) failure(ctx context.Context) error {
	k.withdraw(k.isWrite)
	// Only the end of an attempt tells for certain whether it was sent.
	for open := len(k.open); k.isWrite && open > 0; open-- {
		k.mayBeDone = (<-k.ended).isSent.Load() || k.mayBeDone
	}
	last := k.last
	switch {
	case k.allowed.Err() != nil:
		last = ErrClosed
	case ctx.Err() != nil:
		last = ctx.Err()
	case k.refusal != nil:
		last = k.refusal
	case last == nil:
		last = fmt.Errorf("no complete answer within %v", since(k.started).Round(100*time.Millisecond))
	}
	if k.mayBeDone {
		unknown := ErrOutcomeUnknown.because(last)
		unknown.Key = k.template.Header.Get("Idempotency-Key")
		return unknown
	}
	if last == k.refusal || last == ErrClosed || errors.Is(last, errUnauthenticated) {
		return last
	}
	return ErrUnavailable.because(last)
}

// isOfOneAttempt says whether another attempt without a reply may have been executed despite this refusal.
func isOfOneAttempt(status int, code string) bool {
	return status == 410 || status == 413 || status == 429 || status == 507 ||
		code == "not-found" || code == "cannot-roll-back" ||
		code == "change-in-progress" || code == "quorum-at-risk" || strings.HasPrefix(code, "replica-")
}
