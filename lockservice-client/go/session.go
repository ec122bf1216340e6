package lockservice

import (
	"context"
	"errors"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// The cell's clock may be faster by this share, as its setting clock.driftPercent allows by default.
	drift = 0.16
	// Shorter than the timeouts of common proxies.
	longestWait = 20 * time.Second
	// Over plain HTTP, a waiting keep-alive takes a connection. Further sessions wait here, unless they are in a queue.
	maxWaiting = 64
	// The first keep-alive waits this long, unless the session enters a queue. A short hold then needs none.
	firstKeepAlive = 50 * time.Millisecond
	// A timer does not count the time of a suspension, so a session looks at the clocks this often.
	lookEvery = 250 * time.Millisecond
	// A new leader of the cell gives each session a new lease, so a session can outlive its lease here.
	grace = 45 * time.Second
	// After the maximum hold time, the code under a lock has this long to stop before the client releases the lock.
	lastGrace = time.Second

	expired = "the cell reported that the session has expired or was closed"
	revoked = "the lock was revoked"
)

// A Session is kept alive in the background. It is permanently lost once its lease may have expired.
type Session struct {
	// ID is the id that the cell assigned to the session.
	ID string

	client *Client
	// admitted ends when Close refuses the call that has opened it.
	admitted context.Context
	// step ends with kept, or earlier if a leader has had its time to stop.
	step    context.Context
	endStep context.CancelFunc
	// hasWork says that work runs under its lock, and closes it when it has stopped.
	hasWork atomic.Bool
	// lockName is set before hasWork.
	lockName string
	// enclosing has the sessions of the work that has taken its lock. It is set before isReliedOn.
	enclosing []*Session
	// kept ends with the keep-alives. ctx also ends with the client, which tells the work to stop.
	kept, ctx          context.Context
	end, requestStop   context.CancelFunc
	hasEnded           atomic.Bool
	isQueued           atomic.Bool
	queued             chan struct{}
	renewed            chan struct{}
	granted            chan struct{}
	closing            sync.Once
	abandoned, deleted chan struct{}

	mutex   sync.Mutex
	sent    time.Time
	trusted time.Duration
	// Until a program relies on the lease, the session outlasts any outage that the cell forgives.
	isReliedOn bool
	// loss is why it has ended, unless the program has closed it.
	loss string
	// The release carries the sequencer in fence, so that the cell reports a loss that the client has not heard of.
	fence string
	// maxHold counts from grantTime. It is 0 without a limit.
	maxHold   time.Duration
	grantTime time.Time
	// logLoss is replaced by a leader, which has its own line.
	logLoss func(why string)
}

type keptAlive struct {
	WaitedMs, RemainingMs int64
	Events                []struct {
		Seq  int64
		Type string
	}
}

// Session opens a session for raw requests, for example to create ephemeral files.
func (c *Client) Session(ctx context.Context) (*Session, error) {
	s, err := c.open(ctx, c.ctx, c.cell.options.Name, time.Time{})
	if err != nil {
		return nil, err
	}
	if err := s.rely(ctx, false, time.Time{}); err != nil {
		s.abandon()
		return nil, err
	}
	return s, nil
}

