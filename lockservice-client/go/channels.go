package lockservice

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// For so long, plain HTTP carries the requests after an upgrade was refused, or has only failed.
	afterRefusal = time.Minute
	afterFailure = time.Second
	// The replica's first message follows the upgrade at once, unless a proxy swallows it.
	helloTime = 3 * time.Second
)

// channels opens the channel to one address when an attempt needs it, and replaces it when it is silent.
type channels struct {
	dialer *dialer

	mutex     sync.Mutex
	token     string
	current   *channel
	race      *race
	httpUntil time.Time
}

// A race has the connections that are being opened. The first that opens wins, and ends the others.
type race struct {
	ctx    context.Context
	end    context.CancelFunc
	newest *opening
	// err is set before ctx ends.
	err error
}

type opening struct {
	started     time.Time
	isConnected atomic.Bool
}

func (s *channels) exchange(a *attempt, request *http.Request, token string) (*Response, error) {
	for ctx := request.Context(); ctx.Err() == nil; {
		open, awaited := s.get(token)
		waits := awaited != nil && (open == nil || a.isInDoubt)
		if waits {
			select {
			case <-ctx.Done():
				return nil, ctx.Err()
			case <-awaited.ctx.Done():
			}
			var err error
			if open, err = s.result(awaited); err != nil {
				return nil, err
			}
		}
		if open == nil {
			return nil, errNeedsHTTP
		}
		// If a new channel has ended at once, the call must pause before it opens the next.
		if response, err := open.exchange(a, request); err != errRetired || waits {
			return response, err
		}
	}
	return nil, request.Context().Err()
}

// get returns the channel and the race for the next one. It returns neither if plain HTTP must do.
func (s *channels) get(token string) (*channel, *race) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	// A channel has the token of its upgrade.
	if s.token = token; s.current != nil && (s.current.token != token || !s.current.takesRequests()) {
		s.current.retire()
		s.current = nil
	}
	if s.race == nil {
		if s.current == nil && time.Now().After(s.httpUntil) {
			s.open()
		}
	} else if newest := s.race.newest; !newest.isConnected.Load() && since(newest.started) >= shortestSpacing {
		// A lost packet or a dead machine holds up no further attempt. This costs the cell no handshake yet.
		s.open()
	}
	return s.current, s.race
}

func (s *channels) result(ended *race) (*channel, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.current, ended.err
}

// replace opens another connection, unless the silent channel has a successor already.
func (s *channels) replace(silent *channel) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.race != nil || silent != nil && silent == s.current {
		s.open()
	}
}

// confirm keeps a channel that has served a call, because it was only busy.
func (s *channels) confirm(served *channel) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.race != nil && served != nil && served == s.current {
		s.endRace(nil)
	}
}

func (s *channels) endRace(err error) {
	s.race.err = err
	s.race.end()
	s.race = nil
}

func (s *channels) open() {
	if s.race == nil {
		s.race = &race{}
		s.race.ctx, s.race.end = context.WithCancel(s.dialer.cell.sending)
	}
	r, o, token := s.race, &opening{started: time.Now()}, s.token
	r.newest = o
	go func() {
		opened, httpFor, err := s.connect(r.ctx, o, token)
		s.mutex.Lock()
		defer s.mutex.Unlock()
		switch {
		case r != s.race:
			opened.retire()
		case opened != nil:
			s.current.retire()
			s.current = opened
			s.endRace(nil)
		case o == r.newest:
			s.httpUntil = time.Now().Add(httpFor)
			s.endRace(err)
		}
	}()
}

// connect returns a channel, or for how long to use plain HTTP, or an error that would also stop that.
func (s *channels) connect(ctx context.Context, o *opening, token string) (_ *channel, httpFor time.Duration, _ error) {
	cell := s.dialer.cell
	ctx, cancel := context.WithTimeout(ctx, longer(10*time.Second, shorter(cell.options.Timeout, time.Minute)))
	defer cancel()
	conn, _, err := s.dialer.connect(ctx)
	if err == nil {
		o.isConnected.Store(true)
		conn, err = s.dialer.secure(ctx, conn)
	}
	if err != nil {
		return nil, 0, err
	}
	lives, end := context.WithCancel(cell.sending)
	// Either the context or the greeting settles the connection's fate.
	var isSettled atomic.Bool
	go func() {
		if <-ctx.Done(); isSettled.Swap(true) {
			<-lives.Done()
		}
		end()
		conn.Close()
	}()
	socket, status := upgrade(conn, s.dialer.url, token)
	isRefused := status > 0 && status < 500 && status != http.StatusUnauthorized && status != http.StatusTooManyRequests
	if socket != nil {
		var greeting message
		conn.SetReadDeadline(time.Now().Add(helloTime))
		text, err := socket.read()
		conn.SetReadDeadline(time.Time{})
		if json.Unmarshal(text, &greeting) == nil && greeting.Hello != nil && !isSettled.Swap(true) {
			opened := &channel{socket: socket, limits: *greeting.Hello, token: token, timeout: cell.options.Timeout, close: end}
			opened.start()
			return opened, 0, nil
		}
		isRefused = errors.Is(err, os.ErrDeadlineExceeded)
	}
	switch {
	case ctx.Err() != nil:
		return nil, 0, ctx.Err()
	case isRefused:
		return nil, afterRefusal, nil
	}
	// Plain HTTP gets the same failure with its explanation, or gets past a proxy that breaks upgrades.
	return nil, afterFailure, nil
}
