package lockservice

import (
	"context"
	"errors"
	"fmt"
	"net/http"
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
}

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

type patience int

const (
	tries patience = iota
	waits
	// From here on, the client knows when the work under the lock ends.
	works
	// A candidate also waits for a cell that it has never reached.
	campaigns
)

// Lock waits for a lock until the context ends, also through outages once it has reached the cell. The context limits
// only the wait.
func (c *Client) Lock(ctx context.Context, name string, options ...LockOption) (*Lock, error) {
	return c.acquire(ctx, name, options, waits)
}

// TryLock returns [ErrLockHeld] if the lock is not free.
func (c *Client) TryLock(ctx context.Context, name string, options ...LockOption) (*Lock, error) {
	return c.acquire(ctx, name, options, tries)
}

// WithLock waits for a lock like [Client.Lock], and holds it while work runs. The context of work ends with ctx, with
// [Client.Close], and when the lock may be lost.
//
// After a loss WithLock returns [ErrLockLost], which wraps the error of work if there is one.
func (c *Client) WithLock(
	ctx context.Context, name string, work func(context.Context, *Lock) error, options ...LockOption,
) error {
	lock, err := c.acquire(ctx, name, options, works)
	if err != nil {
		return err
	}
	_, err = lock.run(ctx, work)
	lock.session.mutex.Lock()
	defer lock.session.mutex.Unlock()
	if loss := lock.session.loss; loss != "" {
		detail := name + " was lost during the work, because " + loss
		return &Error{Code: ErrLockLost.Code, Detail: detail, cause: err}
	}
	return err
}

func (c *Client) acquire(ctx context.Context, name string, options []LockOption, how patience) (*Lock, error) {
	path, err := pathOf("locks", name)
	if err != nil {
		return nil, err
	}
	fields := map[string]any{}
	if how != tries {
		// The queue entry stays after the request, and a keep-alive brings the news of the grant.
		fields["waitMs"], fields["keepPlace"] = 1, true
	}
	for _, option := range options {
		option(fields)
	}
	var s *Session
	var lock *Lock
	var refusal *Error
	for failures, hasReached := 0, how == campaigns; ; failures++ {
		if s == nil {
			s, err = c.open(ctx, c.cell.options.Name)
		}
		if s != nil {
			hasReached = true
			if lock, err = s.await(ctx, Request{Method: "PUT", Path: path, Body: fields}, how); err == nil {
				return lock, nil
			}
		}
		goesOn := how != tries && hasReached && c.cell.isTemporary(err) && ctx.Err() == nil
		if s != nil && (!goesOn || errors.Is(err, ErrSessionExpired)) {
			s.abandon()
			s = nil
		}
		if !goesOn && refusal != nil && ctx.Err() != nil {
			// The end of the context alone would hide why the wait was in vain.
			return nil, fmt.Errorf("%w; the cell had refused: %s", withoutEffect(err), refusal.Error())
		} else if !goesOn {
			return nil, withoutEffect(err)
		}
		if !errors.As(err, &refusal) || refusal.Problem == nil {
			refusal = nil
		}
		if c.ctx.Err() == nil {
			c.cell.options.Logf("lockservice: still waiting for %s: %v", name, err)
			sleep(ctx, backoff(failures))
		}
	}
}

func (s *Session) await(ctx context.Context, put Request, how patience) (*Lock, error) {
	for {
		response, err := s.Do(ctx, put)
		if err != nil {
			return nil, err
		}
		if s.isQueued.Store(response.Status == http.StatusAccepted); !s.isQueued.Load() {
			lock := &Lock{session: s}
			if err := response.JSON(lock); err != nil {
				return nil, err
			}
			return lock, s.rely(ctx, how >= works)
		}
		notify(s.queued)
		select {
		case <-s.granted:
		case <-s.ctx.Done():
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Context is cancelled when the lock may be lost, or is released.
func (l *Lock) Context() context.Context {
	return l.session.ctx
}

// Remaining says for how long the lock is certainly held without another reply of the cell.
func (l *Lock) Remaining() time.Duration {
	return l.session.Remaining()
}

// Held asks this machine's clock, so after a pause it knows sooner than the context. Once it is false, it stays so.
func (l *Lock) Held() bool {
	return l.Remaining() > 0
}

// Release releases the lock, also one that is lost. If it returns an error, the client tries on.
func (l *Lock) Release(ctx context.Context) error {
	return l.session.Close(ctx)
}

// Elect calls lead each time this program becomes the leader. The context of lead is cancelled when the lock may be
// lost, and lead must then return soon.
//
// The candidacy ends with ctx, with [Client.Close], or if lead returns while it still leads. In the last case Elect
// returns the result of lead.
func (c *Client) Elect(
	ctx context.Context, name string, lead func(context.Context, *Lock) error, options ...LockOption,
) error {
	for {
		lock, err := c.acquire(ctx, name, options, campaigns)
		if err != nil {
			return err
		}
		if wasHeld, err := lock.run(ctx, lead); wasHeld {
			return err
		} else if err != nil && !errors.Is(err, context.Canceled) {
			c.cell.options.Logf("lockservice: the former leader of %s has failed: %v", name, err)
		}
	}
}

func (l *Lock) run(ctx context.Context, work func(context.Context, *Lock) error) (wasHeld bool, err error) {
	// The caller's context may have ended, and the next holder should not have to wait for the lease.
	defer l.Release(context.Background())
	working, cancel := either(ctx, l.Context())
	defer cancel()
	err = work(working, l)
	return l.Held(), err
}

// A Leader is the winner of an election.
type Leader struct {
	Client, Note string
	Token        int64
}

// Leader says who leads an election now. It returns nil if nobody does.
func (c *Client) Leader(ctx context.Context, name string) (*Leader, error) {
	path, err := pathOf("locks", name)
	if err != nil {
		return nil, err
	}
	lock, err := decode[struct{ Holders []*Leader }](c.Do(ctx, Request{Method: "GET", Path: path + "?entries=1"}))
	if len(lock.Holders) > 0 {
		return lock.Holders[0], nil
	}
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return nil, err
}