// open does not cancel its request with the context, because nobody could then close the session that it opens.
func (c *Client) open(ctx, admitted context.Context, name string, limit time.Time) (*Session, error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if admitted.Err() != nil {
		return nil, ErrClosed
	}
	var s *Session
	opened := make(chan error)
	go func() {
		var err error
		s, err = c.openInCell(admitted, name, limit)
		select {
		case opened <- err:
		case <-ctx.Done():
			if s != nil {
				s.abandon()
			}
		}
	}()
	select {
	case err := <-opened:
		return s, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (c *Client) openInCell(admitted context.Context, name string, limit time.Time) (*Session, error) {
	lease := c.cell.options.Lease
	header := http.Header{}
	if host, _ := os.Hostname(); tokenForm.MatchString(host) {
		header.Set("Lockservice-Host", cut(host, 64))
	}
	sent := time.Now()
	fields := map[string]any{"client": cut(name, 128), "leaseMs": lease.Milliseconds()}
	request := Request{Method: "POST", Path: "/v1/sessions", Body: fields, Header: header, limit: limit}
	opened, err := decode[struct{ Session string }](c.Do(context.Background(), request))
	if err != nil {
		return nil, withoutEffect(err)
	}
	s := &Session{ID: opened.Session, client: c, abandoned: make(chan struct{}), deleted: make(chan struct{})}
	s.renewed, s.granted, s.queued = make(chan struct{}, 1), make(chan struct{}, 1), make(chan struct{}, 1)
	kept, stopKeeping := context.WithCancel(context.WithValue(c.cell.serving, holdKey{}, s))
	told, tell := context.WithCancel(context.WithValue(c.ctx, holdKey{}, s))
	s.kept, s.ctx, s.end = kept, told, func() {
		s.hasEnded.Store(true)
		stopKeeping()
		tell()
	}
	s.admitted, s.requestStop = admitted, tell
	s.step, s.endStep = context.WithCancel(context.WithValue(kept, stepKey{}, c))
	s.logLoss = func(why string) { c.cell.options.Logf("lockservice: session %s is lost: %s", s.ID, why) }
	s.trust(sent, lease.Milliseconds())
	c.sessions.Store(s, nil)
	if admitted.Err() != nil {
		s.abandon()
		return nil, ErrClosed
	}
	go s.keepAlive()
	return s, nil
}

func cut(text string, most int) string {
	if letters := []rune(text); len(letters) > most {
		return string(letters[:most])
	}
	return text
}

// trust sets how much of a lease a program may use. The margin leaves it time to stop.
func (s *Session) trust(sent time.Time, leaseMs int64) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	// A late reply must not hide that the lease had run out.
	s.left()
	lease := time.Duration(float64(leaseMs) * (1 - drift) * float64(time.Millisecond))
	s.sent, s.trusted = sent, lease-shorter(time.Second, s.client.cell.options.Lease/6)
}

func (s *Session) left() time.Duration {
	left := s.trusted - since(s.sent)
	if left <= 0 && s.isReliedOn {
		s.lose("the client could not renew its lease in time")
	}
	if s.maxHold > 0 && since(s.grantTime) >= s.maxHold {
		s.lose("its maximum hold time of " + s.maxHold.String() + " has elapsed")
	}
	return longer(0, left)
}

// hold notes the grant of a lock. After maxHold, unless that is 0, it loses the lock, and releases it soon afterwards
// even if its code is still running.
func (s *Session) hold(fence string, maxHold time.Duration) {
	granted := time.Now()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.fence, s.maxHold, s.grantTime = fence, maxHold, granted; maxHold == 0 {
		return
	}
	go func() {
		for _, extra := range []time.Duration{0, lastGrace} {
			for since(granted)-extra < maxHold {
				pause := shorter(maxHold-(since(granted)-extra), lookEvery)
				awaitAll([]*Session{s}, pause, func(*Session) chan struct{} { return s.abandoned })
				if isClosed(s.abandoned) || s.client.cell.sending.Err() != nil {
					return
				}
			}
			s.lease()
		}
		s.abandon()
	}()
}

// lease is what remains also for work that was told to stop.
func (s *Session) lease() time.Duration {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.left()
}

// Remaining returns how long the session is guaranteed to live without another response from the cell, or 0 once the
// session is lost.
func (s *Session) Remaining() time.Duration {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	left := s.left()
	if s.ctx.Err() != nil {
		return 0
	}
	if s.maxHold > 0 {
		return longer(0, shorter(left, s.maxHold-since(s.grantTime)))
	}
	return left
}

// Context is cancelled when the session and its ephemeral files may be lost, or when it is closed.
func (s *Session) Context() context.Context {
	return s.ctx
}

// rely waits until the lease is certain. It may have run out while a reply was on its way.
func (s *Session) rely(ctx context.Context, hasWork bool, limit time.Time) error {
	timer := time.NewTimer(s.client.cell.within(limit, s.client.cell.options.Timeout))
	defer timer.Stop()
	for s.lease() == 0 || s.kept.Err() != nil {
		select {
		case <-s.renewed:
		case <-s.kept.Done():
			return ErrSessionExpired
		case <-ctx.Done():
			return ctx.Err()
		case <-timer.C:
			return ErrUnavailable.because(errors.New("the cell has not confirmed the session"))
		}
	}
	s.mutex.Lock()
	s.isReliedOn = true
	s.hasWork.Store(hasWork)
	s.mutex.Unlock()
	if s.admitted.Err() != nil {
		// Close may have released the lock.
		return ErrClosed
	}
	go func() {
		for sleep(s.kept, shorter(s.lease(), lookEvery)) {
			// lease cancels the contexts when it has run out, also during a stop.
			continue
		}
	}()
	return nil
}

// guardsWork says whether work runs under its lock, or has taken that lock and still runs. It needs the mutex.
func (s *Session) guardsWork() bool {
	if s.isReliedOn && !s.hasEnded.Load() {
		for _, each := range s.enclosing {
			if each.hasWork.Load() {
				return true
			}
		}
	}
	return s.hasWork.Load()
}

// Do is like [Client.Do], in this session.
func (s *Session) Do(ctx context.Context, r Request) (*Response, error) {
	if s.lease(); s.hasEnded.Load() {
		return nil, ErrSessionExpired
	}
	if r.Header = r.Header.Clone(); r.Header == nil {
		r.Header = http.Header{}
	}
	r.Header.Set("Lockservice-Session", s.ID)
	return s.client.Do(ctx, r)
}

func (s *Session) keepAlive() {
	options := s.client.cell.options
	var ack int64
	s.putOff(shorter(firstKeepAlive, s.spare()))
	for failures := 0; s.kept.Err() == nil; {
		r := Request{Method: "POST", Path: "/v1/sessions/" + s.ID + "/keepalive", timeout: options.Lease}
		var counted int32
		if r.isKeepAlive, r.ack = true, ack; failures == 0 {
			r.Wait, counted = s.waitOfKeepAlive()
		}
		r.isPoll = r.Wait > 0
		if !r.isPoll && !s.client.cell.keepAlives.take(s.kept, options.Lease) {
			continue
		}
		sent := time.Now()
		r.sent = &sent
		kept, err := decode[keptAlive](s.client.cell.do(s.kept, r))
		if s.client.waiting.Add(-counted); !r.isPoll {
			s.client.cell.keepAlives.giveBack()
		}
		if errors.Is(err, ErrSessionExpired) {
			s.loseNow(expired)
		}
		if err != nil {
			if failures++; !r.isPoll && s.kept.Err() == nil && failures <= 2 {
				options.Logf("lockservice: session %s has not been renewed yet: %v", s.ID, err)
			}
			if since(sent) < r.Wait && s.spare() > 0 && !s.isQueued.Load() {
				s.putOff(upTo(shorter(spread, s.spare())))
			}
			if !r.isPoll {
				sleep(s.kept, shorter(backoff(4), options.Lease/24))
			}
			continue
		}
		failures = 0
		for _, event := range kept.Events {
			switch ack = event.Seq; event.Type {
			case "lock-lost", "events-dropped":
				s.loseNow(revoked)
			case "lock-acquired":
				notify(s.granted)
			}
		}
		s.trust(sent, kept.WaitedMs+kept.RemainingMs)
		notify(s.renewed)
		if len(kept.Events) == 0 {
			// A cell that does not hold keep-alives back must not get a flood of them.
			sleep(s.kept, 50*time.Millisecond)
		}
	}
}

// waitOfKeepAlive says how long the next one may wait at the cell, and counts it. If too many do, it waits here.
func (s *Session) waitOfKeepAlive() (wait time.Duration, counted int32) {
	c := s.client
	wait = shorter(c.cell.options.Lease/4, longestWait)
	spare := s.spare()
	if spare <= 0 {
		return 0, 0
	}
	if s.isQueued.Load() {
		return wait, 0
	}
	if c.waiting.Add(1) <= maxWaiting {
		return wait, 1
	}
	c.waiting.Add(-1)
	s.putOff(shorter(wait, spare))
	return 0, 0
}

// spare says for how long the next keep-alive can be put off.
func (s *Session) spare() time.Duration {
	c := s.client.cell
	return s.lease() - c.detector.responseTime() - c.options.Lease/2
}

// putOff ends early if the session enters a queue.
func (s *Session) putOff(pause time.Duration) {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-s.queued:
	case <-s.kept.Done():
	}
}

