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
	// On a thin line, plain HTTP carries the requests for so long.
	onThinLine = 10 * time.Minute
	// After this time, TCP has lost a packet.
	connectTime = time.Second
	// The replica's first message follows the upgrade at once, unless a proxy swallows it.
	helloTime = 3 * time.Second
)

// channels opens the channel to one address when an attempt needs it, and replaces it when it is silent.
type channels struct {
	dialer  *dialer
	onDrain func(*channel)
	wasThin instant

	mutex   sync.Mutex
	token   string
	current *channel
	race    *race
	// After an upgrade in vain, the next one waits for httpFor. httpWorks says that plain HTTP has served since.
	httpFor   time.Duration
	httpUntil time.Time
	httpWorks bool
}

// A race has the connections that are being opened. The first that opens wins, and ends the others.
type race struct {
	ctx    context.Context
	end    context.CancelFunc
	newest *opening
	// waiters counts the attempts that need it. isSecured says that the replica has spent a handshake on it.
	waiters   int
	isSecured atomic.Bool
	// err is set before ctx ends.
	err error
}

type opening struct {
	started     time.Time
	isConnected atomic.Bool
}

func (s *channels) exchange(a *attempt, request *http.Request, token string) (*Response, error) {
	for ctx := request.Context(); ctx.Err() == nil; {
		open, awaited := s.get(token, isKeepAlive(request), a.isProbe)
		waits := awaited != nil
		if waits {
			select {
			case <-ctx.Done():
				s.stopWaiting(awaited, a.isNeedless.Load())
				return nil, ctx.Err()
			case <-awaited.ctx.Done():
			}
			var err error
			if open, err = s.result(awaited, isKeepAlive(request)); err != nil {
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

// usable lets only keep-alives go on with a former token, so that a renewal costs no lock while handshakes are slow.
func (s *channels) usable(isKeepAlive bool) *channel {
	if s.current != nil && s.current.takesRequests() && (isKeepAlive || s.current.token == s.token) {
		return s.current
	}
	return nil
}

// get returns the channel, or the race that the attempt must wait for. It returns neither if plain HTTP must do.
func (s *channels) get(token string, isKeepAlive, isProbe bool) (*channel, *race) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if since(s.wasThin.get()) < onThinLine {
		return nil, nil
	}
	if s.token = token; s.race == nil {
		if s.usable(false) == nil && !time.Now().Before(s.httpUntil) {
			s.open()
		}
	} else if newest := s.race.newest; !newest.isConnected.Load() && since(newest.started) >= connectTime {
		// A lost packet or a dead machine holds up no further attempt. This costs the cell no handshake yet.
		s.open()
	}
	if open := s.usable(isKeepAlive); s.race == nil || s.httpWorks || open != nil && !isProbe {
		return open, nil
	}
	s.race.waiters++
	return nil, s.race
}

func (s *channels) result(ended *race, isKeepAlive bool) (*channel, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.usable(isKeepAlive), ended.err
}

func (s *channels) isOpening() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.race != nil
}

// reconnect opens a further connection beside the channel. It opens one beside an unfinished handshake only if isUrgent.
func (s *channels) reconnect(isUrgent bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.race != nil && isUrgent || s.race == nil && s.usable(true) != nil {
		s.open()
	}
}

// confirm keeps a channel that has served a call, because it was only busy. nil stands for plain HTTP.
func (s *channels) confirm(served *channel) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if served == nil {
		s.httpWorks = s.httpFor > 0 && s.usable(false) == nil
	} else if s.race != nil && served == s.usable(false) {
		s.endRace(nil)
	}
}

// stopWaiting gives up a handshake that nobody needs and that has cost the replica nothing yet. It would delay the
// clients that have no connection at all.
func (s *channels) stopWaiting(r *race, isNeedless bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if r.waiters--; isNeedless && r == s.race && r.waiters == 0 && !r.isSecured.Load() {
		s.endRace(nil)
	}
}

// latest returns the channel that was opened last, if any.
func (s *channels) latest() *channel {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.current
}

// sendClose lets the channel end in an orderly way, even if the program exits right after it has closed the client.
func (s *channels) sendClose() {
	if current := s.latest(); current != nil {
		current.socket.sendClose()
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
		opened, httpFor, err := s.connect(r, o, token)
		s.mutex.Lock()
		defer s.mutex.Unlock()
		switch {
		case r != s.race:
			opened.retire()
		case opened != nil:
			s.current.retire()
			s.current, s.httpFor, s.httpUntil, s.httpWorks = opened, 0, time.Time{}, false
			s.endRace(nil)
		case o == r.newest || err == nil:
			if s.httpWorks {
				// Only upgrades fail there, so they become rarer.
				httpFor = longer(httpFor, shorter(2*s.httpFor, afterRefusal))
			}
			s.httpFor, s.httpUntil, s.httpWorks = httpFor, time.Now().Add(httpFor), false
			s.endRace(err)
		}
	}()
}

// connect returns a channel, or for how long to use plain HTTP, or an error that would also stop that.
func (s *channels) connect(r *race, o *opening, token string) (_ *channel, httpFor time.Duration, _ error) {
	cell := s.dialer.cell
	ctx, cancel := context.WithTimeout(r.ctx, longer(10*time.Second, shorter(cell.options.Timeout, time.Minute)))
	defer cancel()
	conn, _, err := s.dialer.connect(ctx)
	if err == nil {
		o.isConnected.Store(true)
		conn, err = s.dialer.secure(ctx, conn)
	}
	if err != nil {
		return nil, 0, err
	}
	r.isSecured.Store(true)
	lives, end := context.WithCancel(cell.sending)
	// Either the context or the greeting settles the connection's fate.
	var isSettled atomic.Bool
	var socket *webSocket
	go func() {
		if <-ctx.Done(); isSettled.Swap(true) {
			<-lives.Done()
			socket.sendClose()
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
			opened.onThin, opened.onDrain = s.wasThin.stamp, s.onDrain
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
