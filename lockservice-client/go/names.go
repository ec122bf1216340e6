package lockservice

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// names remembers the IP addresses of hosts, so that a silent name server costs no lock.
type names struct {
	// last has a []string for each host.
	last sync.Map
	// prepared has the hosts that were looked up in advance. Some never resolve here, so each gets one try.
	prepared sync.Map
}

// lookUp returns the host's last addresses if the name server fails or is late.
func (n *names) lookUp(ctx context.Context, host string) ([]string, error) {
	last, isKnown := n.last.Load(host)
	if !isKnown {
		return n.ask(ctx, host)
	}
	var found []string
	ended := make(chan error, 1)
	go func() {
		// A late answer serves the next connection.
		var err error
		found, err = n.ask(context.Background(), host)
		ended <- err
	}()
	select {
	case err := <-ended:
		var failed *net.DNSError
		if err == nil || errors.As(err, &failed) && failed.IsNotFound {
			return found, err
		}
	case <-time.After(late):
	}
	return last.([]string), nil
}

// prepare looks up a host in the background, before a failover needs it.
func (n *names) prepare(ctx context.Context, host string) {
	if _, isPrepared := n.prepared.LoadOrStore(host, nil); !isPrepared {
		go n.ask(ctx, host)
	}
}

func (n *names) ask(ctx context.Context, host string) (found []string, err error) {
	ips, err := net.DefaultResolver.LookupIPAddr(ctx, host)
	for _, each := range ips {
		found = append(found, each.String())
	}
	if err == nil {
		n.last.Store(host, found)
	}
	return found, err
}