func notify(waiter chan<- struct{}) {
	select {
	case waiter <- struct{}{}:
	default:
	}
}

func (s *Session) loseNow(why string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.lose(why)
}

// lose needs the mutex.
func (s *Session) lose(why string) {
	if !s.hasEnded.Load() {
		s.loss = why
		s.end()
		// The program's function may be slow.
		go s.logLoss(why)
	}
}

// Close closes the session, which releases its locks and deletes its ephemeral files. If Close returns an error, the
// client keeps retrying.
func (s *Session) Close(ctx context.Context) error {
	// A loss before this moment must not look like a release.
	s.lease()
	s.abandon()
	timer := time.NewTimer(s.client.cell.options.Timeout)
	defer timer.Stop()
	select {
	case <-s.deleted:
		return nil
	case <-s.client.cell.sending.Done():
		if s.isDeleted() {
			return nil
		}
		return ErrClosed
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return ErrOutcomeUnknown.because(errors.New("session " + s.ID + " is not closed yet"))
	}
}

func (s *Session) isDeleted() bool {
	return isClosed(s.deleted)
}

func isClosed(event <-chan struct{}) bool {
	select {
	case <-event:
		return true
	default:
		return false
	}
}

// abandon closes the session in the background.
func (s *Session) abandon() {
	s.end()
	s.hasWork.Store(false)
	s.closing.Do(func() {
		close(s.abandoned)
		go s.delete()
	})
}

