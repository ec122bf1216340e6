package lockservice

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
)

// A Lock is one hold of a lock. Each has its own session, so that closing the session undoes every request, even one
// that arrives late.
type Lock struct {
	// Token is the fencing token, which is larger than that of every earlier hold. Send it to the protected resource,
	// which must reject smaller tokens.
	Token int64
	// Sequencer identifies this hold to the cell. See [FencedBy].
	Sequencer string

	session *Session
	// callback is the context that WithLock, Elect or Once passed to the callback.
	callback *watchedContext
	// told and step are the contexts of the session.
	told, step watchedContext
	isLeader   bool
	isReleased atomic.Bool
}

// A LockState is the result of [Lock.State].
type LockState string

const (
	// StateHeld means that the application holds the lock.
	StateHeld LockState = "held"
	// StateStopping means that the application still holds the lock, but should finish its work and return.
	StateStopping LockState = "stopping"
	// StateLost means that another process may hold the lock.
	StateLost LockState = "lost"
	// StateReleased means that the lock was released before any loss.
	StateReleased LockState = "released"
)

// A LockOption changes how a lock is held.
type LockOption func(fields map[string]any)

// Shared lets other holders with this option hold the lock at the same time.
func Shared() LockOption {
	return func(fields map[string]any) { fields["mode"] = "shared" }
}

// Note sets a text that others can read, such as the address of a leader.
func Note(text string) LockOption {
	return func(fields map[string]any) { fields["note"] = text }
}

// LockDelay prevents others from acquiring the lock for this long after its holder's session has expired.
func LockDelay(delay time.Duration) LockOption {
	return func(fields map[string]any) { fields["lockDelayMs"] = delay.Milliseconds() }
}

// The cell never gets this field of the options.
const maxHoldField = "maxHold"

// MaxHold makes the lock count as lost this long after each grant. The client releases the lock when the callback
// returns, or after one more second even if the callback is still running. By default there is no limit.
func MaxHold(limit time.Duration) LockOption {
	return func(fields map[string]any) { fields[maxHoldField] = limit }
}

func fieldsOf(options []LockOption) map[string]any {
	fields := map[string]any{}
	for _, option := range options {
		option(fields)
	}
	return fields
}

// Lock waits for a lock until the context is done. Once the client has reached the cell, the wait also continues
// through outages. The context limits only the wait. At its deadline, Lock returns the context's error if the cell has
// confirmed that the lock is held. Otherwise it returns [ErrUnavailable], which wraps that error.
func (c *Client) Lock(ctx context.Context, name string, options ...LockOption) (*Lock, error) {
	return c.acquire(ctx, name, fieldsOf(options), waits)
}

// TryLock returns [ErrLockHeld] if the lock is not free. In an outage it returns [ErrUnavailable] after about 2 s.
func (c *Client) TryLock(ctx context.Context, name string, options ...LockOption) (*Lock, error) {
	return c.acquire(ctx, name, fieldsOf(options), tries)
}

// WithLock waits for a lock like [Client.Lock], and holds it while work runs. The context of work is cancelled when ctx
// is done, on [Client.Close], and when the lock may be lost.
//
// If the lock was lost, WithLock returns [ErrLockLost], which wraps the error of work if there is one.
//
// If work has used a context that a stop request has cancelled, or has seen that request, it may be unfinished. If it
// returns nil, WithLock then returns the error of ctx, or [ErrLockLost] after [Client.Close].
func (c *Client) WithLock(
	ctx context.Context, name string, work func(context.Context, *Lock) error, options ...LockOption,
) error {
	lock, err := c.acquire(ctx, name, fieldsOf(options), works)
	if err != nil {
		return err
	}
	var mayBeUnfinished bool
	func() {
		// The caller's context may have ended, and the next holder should not have to wait for the lease.
		defer lock.session.Close(context.Background())
		mayBeUnfinished, err = lock.run(ctx, work)
	}()
	return lock.outcome(ctx, mayBeUnfinished, err)
}

// outcome takes the results of run, and returns why the work does not count as complete, if it does not.
func (l *Lock) outcome(ctx context.Context, mayBeUnfinished bool, err error) error {
	switch {
	case l.loss() != "":
		return l.lost(err)
	case err != nil || !mayBeUnfinished:
		return err
	case ctx.Err() != nil:
		return ctx.Err()
	}
	detail := "the code under " + l.session.lockName + " was asked to stop because the client is closing, and may be unfinished"
	return &Error{Code: ErrLockLost.Code, Detail: detail}
}

// Context is cancelled when the lock may be lost, or is released.
func (l *Lock) Context() context.Context {
	return &l.told
}

// StepContext is for a step that a graceful shutdown should not interrupt. It is cancelled immediately when the lock
// may be lost, or is released. After a stop request, it remains valid for half the client timeout in [Client.Elect],
// and otherwise until [Client.Close] stops waiting. For half the timeout of Close, a call with this context can acquire
// additional locks.
func (l *Lock) StepContext() context.Context {
	return &l.step
}

// Remaining returns how long the lock is guaranteed to be held without another response from the cell.
func (l *Lock) Remaining() time.Duration {
	left := l.session.Remaining()
	if left == 0 {
		l.told.isSeen.Store(true)
	}
	return left
}

// Held checks the local clock, so after a process pause it detects a loss sooner than the context does. Once it has
// returned false, it always returns false.
func (l *Lock) Held() bool {
	return l.Remaining() > 0
}

// State distinguishes a stop request from a lost lock. Like Held, it sends no request.
func (l *Lock) State() LockState {
	isHeld := l.Held() && (l.callback == nil || l.callback.Err() == nil)
	switch {
	case l.loss() != "":
		return StateLost
	case l.session.hasEnded.Load():
		return StateReleased
	case isHeld:
		return StateHeld
	}
	return StateStopping
}

// StepDown cancels the context of the leader's callback. When the callback has returned, the candidate gives up
// leadership and rejoins the queue. StepDown returns an error for a lock that is not from [Client.Elect].
func (l *Lock) StepDown() error {
	if !l.isLeader {
		return errors.New("lockservice: StepDown is only for the lock of Elect; release the lock instead")
	}
	l.session.requestStop()
	return nil
}

// Release releases the lock, even if it is lost. The first call returns [ErrLockLost] if the lock was lost while it was
// held. After any other error, the client keeps retrying.
func (l *Lock) Release(ctx context.Context) error {
	isFirst := !l.isReleased.Swap(true)
	err := l.session.Close(ctx)
	if isFirst && l.loss() != "" {
		return l.lost(nil)
	}
	return err
}

func (l *Lock) lost(cause error) error {
	detail := l.session.lockName + " was lost while it was held, because " + l.loss()
	return &Error{Code: ErrLockLost.Code, Detail: detail, cause: cause}
}

// loss says why the lock was lost, if it was.
func (l *Lock) loss() string {
	l.session.mutex.Lock()
	defer l.session.mutex.Unlock()
	return l.session.loss
}
