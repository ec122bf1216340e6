package lockservice

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

// An attempt is one request to one replica. The fields from response on are set when it has ended.
type attempt struct {
	replica *replica
	started time.Time
	// wait is how long the cell may keep it, and hold how long it may take even on a quick line.
	wait, hold time.Duration
	// timeout is the attempt timeout, which begins when the response is due.
	timeout time.Duration
	isWrite bool
	// Even a replica that is cut off from its cell responds to a stale read.
	isKeepAlive, isStale bool
	cancel               context.CancelFunc
	isSent               atomic.Bool
	// isNeedless says that another attempt has brought the answer, or has replaced this attempt.
	isNeedless atomic.Bool
	// A probe waits for a connection that is being opened, even if an older connection exists.
	isProbe bool
	// channel is the one that carries it, if any.
	channel  atomic.Pointer[channel]
	lastPart instant

	// A refusal has both a response and an error.
	response *Response
	err      error
}

// priority says which call the detector prefers as its probe. A write may be waiting for a disk.
func (a *attempt) priority() int {
	if a.isKeepAlive {
		return 2
	} else if a.isWrite {
		return 0
	}
	return 1
}

// delay is the time since the response was due, or since its last part arrived.
func (a *attempt) delay() time.Duration {
	if a.isKeepAlive {
		// A keep-alive must not wait behind a long response on its channel.
		return since(a.started) - a.hold
	}
	return shorter(since(a.started)-a.hold, since(a.progress()))
}

// cancelIfDraining ends an attempt whose call has moved, so that the replica need not wait for it to shut down.
func (a *attempt) cancelIfDraining() {
	if carrier := a.channel.Load(); carrier != nil && carrier.isDraining.Load() {
		a.abandon()
	}
}

func (a *attempt) abandon() {
	a.isNeedless.Store(true)
	a.cancel()
}

func (a *attempt) isHTTPAtProxy() bool {
	return a.channel.Load() == nil && a.isSent.Load() && !a.replica.cell.members.lists(a.replica)
}

// isOvertakenAtProxy says whether a later request was served by a proxy that may have chosen another replica for it.
func (a *attempt) isOvertakenAtProxy() bool {
	return a.isHTTPAtProxy() && a.started.Before(a.replica.servedStart.get())
}

// sharesConnection says whether this attempt went to the same address as the other, and on its channel or after it.
func (a *attempt) sharesConnection(other *attempt) bool {
	carrier := a.channel.Load()
	return a.replica == other.replica && (!a.started.Before(other.started) || carrier != nil && carrier == other.channel.Load())
}

// progress is when the last part of its reply has come, or of a long reply before it on the channel.
func (a *attempt) progress() time.Time {
	if carrier := a.channel.Load(); carrier != nil {
		return carrier.socket.lastPart.get()
	}
	return a.lastPart.get()
}

// Write notes that a part of the reply has come.
func (a *attempt) Write(part []byte) (int, error) {
	a.lastPart.stamp()
	return len(part), nil
}

func (a *attempt) isTimedOut() bool {
	return errors.Is(a.err, context.DeadlineExceeded)
}

func (a *attempt) isRefusedAs(code string) bool {
	return a.err != nil && errors.Is(a.err, &Error{Code: code})
}

func (a *attempt) metOverload() bool {
	return a.isRefusedAs("overloaded") || a.isRefusedAs("rate-limited") || a.isRefusedAs("timed-out")
}

// isFinal says whether a retry would not change the response.
func (a *attempt) isFinal() bool {
	return a.response.Status < 500 && !a.metOverload() || a.response.Status == http.StatusInsufficientStorage
}

func (a *attempt) lacksLeader() bool {
	return a.isRefusedAs("no-leader") || a.isRefusedAs("too-stale")
}

// send makes the attempt, with a request that it may change. The answer of another cell is like none.
func (a *attempt) send(request *http.Request) {
	r := a.replica
	r.cell.own.name(request.Header)
	response, err := r.exchange(a, request)
	if a.err = err; err == nil {
		a.err = judge(response)
	}
	refusal, _ := a.err.(*Error)
	if a.err != nil && refusal == nil {
		return
	}
	switch refusesID := a.isRefusedAs("wrong-cell-id"); {
	case r.cell.own.accepts(r.address, response, refusesID):
		a.response = response
	case refusesID:
		a.isSent.Store(false)
		a.err = fmt.Errorf("%s (%s)", refusal.Detail, refusal.Code)
	default:
		// An attempt from before the client knew an id has run there.
		a.err = fmt.Errorf("the other cell %s responded instead", response.Header.Get(cellIDHeader))
	}
	if a.response == nil || response.Status == http.StatusUnauthorized {
		// A new connection may lead to the own cell, and it has the renewed certificate.
		r.transport.CloseIdleConnections()
		a.channel.Load().retire()
	} else if a.isFinal() {
		r.served(a)
	}
}

// judge returns a refusal as an *Error. A proxy may answer by itself, replace the body of an error, or pass on half of
// a reply.
func judge(r *Response) error {
	isJSON := len(r.Body) > 0 && strings.HasPrefix(r.Header.Get("Content-Type"), "application/json")
	if r.Header.Get("Lockservice-Replica") != "" {
		if r.Status < 400 && (!isJSON || json.Valid(r.Body)) {
			return nil
		}
		if refusal := (&Error{Problem: r.Body}); r.Status >= 400 && r.JSON(refusal) == nil && refusal.Code != "" {
			return refusal
		}
	}
	advice := "check the scheme (http or https)"
	if r.Status >= 500 {
		advice = "check that the proxy reaches the cell"
	}
	return fmt.Errorf("status %d did not come from a replica; %s", r.Status, advice)
}
