package lockservice

import (
	"context"
	"errors"
	"time"
)

// A Lock is one hold of a lock. Each has a session of its own, so that closing it undoes every request, also one that
// arrives late.
type Lock struct {
	// Token is larger than that of every earlier hold. Send it to what the lock protects, which must refuse smaller
	// ones.
	Token int64
	// Sequencer proves this hold to the cell, see [FencedBy].
	Sequencer string

	session *Session
	// callback is the context that WithLock or Elect passed to the callback.
	callback context.Context
	isLeader bool
}

// A LockState is the result of [Lock.State].
type LockState string

const (
	// StateHeld means that the program holds the lock.
	StateHeld LockState = "held"
	// StateStopping means that the program still holds the lock, but should finish its work and return.
	StateStopping LockState = "stopping"
	// StateLost means that another program may hold the lock.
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

// LockDelay keeps the lock from others for this time if its holder goes silent.
func LockDelay(delay time.Duration) LockOption {
	return func(fields map[string]any) { fields["lockDelayMs"] = delay.Milliseconds() }
}

func fieldsOf(options []LockOption) map[string]any {
	fields := map[string]any{}
	for _, option := range options {
		option(fields)
	}
	return fields
}

// Lock waits for a lock until the context ends, also through outages once the client has reached the cell. The context
// limits only the wait. At its deadline, Lock returns the context's error if the lock is taken. If the cell has not said
// so, Lock returns [ErrUnavailable], which wraps that error.
func (c *Client) Lock(ctx context.Context, name string, options ...LockOption) (*Lock, error) {
	return c.acquire(ctx, name, fieldsOf(options), waits)
}

// TryLock returns [ErrLockHeld] if the lock is not free. In an outage it returns [ErrUnavailable] after about 2 s.
func (c *Client) TryLock(ctx context.Context, name string, options ...LockOption) (*Lock, error) {
	return c.acquire(ctx, name, fieldsOf(options), tries)
}

// WithLock waits for a lock like [Client.Lock], and holds it while work runs. The context of work ends with ctx, with
// [Client.Close], and when the lock may be lost.
//
// After a loss WithLock returns [ErrLockLost], which wraps the error of work if there is one.
func (c *Client) WithLock(
	ctx context.Context, name string, work func(context.Context, *Lock) error, options ...LockOption,
) error {
	lock, err := c.acquire(ctx, name, fieldsOf(options), works)
	if err != nil {
		return err
	}
	func() {
		// The caller's context may have ended, and the next holder should not have to wait for the lease.
		defer lock.Release(context.Background())
		err = lock.run(ctx, work)
	}()
	if loss := lock.loss(); loss != "" {
		detail := name + " was lost during the work, because " + loss
		return &Error{Code: ErrLockLost.Code, Detail: detail, cause: err}
	}
	return err
}

// Context is cancelled when the lock may be lost, or is released.
func (l *Lock) Context() context.Context {
	return l.session.ctx
}

// StepContext is for a step that an orderly stop should not cut short. It is cancelled at once when the lock may be
// lost, or is released. After a stop it lasts for half the client's timeout in [Client.Elect], and otherwise until
// [Client.Close] stops waiting. For half the timeout of Close, a call with it can take further locks.
func (l *Lock) StepContext() context.Context {
	return l.session.step
}

// Remaining says for how long the lock is certainly held without another reply of the cell.
func (l *Lock) Remaining() time.Duration {
	return l.session.Remaining()
}

// Held asks this machine's clock, so after a pause it knows sooner than the context. Once it is false, it stays so.
func (l *Lock) Held() bool {
	return l.Remaining() > 0
}

// State tells a graceful shutdown from a loss. Like Held, it sends no request.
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

// StepDown cancels the context of the leader's callback. When the callback has returned, the program hands over and
// queues again. StepDown returns an error for a lock that is not from [Client.Elect].
func (l *Lock) StepDown() error {
	if !l.isLeader {
		return errors.New("lockservice: StepDown is only for the lock of Elect; release the lock instead")
	}
	l.session.requestStop()
	return nil
}

// Release releases the lock, also one that is lost. If it returns an error, the client tries on.
func (l *Lock) Release(ctx context.Context) error {
	return l.session.Close(ctx)
}

func (l *Lock) run(ctx context.Context, work func(context.Context, *Lock) error) error {
	working, cancel := either(context.WithValue(ctx, holdKey{}, l.session), l.Context())
	defer cancel()
	l.callback = working
	return work(working, l)
}

// loss says why the lock was lost, if it was.
func (l *Lock) loss() string {
	l.session.mutex.Lock()
	defer l.session.mutex.Unlock()
	return l.session.loss
}