// sendDelete fences the first request with the lock's sequencer, and notes a loss that the response reveals.
func (s *Session) sendDelete(r Request) error {
	s.mutex.Lock()
	fence := s.fence
	if s.fence = ""; s.loss != "" {
		fence = ""
	}
	s.mutex.Unlock()
	if fence != "" {
		fenced := r
		fenced.Header = r.Header.Clone()
		fenced.Header.Set(fenceHeader, fence)
		_, err := s.client.cell.do(context.Background(), fenced)
		s.mutex.Lock()
		// After the end of the lease, the response says nothing about the time in which the lock was used.
		if since(s.sent) < s.trusted {
			s.loss = map[string]string{errSequencerInvalid.Code: revoked, ErrSessionExpired.Code: expired}[codeOf(err)]
		}
		s.mutex.Unlock()
		if !errors.Is(err, errSequencerInvalid) {
			return err
		}
	}
	_, err := s.client.cell.do(context.Background(), r)
	return err
}

func (s *Session) delete() {
	defer s.client.sessions.Delete(s)
	options := s.client.cell.options
	r := Request{Method: "DELETE", Path: "/v1/sessions/" + s.ID, Header: http.Header{"Lockservice-Session": {s.ID}}}
	r.isRelease = true
	sending := s.client.cell.sending
	for started := time.Now(); since(started) < options.Lease+grace; sleep(sending, backoff(6)) {
		err := s.sendDelete(r)
		if failed, ok := err.(*Error); !ok || failed.Is(ErrSessionExpired) || errors.Is(failed.cause, ErrSessionExpired) {
			close(s.deleted)
			return
		}
		if sending.Err() != nil {
			return
		}
		options.Logf("lockservice: session %s is not closed yet, so the client tries again: %v", s.ID, err)
	}
}
