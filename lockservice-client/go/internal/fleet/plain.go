package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

// A plain is a program without the client. It reports each failed request, and sends the next one to another replica.
// It cannot leave a slow replica, so its lease and timeout are 30 s.
type plain struct {
	life
	client   *http.Client
	urls     []string
	failures atomic.Int64
	session  string
	// holder has the connection for the keep-alives, so that they wait for no handshake.
	holder *plain
}

// A reply has the fields of all replies and events that the program reads.
type reply struct {
	Session, Sequencer string
	Token, Revision    int64
	Children, Events   []struct{}
	Instances, Changed []struct{ ID string }
	Removed            []string
}

func openPlain(l life, w way) (program, error) {
	trusted, err := os.ReadFile(w.authority)
	if err != nil {
		return nil, err
	}
	own, err := tls.LoadX509KeyPair(w.certificate, w.key)
	config := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{own}}
	config.RootCAs.AppendCertsFromPEM(trusted)
	client := func() *http.Client { return &http.Client{Transport: &http.Transport{TLSClientConfig: config}} }
	return &plain{life: l, urls: w.urls, client: client(), holder: &plain{life: l, urls: w.urls, client: client()}}, err
}

func (p *plain) do(command, name string) (any, error) {
	switch command {
	case "hold":
		return p.holder.hold(name)
	case "register":
		_, err := p.ask("PUT", "/v1/services/"+name+"/"+p.id, p.holder.session, `{"address": "127.0.0.1", "port": 8080}`)
		return "", err
	case "watch":
		p.keep(func() error { return p.watch(name) })
	case "follow":
		p.keep(func() error { return p.follow(name) })
	case "read":
		return p.ask("GET", "/v1/files"+name, "", "")
	case "list":
		page, err := parse(p.ask("GET", "/v1/nodes"+name+"?children=true", "", ""))
		return len(page.Children), err
	case "lock":
		return p.lock(name)
	case "get":
		return p.ask("GET", name, "", "")
	case "close":
		p.end()
		p.holder.closeSession(p.holder.session)
		p.holder.client.CloseIdleConnections()
		p.client.CloseIdleConnections()
	default:
		return nil, fmt.Errorf("there is no command %s", command)
	}
	return "", nil
}

// acquire uses a new session, because only the end of that undoes a request whose outcome is unknown.
func (p *plain) acquire(name string) (session string, grant reply, err error) {
	opened, err := parse(p.ask("POST", "/v1/sessions", "", fmt.Sprintf(`{"client": %q, "leaseMs": 30000}`, p.id)))
	if err != nil {
		return "", grant, err
	}
	if grant, err = parse(p.ask("PUT", "/v1/locks"+name, opened.Session, `{"waitMs": 25000}`)); err != nil {
		p.closeSession(opened.Session)
	}
	return opened.Session, grant, err
}

func (p *plain) lock(name string) (int64, error) {
	session, grant, err := p.acquire(name)
	if err == nil {
		p.closeSession(session)
	}
	return grant.Token, err
}

func (p *plain) hold(name string) (string, error) {
	session, grant, err := p.acquire(name)
	if err != nil {
		return "", err
	}
	p.session = session
	p.keep(func() error {
		_, err := p.ask("POST", "/v1/sessions/"+session+"/keepalive", "", "")
		if err == nil {
			time.Sleep(5 * time.Second)
		} else if isExpired(err) && p.ctx.Err() == nil {
			say(p.id, "lost", name)
			<-p.ctx.Done()
		}
		return err
	})
	return grant.Sequencer, nil
}

// closeSession tries until the session is gone, because others may wait for its lock.
func (p *plain) closeSession(session string) {
	for ; ; time.Sleep(time.Second) {
		_, err := p.ask("DELETE", "/v1/sessions/"+session, "", "")
		if err == nil || isExpired(err) {
			return
		}
		say(p.id, "error", err)
	}
}

func isExpired(err error) bool {
	return strings.Contains(err.Error(), "session-expired")
}

func (p *plain) watch(name string) error {
	for query := ""; ; {
		page, err := parse(p.ask("GET", "/v1/events?name="+name+query, "", ""))
		if err != nil {
			return err
		}
		if query == "" || len(page.Events) > 0 {
			content, err := p.ask("GET", "/v1/files"+name, "", "")
			if err != nil {
				return err
			}
			say(p.id, "sees", name, digest([]byte(content)))
		}
		query = fmt.Sprintf("&waitMs=25000&since=%d", page.Revision)
	}
}

// follow reads server-sent events, which have only the changes after the first list.
func (p *plain) follow(service string) error {
	stream, err := p.begin("GET", "/v1/services/"+service+"?changes=true", http.Header{"Accept": {"text/event-stream"}}, "")
	if err != nil {
		return err
	}
	defer stream.Close()
	known := map[string]bool{}
	lines := bufio.NewScanner(stream)
	for lines.Scan() {
		field, data, _ := strings.Cut(lines.Text(), ": ")
		if field != "data" {
			continue
		}
		event, err := parse(data, nil)
		if err != nil {
			return err
		}
		if event.Instances != nil {
			known = map[string]bool{}
		}
		for _, id := range event.Removed {
			delete(known, id)
		}
		for _, each := range append(event.Instances, event.Changed...) {
			known[each.ID] = true
		}
		words := []any{p.id, "sees", service}
		for id := range known {
			words = append(words, id)
		}
		say(words...)
	}
	return fmt.Errorf("the stream of %s has ended: %v", service, lines.Err())
}

func parse(body string, err error) (parsed reply, _ error) {
	if err == nil {
		err = json.Unmarshal([]byte(body), &parsed)
	}
	return parsed, err
}

func (p *plain) ask(method, target, session, body string) (string, error) {
	header := http.Header{"Content-Type": {"application/json"}, "Accept": {"application/json, application/octet-stream"}}
	if session != "" {
		header.Set("Lockservice-Session", session)
	}
	stream, err := p.begin(method, target, header, body)
	if err != nil {
		return "", err
	}
	defer stream.Close()
	content, err := io.ReadAll(stream)
	return string(content), err
}

// begin returns the body of a successful reply. The program's end cancels all requests but the deletions.
func (p *plain) begin(method, target string, header http.Header, body string) (io.ReadCloser, error) {
	ctx, failures := p.ctx, p.failures.Load()
	if method == "DELETE" {
		ctx = context.Background()
	}
	request, err := http.NewRequestWithContext(ctx, method, p.urls[int(failures)%len(p.urls)]+target, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	header.Set("Lockservice-Timeout-Ms", "30000")
	request.Header = header
	response, err := p.client.Do(request)
	if err == nil {
		if response.StatusCode < 300 {
			return response.Body, nil
		}
		defer response.Body.Close()
		problem, _ := io.ReadAll(response.Body)
		err = fmt.Errorf("%s", problem)
	}
	if ctx.Err() == nil {
		p.failures.CompareAndSwap(failures, failures+1)
	}
	return nil, err
}
