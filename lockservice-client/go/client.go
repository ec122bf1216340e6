// Package lockservice provides locks, leader election, service registration and small files in a lockservice cell.
//
//	client, err := lockservice.New(lockservice.Options{})
//	...
//	defer client.Close()
//	err = client.WithLock(ctx, "/ls/local/app/nightly", func(ctx context.Context, lock *lockservice.Lock) error {
//		return work(ctx, lock.Token)
//	})
package lockservice

import (
	"context"
	"fmt"
	"net/url"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A Client is a client for a cell. It is safe for concurrent use by multiple goroutines.
type Client struct {
	cell   *cell
	starts starts
	// ctx ends when Close begins.
	ctx     context.Context
	stop    context.CancelFunc
	closing sync.Once
	// sparing ends when Close no longer spares the waits of a step.
	sparing     context.Context
	stopSparing context.CancelFunc
	// sessions has each *Session that the cell may still have.
	sessions sync.Map
	// waiting counts the sessions outside a queue whose keep-alive waits at the cell.
	waiting atomic.Int32
	// overdue counts the callbacks that are still running a timeout after they were told to stop.
	overdue atomic.Int32
	// inUse is collected with the client. That cannot have a finalizer itself, because its sessions point to it.
	inUse *struct{ *members }
}

// New validates the options and returns a client, which connects on its first call.
func New(options Options) (*Client, error) {
	if err := options.complete(); err != nil {
		return nil, fmt.Errorf("lockservice: %w", err)
	}
	c := &Client{cell: newCell(options)}
	c.starts.cell = c.cell
	c.ctx, c.stop = context.WithCancel(context.Background())
	c.sparing, c.stopSparing = context.WithCancel(c.cell.serving)
	c.inUse = &struct{ *members }{c.cell.members}
	runtime.SetFinalizer(c.inUse, func(dropped *struct{ *members }) { dropped.stopFollowing() })
	return c, nil
}

// Do sends a raw HTTP API request, with retries.
func (c *Client) Do(ctx context.Context, r Request) (*Response, error) {
	response, err := c.cell.do(ctx, r)
	if err != nil {
		return nil, err
	}
	return response, nil
}

// Close releases all locks, and stops all candidacies, registrations and watches. It waits up to the timeout for this
// to complete.
//
// A callback that runs under a lock is notified in the same way as for a lost lock. It keeps its lock, and can read and
// write with another context, until it returns. With [Lock.StepContext] it can also acquire additional locks, for half
// the timeout. It must not wait for Close. Close does not wait for code that uses a lock from Lock or TryLock, so stop
// that code first.
func (c *Client) Close() (err error) {
	c.closing.Do(func() { err = c.close() })
	return err
}

func (c *Client) close() error {
	defer c.cell.stop()
	started, timeout := time.Now(), c.cell.options.Timeout
	c.stop()
	// The work needs the other half of the time for its last write and its release.
	defer time.AfterFunc(timeout/2, c.stopSparing).Stop()
	isRefused := func(s *Session) bool { return !s.isReliedOn && s.admitted.Err() != nil }
	for _, waiterOrInstance := range c.sessionsThat(isRefused) {
		waiterOrInstance.abandon()
	}
	hasWork := func(s *Session) bool { return s.hasWork.Load() }
	var working []*Session
	// Meanwhile the work may begin further blocks.
	for more := c.sessionsThat(hasWork); len(more) > 0 && since(started) < timeout; more = c.sessionsThat(hasWork) {
		working = append(working, more...)
		awaitAll(more, timeout-since(started), func(s *Session) chan struct{} { return s.abandoned })
	}

	c.cell.stopServing()
	for _, each := range c.sessionsThat(hasWork) {
		working = append(working, each)
		c.cell.options.Logf("lockservice: the client is closing, but the code that holds %s has not finished; "+
			"the lock stays held until the lease expires. Finish the work sooner, or raise the client's Timeout",
			each.lockName)
	}
	// If the work has not stopped, its leases run out.
	idle := c.sessionsThat(func(s *Session) bool { return !s.guardsWork() })
	for _, each := range idle {
		each.abandon()
	}
	deleted := func(s *Session) chan struct{} { return s.deleted }
	awaitAll(idle, brief, deleted)
	// A lost session is about to expire anyway.
	isReleased := func(s *Session) bool { return !s.guardsWork() && s.loss == "" }
	awaitAll(c.sessionsThat(isReleased), timeout-since(started), deleted)
	for _, each := range append(working, idle...) {
		if !each.isDeleted() {
			return ErrOutcomeUnknown.because(fmt.Errorf("session %s stays open until its lease expires", each.ID))
		}
	}
	return nil
}

// stepKey marks a [Lock.StepContext]. Its value is the client.
type stepKey struct{}

// admission returns a context that ends when Close refuses a wait with ctx. Close spares the waits of a step.
func (c *Client) admission(ctx context.Context) context.Context {
	if ctx.Value(stepKey{}) == c {
		return c.sparing
	}
	return c.ctx
}

// holdKey marks the contexts of a lock and of its work. Its value is the lock's session.
type holdKey struct{}

// enclosing returns the sessions of this client whose work has made a call with ctx, and still runs.
func (c *Client) enclosing(ctx context.Context) (found []*Session) {
	if inner, ok := ctx.Value(holdKey{}).(*Session); ok && inner.client == c {
		for _, each := range append([]*Session{inner}, inner.enclosing...) {
			if each.hasWork.Load() {
				found = append(found, each)
			}
		}
	}
	return found
}

func (c *Client) sessionsThat(match func(*Session) bool) (found []*Session) {
	c.sessions.Range(func(each, _ any) bool {
		s := each.(*Session)
		s.mutex.Lock()
		defer s.mutex.Unlock()
		if match(s) {
			found = append(found, s)
		}
		return true
	})
	return found
}

func awaitAll(sessions []*Session, limit time.Duration, event func(*Session) chan struct{}) {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	for _, each := range sessions {
		select {
		case <-event(each):
		case <-timer.C:
			return
		}
	}
}

func escape(text string) string {
	return strings.ReplaceAll(url.QueryEscape(text), "+", "%20")
}

func pathOf(route, name string) (string, error) {
	if !strings.HasPrefix(name, "/ls/") {
		return "", fmt.Errorf("lockservice: %q is not a name in a cell; write it as /ls/local/app/name", name)
	}
	return "/v1/" + route + strings.ReplaceAll(escape(name), "%2F", "/"), nil
}
