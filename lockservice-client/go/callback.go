package lockservice

import (
	"context"
	"sync/atomic"
)

// A watchedContext notes whether the code under a lock may have seen its end. A context that is derived from it, and
// any call that can be cancelled, asks for Done.
type watchedContext struct {
	context.Context
	isSeen atomic.Bool
}

func (w *watchedContext) Done() <-chan struct{} {
	w.isSeen.Store(true)
	return w.Context.Done()
}

func (w *watchedContext) Err() error {
	err := w.Context.Err()
	if err != nil {
		w.isSeen.Store(true)
	}
	return err
}

// mayHaveCutShort says whether the context has ended, and the code may have returned because of that.
func (w *watchedContext) mayHaveCutShort() bool {
	return w.isSeen.Load() && w.Context.Err() != nil
}

// OverdueCallbacks returns how many callbacks of [Client.WithLock], [Client.Elect] and [Client.Once] are still running
// a timeout after a stop request or a loss. Export this number as a gauge.
func (c *Client) OverdueCallbacks() int {
	return int(c.overdue.Load())
}

// run calls the callback. mayBeUnfinished says that a stop request may have made it return early.
func (l *Lock) run(ctx context.Context, work func(context.Context, *Lock) error) (mayBeUnfinished bool, err error) {
	working, cancel := either(context.WithValue(ctx, holdKey{}, l.session), l.session.ctx)
	defer cancel()
	running, finish := context.WithCancel(context.Background())
	watched := make(chan struct{})
	defer func() {
		finish()
		<-watched
	}()
	go func() {
		defer close(watched)
		l.reportIfOverdue(working, running)
	}()
	l.callback = &watchedContext{Context: working}
	err = work(l.callback, l)
	mayBeUnfinished = l.callback.mayHaveCutShort() || l.told.mayHaveCutShort() || l.step.mayHaveCutShort()
	return mayBeUnfinished && !l.session.hasEnded.Load(), err
}

// reportIfOverdue returns when the callback has returned.
func (l *Lock) reportIfOverdue(working, running context.Context) {
	c := l.session.client
	select {
	case <-working.Done():
	case <-running.Done():
	}
	// A callback that has released its lock itself was not told to stop.
	if l.session.hasEnded.Load() && l.loss() == "" || !sleep(running, c.cell.options.Timeout) {
		return
	}
	c.overdue.Add(1)
	defer c.overdue.Add(-1)
	// Close logs its own warning.
	if c.ctx.Err() == nil {
		c.cell.options.Logf("lockservice: the code under %s is still running %v after it was told to stop; "+
			"make it check its context more often, or set MaxHold", l.session.lockName, c.cell.options.Timeout)
	}
	<-running.Done()
}
