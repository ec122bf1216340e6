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
	// On a quick line, an attempt is late after this time.
	late = 300 * time.Millisecond
	// A replica that has not answered is asked again after this time, and counts as gone after three times as long.
	askAgain = time.Second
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
	// hold is how long an attempt may take even on a quick line.
	hold, patience, again time.Duration
	// These times count from the start.
	due, deadline time.Duration
	notBefore     map[*replica]time.Duration

	order                    []*replica
	open                     map[*attempt]bool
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
	k.notBefore, k.open = map[*replica]time.Duration{}, map[*attempt]bool{}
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
	usual := 2 * time.Duration(k.cell.roundTrip.Load())
	k.patience = shorter(longer(late, usual), k.timeout/6)
	k.again = longer(shorter(askAgain, k.timeout/6), shorter(usual, k.timeout/2))
	k.hold = k.Wait + shorter(time.Duration(k.template.ContentLength)*time.Second/bytesASecond, k.timeout/2)
	if k.isPoll && k.isKeepAlive {
		k.deadline = k.Wait + k.patience
	} else if k.isPoll {
		k.deadline = k.Wait + k.again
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
				k.withdraw(false)
				return a.response, a.err
			}
		}
	}
	return nil, k.failure(ctx)
}

// withdraw lets the attempts that were sent end by themselves, because cancelling one destroys its connection.
func (k *call) withdraw(all bool) {
	for a := range k.open {
		if all || !a.isSent.Load() {
			a.cancel()
		}
	}
}

// lookFurther follows an attempt that has failed or is late, because the replicas may have been replaced.
func (k *call) lookFurther() {
	k.cell.members.checkNew()
	for _, each := range k.cell.members.from(nil) {
		if !hasAddress(k.order, each.address) {
			k.order = append([]*replica{each}, k.order...)
		}
	}
}

func (k *call) ask() {
	if len(k.open) > 0 || k.failures > 0 {
		k.lookFurther()
	}
	now := since(k.started)
	for a := range k.open {
		if progress := a.progress.Load(); progress != nil && since(*progress) < k.again {
			k.due = now + k.patience
			return
		}
		if since(a.started) >= k.hold+3*k.again {
			k.cell.own.missed(a.replica.address)
		} else if since(*a.replica.heard.Load()) < k.again {
			// It answers other calls, so it is only busy.
			k.notBefore[a.replica] = now + k.again
		}
	}
	together := 1
	if k.isKeepAlive && (k.isUrgent || len(k.open) > 0) {
		// Any majority has a replica that serves, if the cell does.
		together += len(k.order) / 2
	}
	var chosen, others []*replica
	k.due = now + k.patience
	for _, each := range k.order {
		asked := map[*replica]bool{}
		for a := range k.open {
			asked[a.replica] = true
		}
		// One repeated attempt at a time gets past a dead connection. More would use up sockets in an outage.
		if k.notBefore[each] <= now && len(chosen) < together && (!asked[each] || len(asked) == len(k.open)) {
			chosen = append(chosen, each)
			k.start(each, asked[each])
			k.notBefore[each] = now + k.hold + k.again
		} else {
			others = append(others, each)
		}
	}
	if len(chosen) > 0 {
		k.order, k.due, k.asks = append(others, chosen...), now+k.hold+k.patience, !k.isPoll
		if len(k.open) > 1 && !k.isKeepAlive {
			k.patience = shorter(2*k.patience, k.timeout/6)
		}
	}
}

func (k *call) start(at *replica, isRepeated bool) {
	left := k.deadline - since(k.started)
	if k.isPoll {
		left = k.timeout + k.Wait
	}
	limit := left + time.Second
	if isRepeated {
		grown := longer(2*k.again, since(k.started))
		if k.isKeepAlive {
			grown = 2 * k.again
		}
		limit = shorter(limit, k.hold+grown)
	}
	if isRepeated && since(*at.heard.Load()) >= k.again {
		// A firewall may have dropped all connections.
		at.transport.CloseIdleConnections()
	}
	ctx, cancel := context.WithTimeout(k.allowed, limit)
	request := k.template.Clone(context.WithValue(ctx, attemptContext{}, ctx))
	// A replica without a leader must say so before the call ends.
	serverMs := longer(time.Millisecond, shorter(shorter(left, k.timeout)*3/4, time.Minute)).Milliseconds()
	request.Header.Set("Lockservice-Timeout-Ms", strconv.FormatInt(serverMs, 10))
	a := &attempt{replica: at, started: time.Now(), cancel: cancel}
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
}

// isFinal says whether the attempt has the result of the call. After a failure, it plans the next attempt.
func (k *call) isFinal(a *attempt) bool {
	delete(k.open, a)
	refusal, _ := a.err.(*Error)
	pause, isRejected := time.Duration(0), false
	if a.response != nil {
		k.last = a.err
	} else if !errors.Is(a.err, context.DeadlineExceeded) {
		// A timeout tells less than any other failure, and must not look like the end of the caller's context.
		k.last = fmt.Errorf("%s: %w", a.replica.address, a.err)
	}
	switch {
	case a.response == nil:
		k.mayBeDone = k.mayBeDone || k.isWrite && a.isSent.Load()
		isRejected = errors.As(a.err, &x509.UnknownAuthorityError{}) || errors.As(a.err, &x509.HostnameError{})
	case a.response.Status == http.StatusUnauthorized:
		isRejected = true
		k.mayBeDone = k.mayBeDone || k.isWrite && a.response.Header.Get("Lockservice-Outcome") != ""
	case refusal != nil && (refusal.Code == "overloaded" || refusal.Code == "rate-limited"):
		seconds, _ := strconv.Atoi(a.response.Header.Get("Retry-After"))
		pause = time.Duration(seconds) * time.Second
	case a.response.Status >= 500 && a.response.Status != http.StatusInsufficientStorage:
		k.mayBeDone = k.mayBeDone || k.isWrite
	default:
		k.cell.served(a.replica, k.started)
		if k.isWrite {
			stamp(&k.cell.lastWrite)
		}
		// A wait that a change has ended says nothing about the line.
		if took := since(a.started) - k.Wait; took >= 0 {
			k.cell.roundTrip.Store(int64(took))
		}
		if refusal == nil || !k.isWrite || !isOfOneAttempt(a.response.Status, refusal.Code) {
			return true
		}
		k.refusal = refusal
		k.stop()
		return false
	}
	k.retry(a.replica, pause, isRejected)
	return false
}

// stop gives the open attempts a moment more, because they may settle the outcome.
func (k *call) stop() {
	k.asks, k.deadline = false, shorter(k.deadline, since(k.started)+k.again)
}

func (k *call) retry(failed *replica, pause time.Duration, isRejected bool) {
	k.cell.failed(failed)
	delete(k.notBefore, failed)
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
